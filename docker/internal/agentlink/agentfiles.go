package docker

import (
	"context"
	"errors"
	"fmt"

	"github.com/docker/docker/api/types/container"
	"github.com/docker/docker/api/types/mount"

	"kuberow/docker/internal/agent"
)

// sandboxFiles gives access to the volumes of a sandbox, at the paths where it mounts them. Close the result.
func (r *Runtime) sandboxFiles(ctx context.Context, sandbox string) (*agent.Files, error) {
	session, err := r.agentSession(ctx)
	if err != nil {
		return nil, err
	}
	found, err := r.engine.ContainerInspect(ctx, sandbox)
	if err != nil {
		return nil, fmt.Errorf("inspect the sandbox: %w", err)
	}
	process := processOf(found)
	_, err = session.Call(ctx, agent.Request{Enter: &process})
	if errors.Is(err, agent.ErrNoAccess) {
		host := confined("none", fileCapabilities...)
		host.VolumesFrom = []string{found.ID}
		return r.helperFiles(ctx, host)
	}
	if err != nil {
		return nil, err
	}
	return &agent.Files{Session: session, Inside: &process}, nil
}

// mountedFiles gives access to mounts that no sandbox has, at the cost of starting a container. Close the result.
func (r *Runtime) mountedFiles(ctx context.Context, mounts ...mount.Mount) (*agent.Files, error) {
	host := confined("none", fileCapabilities...)
	host.Mounts = mounts
	return r.helperFiles(ctx, host)
}

func (r *Runtime) helperFiles(ctx context.Context, host *container.HostConfig) (*agent.Files, error) {
	session, err := r.startHelper(ctx, host)
	if err != nil {
		return nil, err
	}
	return &agent.Files{Session: session}, nil
}
