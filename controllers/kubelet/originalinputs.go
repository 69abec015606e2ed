package kubelet

import (
	"context"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// A container reads its variables and subPath files once. If a restored container got the current values, a restart of
// the server would do the work of a rollout. So it gets them from the history, if that reaches back far enough.

// History reads earlier versions of objects.
type History interface {
	// ContainerStart returns the revision at which a pod's status first named a container, or 0 if that is not retained.
	ContainerStart(ctx context.Context, pod *corev1.Pod, containerID string) (int64, error)
	// GetAt returns an object as it was at such a revision.
	GetAt(ctx context.Context, gr schema.GroupResource, namespace, name string, revision int64) (runtime.Object, error)
}

// inputRevision is the context key for the revision at which Kubelet.get reads ConfigMaps and Secrets.
type inputRevision struct{}

// originalConfig returns the inputs that a running container was started with. If they cannot be read, the caller
// uses the current ones, and the simulator reports that.
func (k *polled) originalConfig(
	ctx context.Context, w *worker, pod *corev1.Pod, running *Container,
) (_ ContainerConfig, ok bool) {
	if k.History == nil || !readsObjects(pod) {
		return ContainerConfig{}, false
	}
	revision, err := k.History.ContainerStart(ctx, pod, running.ID)
	if err != nil || revision == 0 {
		return ContainerConfig{}, false
	}
	atStart := context.WithValue(ctx, inputRevision{}, revision)
	volumes, err := k.resolveVolumes(atStart, pod, nil, false)
	if err != nil {
		return ContainerConfig{}, false
	}
	if w.volumes == nil {
		w.volumes, _ = k.resolveVolumes(ctx, pod, volumes, true) // a volume whose source is gone keeps its files
	}
	config, err := k.restoredConfig(atStart, w, pod, running, nil)
	for i, m := range config.Mounts {
		if m.SubPath != "" {
			config.Mounts[i].Files = volumes.byName[m.Volume].Files
		}
	}
	config.Original = true
	return config, err == nil
}

// readsObjects reports whether a pod's inputs may have changed. A large cluster would start slowly if every pod needed
// the history, so the volume for API access does not count.
func readsObjects(pod *corev1.Pod) bool {
	fromObject := func(v corev1.EnvVar) bool { return v.ValueFrom != nil }
	hasVariables := func(c specContainer) bool { return len(c.EnvFrom) > 0 || slices.ContainsFunc(c.Env, fromObject) }
	hasFiles := func(v corev1.Volume) bool {
		isOwnProjection := v.Projected != nil && !strings.HasPrefix(v.Name, "kube-api-access-")
		return v.ConfigMap != nil || v.Secret != nil || isOwnProjection
	}
	return slices.ContainsFunc(allContainers(pod), hasVariables) || slices.ContainsFunc(pod.Spec.Volumes, hasFiles)
}
