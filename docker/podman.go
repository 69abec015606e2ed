package docker

import (
	"context"
	"errors"
	"path"
	"slices"

	"github.com/docker/docker/api/types/container"

	"kuberow/controllers/kubelet"
	"kuberow/internal/model/capability"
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

// adaptCapabilities makes Podman grant no more than containerd would.
func (r *Runtime) adaptCapabilities(ctx context.Context, host *container.HostConfig, c kubelet.ContainerConfig) error {
	if !r.podman.Load() || host.Privileged {
		return nil
	}
	root, err := r.runsAsRoot(ctx, c)
	if err != nil {
		return err
	}
	host.CapAdd, host.CapDrop = podmanCapabilities(host.CapAdd, host.CapDrop, root)
	return nil
}

// podmanCapabilities adds for root the defaults that Podman lacks. For any other user, Podman makes an added capability
// effective, where containerd only puts it in the bounding set. Such a user therefore gets none added, and keeps those
// that it asked for only if they are among Podman's defaults.
func podmanCapabilities(add, drop []string, root bool) (added, dropped []string) {
	without := func(names, excluded []string) []string {
		return slices.DeleteFunc(slices.Clone(names), func(name string) bool { return slices.Contains(excluded, name) })
	}
	dropsAll := slices.Contains(drop, "ALL")
	switch {
	case root && dropsAll:
		return add, drop
	case root:
		return slices.Concat(add, without([]string{"AUDIT_WRITE", "MKNOD", "NET_RAW"}, drop)), drop
	case dropsAll:
		return nil, without(capability.Names, add)
	}
	return nil, drop
}

// removeDeadSandbox keeps the pod's exited containers and their logs, except on Podman, which cannot remove a
// container while others refer to its namespaces. There, only their results are kept.
func (r *Runtime) removeDeadSandbox(ctx context.Context, sandbox kubelet.Sandbox) error {
	var err error
	if r.podman.Load() {
		if err := r.keepExits(ctx, sandbox.PodUID); err != nil {
			return err
		}
		for _, c := range sandbox.Containers { // one may depend on another; the kubelet retries
			err = errors.Join(err, r.remove(ctx, engineID(c.ID)))
		}
	}
	return errors.Join(err, r.remove(ctx, sandbox.ID))
}
