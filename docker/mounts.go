package docker

import (
	"context"
	"fmt"
	"path"
	"slices"

	"github.com/docker/docker/api/types/container"
	"github.com/docker/docker/api/types/mount"
	corev1 "k8s.io/api/core/v1"

	"kuberow/controllers/kubelet"
	"kuberow/docker/internal/agent"
)

// source is a Docker volume, or an existing path in one that contains no symbolic links.
type source struct{ volume, subPath string }

// addMounts prepares everything that a container mounts and adds it to host.
func (r *Runtime) addMounts(
	ctx context.Context, host *container.HostConfig, f *podFiles, c kubelet.ContainerConfig,
) error {
	if err := f.once(ctx, f.sandbox.ID, func() error { return r.preparePod(ctx, f, c.Pod) }); err != nil {
		return fmt.Errorf("prepare the pod's files: %w", err)
	}
	if err := f.WriteFile(ctx, sandboxOwn, agent.File{Path: messageFile(c), Mode: 0o666}); err != nil {
		return fmt.Errorf("create the termination message file: %w", err)
	}
	for _, m := range c.Mounts {
		if err := r.addMount(ctx, host, f, c.Pod, m); err != nil {
			return fmt.Errorf("mount %q at %s: %w", path.Join(m.Volume, m.SubPath), m.Path, err)
		}
	}
	return r.mountOwnFiles(ctx, host, f.engine, c)
}

func (r *Runtime) addMount(
	ctx context.Context, host *container.HostConfig, f *podFiles, pod *corev1.Pod, m kubelet.Mount,
) error {
	if r.isOnDisk(m.HostPath) {
		return r.mountFromDisk(ctx, host, f, pod, m)
	}
	if r.isGuarded(m.HostPath) && !m.ReadOnly {
		return refuseWriting(m.HostPath)
	}
	if m.HostPath != "" {
		from, err := r.hostSubPath(ctx, m.HostPath, m.SubPath)
		if err == nil {
			f.engine.addBind(host, from, m)
		}
		return err
	}
	prepare := r.prepareVolume
	if m.Persistent != "" {
		prepare = r.prepareClaim
	}
	s, err := prepare(ctx, f, pod, m)
	if err != nil {
		return err
	}
	return r.mountVolume(ctx, host, f.engine, s, m)
}

// mountOwnFiles adds the files that the kubelet manages, except where the container mounts something else.
func (r *Runtime) mountOwnFiles(
	ctx context.Context, host *container.HostConfig, engine *features, c kubelet.ContainerConfig,
) error {
	for target, name := range map[string]string{
		"/etc/hosts": hostsName, "/etc/resolv.conf": resolverName, c.Container.TerminationMessagePath: messageFile(c),
	} {
		replaces := func(m kubelet.Mount) bool { return path.Join("/", m.Path) == target }
		if target == "" || slices.ContainsFunc(c.Mounts, replaces) {
			continue
		}
		m := kubelet.Mount{Path: target, ReadOnly: host.ReadonlyRootfs && name == resolverName}
		if err := r.mountVolume(ctx, host, engine, source{r.ownVolume(c.Pod.UID), name}, m); err != nil {
			return err
		}
	}
	return nil
}

// mountVolume mounts by name where the engine can. Otherwise part of a volume has to be bound by its path on the
// engine's host.
func (r *Runtime) mountVolume(
	ctx context.Context, host *container.HostConfig, engine *features, s source, m kubelet.Mount,
) error {
	if s.subPath == "." {
		s.subPath = ""
	}
	if s.subPath == "" || engine.subPaths {
		host.Mounts = append(host.Mounts, mount.Mount{
			Type: mount.TypeVolume, Source: s.volume, Target: path.Join("/", m.Path), ReadOnly: m.ReadOnly,
			VolumeOptions: &mount.VolumeOptions{NoCopy: true, Subpath: s.subPath},
		})
		return nil
	}
	return r.bindVolume(ctx, host, engine, s, m)
}

func (r *Runtime) bindVolume(
	ctx context.Context, host *container.HostConfig, engine *features, s source, m kubelet.Mount,
) error {
	v, err := r.engine.VolumeInspect(ctx, s.volume)
	if err != nil {
		return fmt.Errorf("inspect the volume %s: %w", s.volume, err)
	}
	engine.addBind(host, path.Join(v.Mountpoint, s.subPath), m)
	return nil
}

var propagations = map[corev1.MountPropagationMode]mount.Propagation{
	corev1.MountPropagationHostToContainer: mount.PropagationRSlave,
	corev1.MountPropagationBidirectional:   mount.PropagationRShared,
}

// addBind adds a bind mount. The engine creates a missing source as a directory.
func (f *features) addBind(host *container.HostConfig, from string, m kubelet.Mount) {
	target := path.Join("/", m.Path)
	propagation := propagations[corev1.MountPropagationMode(m.Propagation)]
	if m.ReadOnly && f.bindOptions {
		host.Mounts = append(host.Mounts, mount.Mount{
			Type: mount.TypeBind, Source: from, Target: target, ReadOnly: true,
			BindOptions: &mount.BindOptions{
				Propagation: propagation, CreateMountpoint: true,
				ReadOnlyNonRecursive: !m.RecursiveReadOnly, ReadOnlyForceRecursive: m.RecursiveReadOnly,
			},
		})
		return
	}
	options := "rw"
	if m.ReadOnly {
		options = "ro"
	}
	if propagation != "" {
		options += "," + string(propagation)
	}
	host.Binds = append(host.Binds, from+":"+target+":"+options)
}
