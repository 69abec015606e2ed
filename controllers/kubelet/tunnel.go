package kubelet

import (
	"context"
	"errors"

	"k8s.io/apimachinery/pkg/types"
)

// tunneler is a Runtime that reaches pods through a connection that takes time to open, and can break.
type tunneler interface {
	// AwaitTunnel returns when the pod can be dialed without delay. broken reports whether that has changed since.
	AwaitTunnel(ctx context.Context, uid types.UID) (broken func() bool, err error)
}

// throughTunnel runs a network probe. A slow or broken tunnel says nothing about the container, so it must neither use
// up the probe's timeout nor count as a failure. Otherwise restarting the server could kill healthy containers.
func (k blocking) throughTunnel(ctx context.Context, uid types.UID, probe func() probeResult) probeResult {
	runtime, ok := k.Runtime.(tunneler)
	if !ok {
		return probe()
	}
	broken, err := runtime.AwaitTunnel(ctx, uid)
	if err != nil {
		return probeResult{err: err}
	}
	result := probe()
	if !result.ok && broken() {
		return probeResult{err: errors.New("the connection to the pod network was lost")}
	}
	return result
}
