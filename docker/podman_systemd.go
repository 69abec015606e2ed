package docker

import (
	"context"
	"fmt"
	"path"
	"slices"

	"github.com/docker/docker/api/types/container"

	"kuberow/controllers/kubelet"
)

// refuseSystemdMode keeps Podman from giving a container more than it asked for. For a command that looks like
// systemd, Podman mounts the cgroup and several directories writable. Its Docker API cannot turn that off.
func (r *Runtime) refuseSystemdMode(ctx context.Context, host *container.HostConfig, c kubelet.ContainerConfig) error {
	if !r.podman.Load() || host.Privileged && !host.ReadonlyRootfs {
		return nil
	}
	command, err := r.effectiveCommand(ctx, c)
	if err != nil || !selectsSystemdMode(command) {
		return err
	}
	return &kubelet.ConfigError{Err: fmt.Errorf("cannot confine the command %q, because Podman would run it in "+
		"systemd mode, with writable mounts; start it through another program, such as env", command)}
}

// effectiveCommand completes a container's command and arguments from its image.
func (r *Runtime) effectiveCommand(ctx context.Context, c kubelet.ContainerConfig) ([]string, error) {
	if len(c.Command) > 0 {
		return slices.Concat(c.Command, c.Args), nil
	}
	image, err := r.engine.ImageInspect(ctx, c.Container.Image)
	switch {
	case err != nil:
		return nil, fmt.Errorf("inspect image %s: %w", c.Container.Image, err)
	case image.Config == nil:
		return c.Args, nil
	case len(c.Args) > 0:
		return slices.Concat(image.Config.Entrypoint, c.Args), nil
	}
	return slices.Concat(image.Config.Entrypoint, image.Config.Cmd), nil
}

// selectsSystemdMode follows the option --systemd of podman-create(1). Podman also looks past a Dockerfile's shell.
func selectsSystemdMode(command []string) bool {
	if len(command) > 2 && command[0] == "/bin/sh" && command[1] == "-c" {
		command = command[2:]
	}
	if len(command) == 0 {
		return false
	}
	inits := []string{"/sbin/init", "/usr/sbin/init", "/usr/local/sbin/init"}
	return slices.Contains(inits, command[0]) || path.Base(command[0]) == "systemd"
}
