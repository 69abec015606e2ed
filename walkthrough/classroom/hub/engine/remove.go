package engine

import (
	"context"
	"fmt"
	"time"

	cerrdefs "github.com/containerd/errdefs"
	"github.com/docker/docker/api/types/container"
	"golang.org/x/time/rate"

	"kuberow/docker/dockerhost"
	"kuberow/walkthrough/classroom/hub/workspace"
)

// stopSeconds is when the engine kills a container that has not exited by itself.
const stopSeconds = int(workspace.GracePeriod/time.Second) + 2

// remove sends the stop signal first. It returns once the container's name and image are free.
func (e *engine) remove(ctx context.Context, name string) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), attachTimeout)
	defer cancel()
	_ = e.ContainerStop(ctx, name, container.StopOptions{Timeout: new(stopSeconds)}) // the removal is forced
	// Podman fails the first time if the container exits meanwhile.
	if dockerhost.RemoveContainer(ctx, e.Client, name) != nil {
		if err := dockerhost.RemoveContainer(ctx, e.Client, name); err != nil {
			return err
		}
	}
	// The engine removes a stopped container by itself, and may still be doing so.
	for pace := rate.NewLimiter(20, 1); pace.Wait(ctx) == nil; {
		_, err := e.ContainerInspect(ctx, name)
		if cerrdefs.IsNotFound(err) {
			return nil
		}
	}
	return fmt.Errorf("the engine did not remove the container %s in time", name)
}

// isGone reports whether the engine says that a container has exited or does not exist. A failed attach does not tell.
func (e *engine) isGone(ctx context.Context, name string) bool {
	found, err := e.ContainerInspect(ctx, name)
	if err != nil {
		return cerrdefs.IsNotFound(err)
	}
	return found.State != nil && !found.State.Running
}
