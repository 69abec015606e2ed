package docker

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path"

	cerrdefs "github.com/containerd/errdefs"
	"github.com/docker/docker/api/types/container"
	"github.com/docker/docker/api/types/mount"
	corev1 "k8s.io/api/core/v1"

	"kuberow/docker/internal/agent"
	"kuberow/internal/model/podspec"
)

// hostMount is where a container that never runs mounts the host path under examination. Only the engine knows what
// such a path refers to: it may be on another machine, or shared with a virtual machine.
const hostMount = "/host"

// CheckHostPath checks the type of a path on the engine's host, and creates the path if the type asks for that.
func (r *Runtime) CheckHostPath(ctx context.Context, name string, kind corev1.HostPathType) error {
	want, checked := podspec.HostPathTypes[kind]
	if !checked {
		return nil
	}
	host := bindExisting(name)
	if kind == corev1.HostPathDirectoryOrCreate {
		host = &container.HostConfig{Binds: []string{name + ":" + hostMount}} // this form creates a missing source
	}
	var found container.PathStat
	err := r.withHostPath(ctx, host, func(id string) (err error) {
		found, err = r.engine.ContainerStatPath(ctx, id, hostMount)
		return err
	})
	if err != nil && kind == corev1.HostPathFileOrCreate {
		err = r.createHostFile(ctx, name)
	}
	if err != nil {
		return fmt.Errorf("%w: %w", want.Mismatch(name), err)
	}
	if found.Mode.Type() != want.Mode {
		return want.Mismatch(name)
	}
	return nil
}

func (r *Runtime) createHostFile(ctx context.Context, name string) error {
	return r.withHostPath(ctx, bindExisting(path.Dir(name)), func(id string) error {
		// Copying overwrites, so be sure that the earlier failure meant a missing file.
		if _, err := r.engine.ContainerStatPath(ctx, id, path.Join(hostMount, path.Base(name))); err == nil {
			return errors.New("it exists but cannot be mounted")
		} else if !cerrdefs.IsNotFound(err) {
			return err
		}
		return copier{r.engine, id}.WriteFile(ctx, hostMount, agent.File{Path: path.Base(name), Mode: 0o644})
	})
}

// hostSubPath resolves a subPath of a host directory, and creates it if it is missing. The engine would follow a
// symbolic link that a pod has left there to anywhere on the host.
func (r *Runtime) hostSubPath(ctx context.Context, dir, sub string) (string, error) {
	if dir = path.Clean(dir); sub == "" || dir == "/" {
		return path.Join(dir, sub), nil
	}
	target := dir // so that absolute links within the directory resolve
	if !path.IsAbs(dir) {
		target = hostMount // a Windows path
	}
	err := r.withMounts(ctx, &container.HostConfig{Binds: []string{dir + ":" + target}}, func(id string) (err error) {
		sub, err = copier{r.engine, id}.SubPath(ctx, target, sub)
		return err
	})
	return path.Join(dir, sub), err
}

func bindExisting(name string) *container.HostConfig {
	return &container.HostConfig{Mounts: []mount.Mount{{Type: mount.TypeBind, Source: name, Target: hostMount}}}
}

// withHostPath is withMounts for a source that may be missing. Podman would create it as a directory, even in the form
// for which Docker fails, so there the path is first looked up from the root.
func (r *Runtime) withHostPath(ctx context.Context, host *container.HostConfig, use func(id string) error) error {
	if r.podman.Load() && len(host.Mounts) > 0 {
		root := bindExisting("/")
		root.Mounts[0].ReadOnly = true
		err := r.withMounts(ctx, root, func(id string) error {
			_, err := r.engine.ContainerStatPath(ctx, id, path.Join(hostMount, path.Clean("/"+host.Mounts[0].Source)))
			return err
		})
		if cerrdefs.IsNotFound(err) { // its message names the container, and so differs at each retry
			return fs.ErrNotExist
		}
		if err != nil {
			return err
		}
	}
	return r.withMounts(ctx, host, use)
}

func (r *Runtime) withMounts(ctx context.Context, host *container.HostConfig, use func(id string) error) error {
	image, err := r.ensurePause(ctx)
	if err != nil {
		return err
	}
	config := &container.Config{Image: image, Labels: r.owner().Labels(roleHelper)}
	created, err := r.engine.ContainerCreate(ctx, config, host, nil, nil, "")
	if err != nil {
		return err
	}
	return errors.Join(use(created.ID), r.remove(context.WithoutCancel(ctx), created.ID))
}
