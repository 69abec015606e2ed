package agentlink

import (
	"context"
	"errors"
	"fmt"

	"github.com/docker/docker/api/types/container"
	"github.com/docker/docker/api/types/mount"

	"kuberow/docker/internal/agent"
)

// SandboxFiles gives access to the volumes of a sandbox, at the paths where it mounts them. Close the result.
func (l *Link) SandboxFiles(ctx context.Context, sandbox string) (*agent.Files, error) {
	session, err := l.Session(ctx)
	if err != nil {
		return nil, err
	}
	found, err := l.Engine.ContainerInspect(ctx, sandbox)
	if err != nil {
		return nil, fmt.Errorf("inspect the sandbox: %w", err)
	}
	process := ProcessOf(found)
	_, err = session.Call(ctx, agent.Request{Enter: &process})
	if errors.Is(err, agent.ErrNoAccess) {
		host := Confined("none", fileCapabilities...)
		host.VolumesFrom = []string{found.ID}
		return l.helperFiles(ctx, host)
	}
	if err != nil {
		return nil, err
	}
	return &agent.Files{Session: session, Inside: &process}, nil
}

// MountedFiles gives access to mounts that no sandbox has, at the cost of starting a container. Close the result.
func (l *Link) MountedFiles(ctx context.Context, mounts ...mount.Mount) (*agent.Files, error) {
	host := Confined("none", fileCapabilities...)
	host.Mounts = mounts
	return l.helperFiles(ctx, host)
}

func (l *Link) helperFiles(ctx context.Context, host *container.HostConfig) (*agent.Files, error) {
	session, err := l.StartHelper(ctx, host)
	if err != nil {
		return nil, err
	}
	return &agent.Files{Session: session}, nil
}
