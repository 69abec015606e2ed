package docker

import (
	"context"
	"fmt"

	"github.com/docker/docker/errdefs"

	"kuberow/internal/dockerhost"
)

// EnsureNetwork creates the cluster's network unless it exists.
func (r *Runtime) EnsureNetwork(ctx context.Context) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	host := dockerhost.Engine{Client: r.engine}
	return host.EnsureNetwork(ctx, r.owner(), dockerhost.ParseRanges(r.Subnet, r.PodCIDR, r.Gateway, r.ServiceCIDR))
}

func (r *Runtime) owner() dockerhost.Owner {
	return dockerhost.Owner{ID: r.Cluster, DataDir: r.DataDir}
}

// NetworkName is what docker network ls shows.
func (r *Runtime) NetworkName() string { return r.owner().Name() }

// RemoveNetwork forgets the network; the pods must be gone.
func (r *Runtime) RemoveNetwork(ctx context.Context) error {
	if err := r.engine.NetworkRemove(ctx, r.NetworkName()); err != nil && !errdefs.IsNotFound(err) {
		return fmt.Errorf("remove the network %s: %w", r.NetworkName(), err)
	}
	return nil
}
