package docker

import (
	"context"
	"errors"
	"path"

	"github.com/docker/docker/api/types/container"

	"kuberow/controllers/kubelet"
)

// utsMode gives a container its pod's hostname. Docker passes that on with the network, and rejects this mode.
func (r *Runtime) utsMode(sandbox string) container.UTSMode {
	if !r.podman.Load() {
		return ""
	}
	return container.UTSMode("container:" + sandbox)
}

// protectTempDirs replaces the writable tmpfs mounts that Podman adds to a read-only root. Its Docker API has no
// setting that omits them.
func (r *Runtime) protectTempDirs(host *container.HostConfig, c kubelet.ContainerConfig) {
	if !r.podman.Load() || !host.ReadonlyRootfs {
		return
	}
	host.Tmpfs = map[string]string{"/tmp": "ro", "/var/tmp": "ro", "/run": "ro"}
	for _, m := range c.Mounts {
		delete(host.Tmpfs, path.Join("/", m.Path))
	}
}

// removeDeadSandbox keeps the pod's exited containers and their logs, except on Podman, which cannot remove a
// container while others refer to its namespaces.
func (r *Runtime) removeDeadSandbox(ctx context.Context, sandbox kubelet.Sandbox) error {
	var err error
	if r.podman.Load() {
		for _, c := range sandbox.Containers { // one may depend on another; the kubelet retries
			err = errors.Join(err, r.RemoveContainer(ctx, c.ID))
		}
	}
	return errors.Join(err, r.remove(ctx, sandbox.ID))
}
