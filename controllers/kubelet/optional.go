package kubelet

import (
	"context"
	"time"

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

// UsageReporter is a Runtime that measures the resources that containers use.
type UsageReporter interface {
	// Usage returns the usage of the running containers of the given pods, in any order. Unknown pods are omitted.
	//
	// It is called on demand, from any goroutine. A Simulator is also called from a controller's step: it must not
	// wait, and the call must not change any later result, because reads are not part of a recording.
	Usage(ctx context.Context, pods []types.UID) ([]ContainerUsage, error)
}

// ContainerUsage is one sample of one running container.
type ContainerUsage struct {
	Pod         types.UID
	Container   string        // the name in the pod's spec
	NanoCores   int64         // average CPU use during Window; 1e9 is one core
	MemoryBytes int64         // working set
	Window      time.Duration // the interval that ends now; zero if NanoCores is an instantaneous value
}
