package optest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/rest"
	"k8s.io/kubectl/pkg/util/podutils"

	"kuberow/server"
)

// The operator's workload is applied like any other, so it has a simulated pod. That pod is what the operator finds
// when it looks itself up, what its Services select, and where its environment and volumes come from.

const rolloutTimeout = 2 * time.Minute

var errUnschedulable = errors.New("its pod cannot be scheduled")

// installDeployment starts the operator's pod, and then registers the webhooks, which might have blocked that.
func (t *template) installDeployment(ctx context.Context, c *server.Cluster, admin *rest.Config) (err error) {
	client := dynamic.NewForConfigOrDie(admin)
	d := t.deployment
	d.workload = t.objects[slices.IndexFunc(t.objects, d.is)] // with its resource
	t.firstPod, err = d.rollOut(ctx, c, client)
	if errors.Is(err, errUnschedulable) {
		t.notef("The pod's scheduling constraints are left out, because no simulated node meets them.")
		for _, field := range []string{"nodeSelector", "affinity", "topologySpreadConstraints"} {
			unstructured.RemoveNestedField(d.workload.Object, "spec", "template", "spec", field)
		}
		err = client.Resource(d.workload.resource).Namespace(d.workload.GetNamespace()).
			Delete(ctx, d.workload.GetName(), metav1.DeleteOptions{})
		if err == nil {
			t.firstPod, err = d.rollOut(ctx, c, client)
		}
	}
	if err != nil {
		return fmt.Errorf("%s from %s: %w", d.workload, d.workload.source, err)
	}
	config, err := t.resolve(ctx, c, admin, t.firstPod, d.container.Name)
	if err != nil {
		return fmt.Errorf("%w\nIf a Job or another operator would create what is missing, pass that to --setup", err)
	}
	t.noteReplaced(config)
	return applyAll(ctx, client, t.deployedWebhooks())
}

// rollOut applies the workload, and returns a pod of that version once they are all ready.
func (d *deployment) rollOut(ctx context.Context, c *server.Cluster, client dynamic.Interface) (*corev1.Pod, error) {
	if d.spec.Replicas != nil && *d.spec.Replicas == 0 {
		return nil, errors.New("it has no replicas")
	}
	// A pod that is rejected because its namespace has no service account yet is retried only after a delay.
	if err := d.workload.createNamespace(ctx, client); err != nil {
		return nil, err
	}
	if err := c.Settled(ctx, c.Store().Revision()); err != nil {
		return nil, err
	}
	if err := d.workload.apply(ctx, client); err != nil {
		return nil, err
	}
	var pod *corev1.Pod
	err := wait.PollUntilContextTimeout(ctx, tick, rolloutTimeout, true, func(ctx context.Context) (_ bool, err error) {
		if err = c.Settled(ctx, c.Store().Revision()); err == nil {
			pod, err = d.readyPod(ctx, c)
		}
		return pod != nil, err
	})
	if wait.Interrupted(err) && ctx.Err() == nil {
		err = fmt.Errorf("its pods did not become ready within %s", rolloutTimeout)
	}
	return pod, err
}

// readyPod returns nil while the rollout is under way, and an error if it is stuck.
func (d *deployment) readyPod(ctx context.Context, c *server.Cluster) (*corev1.Pod, error) {
	namespace := d.workload.GetNamespace()
	workload, err := c.Reader().Get(ctx, d.workload.resource.GroupResource(), namespace, d.workload.GetName())
	if err != nil {
		return nil, err
	}
	var done bool
	switch w := workload.(type) {
	case *appsv1.Deployment:
		s := w.Status
		done = s.ObservedGeneration == w.Generation && s.UpdatedReplicas == s.Replicas && s.Replicas == *w.Spec.Replicas
		for _, condition := range s.Conditions {
			if condition.Type == appsv1.DeploymentReplicaFailure && condition.Status == corev1.ConditionTrue {
				return nil, errors.New(condition.Message)
			}
		}
	case *appsv1.StatefulSet:
		done = w.Status.ObservedGeneration == w.Generation && w.Status.UpdatedReplicas == *w.Spec.Replicas
	}
	objects, err := c.Reader().List(ctx, schema.GroupResource{Resource: "pods"}, namespace, nil)
	var first *corev1.Pod
	for _, object := range objects {
		pod := object.(*corev1.Pod)
		if !d.selects(pod) || !d.owns(pod) {
			continue
		}
		for _, condition := range pod.Status.Conditions {
			if condition.Reason == corev1.PodReasonUnschedulable && pod.DeletionTimestamp == nil {
				return nil, fmt.Errorf("%w: %s", errUnschedulable, condition.Message)
			}
		}
		if pod.DeletionTimestamp == nil {
			done = done && podutils.IsPodReady(pod)
			first = cmp.Or(first, pod)
		}
	}
	if !done {
		return nil, err
	}
	return first, err
}

// owns tells the workload's pods from those of a Job with the same labels, which Helm charts often have.
func (d *deployment) owns(pod *corev1.Pod) bool {
	owner := metav1.GetControllerOf(pod)
	if owner == nil {
		return false
	}
	name := strings.TrimSuffix(owner.Name, "-"+pod.Labels[appsv1.DefaultDeploymentUniqueLabelKey])
	return name == d.workload.GetName() && (owner.Kind == "ReplicaSet" || owner.Kind == "StatefulSet")
}
