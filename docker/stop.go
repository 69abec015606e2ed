package docker

import (
	"context"
	"fmt"
	"slices"
	"strconv"

	"github.com/docker/docker/api/types/container"
	"github.com/docker/docker/api/types/filters"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	"kuberow/controllers/kubelet"
	"kuberow/docker/dockerhost"
)

// The kubelet stops the pods that it knows. A container may outlive its pod's spec, or the whole database, so it also
// carries what is needed to stop it.

// addStopLabels always sets every label, because an image that was committed from a pod has them too.
func addStopLabels(labels map[string]string, c kubelet.ContainerConfig) {
	labels[dockerhost.LabelGrace] = strconv.FormatInt(graceSeconds(c.Pod), 10)

	policy := ptr.Deref(c.Container.RestartPolicy, corev1.ContainerRestartPolicy(c.Pod.Spec.RestartPolicy))
	labels[dockerhost.LabelRestartPolicy] = string(policy)

	order := 0
	inits := c.Pod.Spec.InitContainers
	if i := slices.IndexFunc(inits, func(one corev1.Container) bool { return one.Name == c.Container.Name }); i >= 0 {
		order = len(inits) - i // sidecars stop after the main containers, in reverse order
	}
	labels[dockerhost.LabelStopOrder] = strconv.Itoa(order)
}

func graceSeconds(pod *corev1.Pod) int64 {
	return ptr.Deref(pod.Spec.TerminationGracePeriodSeconds, corev1.DefaultTerminationGracePeriodSeconds)
}

// stopTimeout is how many seconds the engine waits for a pod's container when it shuts down.
func stopTimeout(pod *corev1.Pod) *int {
	return new(int(dockerhost.BoundGrace(graceSeconds(pod)).Seconds()))
}

// stopApplications stops the applications among the matching containers, and returns all that match. For discarded,
// see dockerhost.StopOptions.
func (r *Runtime) stopApplications(
	ctx context.Context, matching filters.Args, discarded string,
) ([]container.Summary, error) {
	all, err := r.containers(ctx, container.ListOptions{All: true, Filters: matching})
	if err != nil {
		return nil, fmt.Errorf("list containers: %w", err)
	}
	options := dockerhost.LogStops(r.Logger)
	options.Discarded = discarded
	options.Signals = &r.signals
	return all, dockerhost.StopPods(ctx, r.engine, all, options)
}

// freeName removes the container that has a name. It may be running, if the engine finished an interrupted start.
func (r *Runtime) freeName(ctx context.Context, name string) error {
	named := r.mine("")
	named.Add("name", dockerhost.NamePattern(name))
	found, err := r.stopApplications(ctx, named, "")
	if err != nil {
		return err
	}
	for _, c := range found {
		if err := r.remove(ctx, c.ID); err != nil {
			return err
		}
	}
	return nil
}
