package kubelet

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
)

// Resizer is a Runtime that can change the CPU and memory of a running container.
type Resizer interface {
	// ResizeContainer applies the resources of c, a container of pod, to the attempt id.
	ResizeContainer(ctx context.Context, id string, pod *corev1.Pod, c *corev1.Container) error
}

// NetworkEnsurer is a Runtime whose pod network can be unavailable while its engine is reachable.
type NetworkEnsurer interface {
	// EnsureNetwork finds or creates the network. Nodes are not ready while it fails.
	EnsureNetwork(ctx context.Context) error
}

// Host is a Runtime whose containers may run on another machine than the kubelet.
type Host interface {
	// DescribeHost returns the identity, kernel, operating system image and architecture of that machine.
	DescribeHost(ctx context.Context) (corev1.NodeSystemInfo, error)
	// CheckHostPath checks the type of a path on that machine, and creates the path if kind asks for that.
	CheckHostPath(ctx context.Context, path string, kind corev1.HostPathType) error
}

// VolumeMeter is a Runtime that can measure an emptyDir, so that the kubelet can enforce its sizeLimit.
type VolumeMeter interface {
	VolumeUsage(ctx context.Context, uid types.UID, volume string) (bytes int64, err error)
}
