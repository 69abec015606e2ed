package docker

import (
	"context"
	"fmt"
	"maps"
	"path"
	"strings"

	"github.com/docker/docker/api/types/mount"
	"github.com/docker/docker/api/types/volume"
	"github.com/docker/docker/errdefs"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"kuberow/controllers/podsupport"
	"kuberow/docker/dockerhost"
)

// Where the sandbox mounts the pod's volumes, and kuberow's own volume, which holds /etc/hosts, /etc/resolv.conf and
// the termination messages.
const (
	sandboxVolumes = "/volumes"
	sandboxOwn     = "/kuberow"
)

// ownVolume and volumeName must not change, because adopted pods have volumes with these names.
func (r *Runtime) ownVolume(uid types.UID) string {
	return fmt.Sprintf("%s-%s-kuberow", r.NetworkName(), uid)
}

func (r *Runtime) volumeName(uid types.UID, volume string) string {
	if volume == "kuberow" { // would be ownVolume
		volume += "_volume"
	}
	return fmt.Sprintf("%s-%s-%s", r.NetworkName(), uid, volume)
}

// volumeOptions returns the driver options of a volume that lasts as long as its pod, and false for any other.
// As upstream, credentials are kept in memory. The sandbox's mount keeps a tmpfs alive between containers.
func volumeOptions(v *corev1.Volume) (map[string]string, bool) {
	tmpfs := map[string]string{"type": "tmpfs", "device": "tmpfs", "o": "mode=0755"}
	switch e := v.EmptyDir; {
	case e != nil && e.Medium == corev1.StorageMediumMemory:
		if e.SizeLimit != nil && !e.SizeLimit.IsZero() {
			tmpfs["o"] += fmt.Sprintf(",size=%d", e.SizeLimit.Value())
		}
		return tmpfs, true
	case podsupport.FilesInMemory(v.VolumeSource):
		return tmpfs, true
	}
	return nil, v.EmptyDir != nil || v.ConfigMap != nil || v.Image != nil
}

// driverOptions adapts the options of a new volume to the engine.
func (f *features) driverOptions(options map[string]string) map[string]string {
	tmpfs := options["type"] == "tmpfs"
	switch {
	case f.remapped && tmpfs: // by default it belongs to the host's root, and no container could write to it
		options["o"] += fmt.Sprintf(",uid=%d,gid=%d", f.rootUID, f.rootGID)
	case f.podman:
		// Podman ignores NoCopy in a mount. It also gives an empty volume to the user of each container that mounts it,
		// which would undo fsGroup, unless the volume was created with an owner.
		adapted := map[string]string{"nocopy": ""}
		maps.Copy(adapted, options)
		adapted["o"] = strings.TrimPrefix(options["o"]+",uid=0,gid=0", ",")
		return adapted
	}
	return options
}

// ensureVolumes creates the pod's Docker volumes and returns them as mounts of the sandbox.
func (r *Runtime) ensureVolumes(ctx context.Context, pod *corev1.Pod) (mounts []mount.Mount, err error) {
	engine, err := r.features(ctx)
	if err != nil {
		return nil, err
	}
	create := func(name, target string, options map[string]string) error {
		spec := volume.CreateOptions{Driver: "local", DriverOpts: engine.driverOptions(options), Name: name}
		spec.Labels = r.podLabels(pod, roleVolume)
		spec.Labels[labelVolume] = name
		if _, err := r.engine.VolumeCreate(ctx, spec); err != nil {
			return fmt.Errorf("create the volume %s: %w", name, err)
		}
		mounts = append(mounts, mount.Mount{
			Type: mount.TypeVolume, Source: name, Target: target, VolumeOptions: &mount.VolumeOptions{NoCopy: true},
		})
		return nil
	}
	err = create(r.ownVolume(pod.UID), sandboxOwn, nil)
	for _, v := range pod.Spec.Volumes {
		if options, ok := volumeOptions(&v); ok && err == nil {
			err = create(r.volumeName(pod.UID, v.Name), path.Join(sandboxVolumes, v.Name), options)
		}
	}
	return mounts, err
}

func (r *Runtime) removeVolumes(ctx context.Context, uid types.UID) error {
	found, err := r.engine.VolumeList(ctx, volume.ListOptions{Filters: r.mine(uid)})
	if err != nil {
		return fmt.Errorf("list the volumes of pod %s: %w", uid, err)
	}
	for _, v := range found.Volumes {
		if v.Labels[LabelCluster] != r.Cluster || v.Labels[labelPodUID] != string(uid) {
			continue // Podman returns the volumes that match any of the labels
		}
		err := r.engine.VolumeRemove(ctx, v.Name, true)
		if err != nil && !errdefs.IsNotFound(err) && !dockerhost.HeldByDefunct(ctx, r.engine, v.Name) {
			return fmt.Errorf("remove the volume %s: %w", v.Name, err)
		}
	}
	return nil
}
