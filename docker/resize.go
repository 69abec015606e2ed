package docker

import (
	"context"
	"fmt"

	"github.com/docker/docker/api/types/container"
	corev1 "k8s.io/api/core/v1"
)

// ResizeContainer changes the cgroup of a running container.
func (r *Runtime) ResizeContainer(ctx context.Context, id string, pod *corev1.Pod, c *corev1.Container) error {
	update := container.UpdateConfig{Resources: resources(pod, c)}
	err := r.checkMemoryLimit(ctx, engineID(id), uint64(update.Memory))
	if err == nil {
		_, err = r.engine.ContainerUpdate(ctx, engineID(id), update)
	}
	if err != nil {
		return fmt.Errorf("resize container %q: %w", c.Name, err)
	}
	return nil
}

// checkMemoryLimit rejects a limit below the current usage, which under cgroup v2 would kill the container.
func (r *Runtime) checkMemoryLimit(ctx context.Context, id string, limit uint64) error {
	if limit == 0 {
		return nil
	}
	now, err := r.readStats(ctx, id)
	if err == nil && now.memory > limit {
		err = fmt.Errorf("attempting to set memory limit (%d) below current usage (%d)", limit, now.memory)
	}
	return err
}
