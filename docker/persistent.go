package docker

import (
	"context"
	"fmt"
	"path"
	"time"

	"github.com/docker/docker/api/types/container"
	"github.com/docker/docker/api/types/mount"
	"github.com/docker/docker/api/types/volume"
	"github.com/docker/docker/errdefs"

	"kuberow/docker/dockerhost"
)

// Persistent volumes are Docker volumes without a pod: they stay when pods go, until their PersistentVolume is deleted. As
// other volumes of pods they belong to the cluster whose label they carry.

func (r *Runtime) persistentName(handle string) string { return r.NetworkName() + "-" + handle }

// ensurePersistent gives the name of a volume. At its first use a container that never runs has the engine make it, and opens it to
// everyone, as an emptyDir is. That container goes when all is done: one that is there tells of an earlier process that did not
// finish.
func (r *Runtime) ensurePersistent(ctx context.Context, handle string) (string, error) {
	r.opening.Lock()
	defer r.opening.Unlock()
	name := r.persistentName(handle)
	opener := name + "-open"
	err := r.engine.ContainerRemove(ctx, opener, container.RemoveOptions{Force: true})
	if err != nil {
		if !errdefs.IsNotFound(err) && !dockerhost.IsDefunct(ctx, r.engine, opener) {
			return "", fmt.Errorf("remove container %s: %w", opener, err)
		}
		if _, err := r.engine.VolumeInspect(ctx, name); err == nil {
			return name, nil
		} else if !errdefs.IsNotFound(err) {
			return "", fmt.Errorf("inspect the volume %s: %w", name, err)
		}
	}
	image, err := r.ensurePause(ctx)
	if err != nil {
		return "", err
	}
	labels := map[string]string{LabelCluster: r.Cluster, labelRole: rolePersist, labelVolume: handle}
	made, err := r.createPersistent(ctx, &container.Config{Image: image, Labels: labels}, opener, mount.Mount{
		Type: mount.TypeVolume, Source: name, Target: path.Join(sandboxVolumes, handle),
	})
	if err != nil {
		return "", fmt.Errorf("create the volume %s: %w", name, err)
	}
	if err := r.makeWritable(ctx, made.ID, name, path.Join(sandboxVolumes, handle)); err != nil {
		return "", err
	}
	return name, r.remove(ctx, made.ID)
}

// makeWritable lets every user write to a volume that a stopped container mounts at dir.
func (r *Runtime) makeWritable(ctx context.Context, containerID, name, dir string) error {
	if !r.podman.Load() {
		return copier{r.engine, containerID}.MakeDir(ctx, dir, 0o777, 0, 0)
	}
	// A copy into a stopped container of Podman would change only the directory that the volume hides.
	claim := mount.Mount{Type: mount.TypeVolume, Source: name, Target: claimDir}
	return r.withFiles(ctx, claim, func(files fileSystem) error { return files.MakeDir(ctx, claimDir, 0o777, 0, 0) })
}

// createPersistent creates a volume and the container that opens it.
func (r *Runtime) createPersistent(
	ctx context.Context, config *container.Config, opener string, m mount.Mount,
) (made container.CreateResponse, err error) {
	engine, err := r.features(ctx)
	if err != nil {
		return made, err
	}
	// Podman ignores the labels of a mount, so there the volume has to be created first. A crash before the next step
	// would leave it writable only by root, so Docker creates both at once.
	if _, missing := r.engine.VolumeInspect(ctx, m.Source); missing != nil && engine.podman {
		spec := volume.CreateOptions{Name: m.Source, Labels: config.Labels, DriverOpts: engine.driverOptions(nil)}
		if _, err := r.engine.VolumeCreate(ctx, spec); err != nil {
			return made, err
		}
	}
	m.VolumeOptions = &mount.VolumeOptions{Labels: config.Labels}
	// Deleting the pod must not separate the two steps.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), time.Minute)
	defer cancel()
	return dockerhost.CreateContainer(ctx, r.engine, config, &container.HostConfig{Mounts: []mount.Mount{m}}, nil, opener)
}

// HasVolume reports whether the engine has a persistent volume.
func (r *Runtime) HasVolume(ctx context.Context, handle string) (bool, error) {
	if r.isArchived(handle) {
		return true, nil
	}
	name := r.persistentName(handle)
	_, err := r.engine.VolumeInspect(ctx, name)
	if err != nil && !errdefs.IsNotFound(err) {
		return false, fmt.Errorf("inspect the volume %s: %w", name, err)
	}
	return err == nil, nil
}

// volumeUsersTimeout keeps a long grace period from blocking the provisioner, which retries.
// The kubelet stops the pod.
const volumeUsersTimeout = 15 * time.Second

// RemoveVolume removes a persistent volume, and before it containers of pods that are gone: the engine may not have got to them yet.
func (r *Runtime) RemoveVolume(ctx context.Context, handle string) error {
	if r.isArchived(handle) {
		return fmt.Errorf("the volume %s has yet to be restored", handle)
	}
	name := r.persistentName(handle)
	users := r.mine("")
	users.Add("volume", name)
	stopping, cancel := context.WithTimeout(ctx, volumeUsersTimeout)
	defer cancel()
	left, err := r.stopApplications(stopping, users, name)
	if err != nil {
		return fmt.Errorf("stop the containers that use the volume %s: %w", name, err)
	}
	for _, c := range left {
		if err := r.remove(ctx, c.ID); err != nil {
			return err
		}
	}
	if err := r.engine.VolumeRemove(ctx, name, true); err != nil && !errdefs.IsNotFound(err) {
		return fmt.Errorf("remove the volume %s: %w", name, err)
	}
	return nil
}
