package kubelet

import (
	"context"
	"time"

	"k8s.io/apimachinery/pkg/types"
)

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
