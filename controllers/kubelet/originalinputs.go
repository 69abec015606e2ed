package kubelet

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// A container reads its variables and subPath files once. If a restored container got the current values, leaving and
// resuming an exercise would do the work of a rollout. So it gets them from the history, if that reaches back far enough.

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
	if k.History == nil {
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
