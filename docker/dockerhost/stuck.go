package dockerhost

import (
	"context"
	"fmt"
	"regexp"
	"slices"

	cerrdefs "github.com/containerd/errdefs"
	"github.com/docker/docker/api/types/container"
	"github.com/docker/docker/api/types/filters"
	"github.com/docker/docker/api/types/network"
	"github.com/docker/docker/client"
)

// An engine can fail to remove a container, such as one that was starting while the engine shut down. That container
// never runs again, but keeps its name and its volumes. kuberow treats it as gone.

// Defunct reports whether the engine has begun to remove a container, whether or not it will succeed.
func Defunct(c container.Summary) bool {
	return c.State == container.StateRemoving || c.State == container.StateDead
}

// allDefunct reports whether a filter finds containers, and only defunct ones.
func allDefunct(ctx context.Context, engine *client.Client, key, value string) bool {
	options := container.ListOptions{All: true, Filters: filters.NewArgs(filters.Arg(key, value))}
	found, err := engine.ContainerList(ctx, options)
	return err == nil && len(found) > 0 && len(slices.DeleteFunc(found, Defunct)) == 0
}

// IsDefunct is [Defunct] for a container's ID or name.
func IsDefunct(ctx context.Context, engine *client.Client, id string) bool {
	return allDefunct(ctx, engine, "name", "^/?"+regexp.QuoteMeta(id)+"$") || allDefunct(ctx, engine, "id", id)
}

// HeldByDefunct reports whether only defunct containers keep a volume from being removed.
func HeldByDefunct(ctx context.Context, engine *client.Client, volume string) bool {
	return allDefunct(ctx, engine, "volume", volume)
}

// CreateContainer creates a container. If a defunct one has its name, it appends a number.
func CreateContainer(
	ctx context.Context, engine *client.Client, config *container.Config, host *container.HostConfig,
	join *network.NetworkingConfig, name string,
) (container.CreateResponse, error) {
	candidate := name
	for n := 2; ; n++ {
		created, err := engine.ContainerCreate(ctx, config, host, join, nil, candidate)
		if !cerrdefs.IsConflict(err) || !IsDefunct(ctx, engine, candidate) {
			return created, err
		}
		candidate = fmt.Sprint(name, ".", n)
	}
}

// NamePattern matches the names that [CreateContainer] derives from a name.
func NamePattern(name string) string { return "^/?" + regexp.QuoteMeta(name) + `(\.[0-9]+)?$` }
