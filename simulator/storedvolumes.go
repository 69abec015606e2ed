package simulator

import (
	"context"
	"io/fs"
	"maps"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"kuberow/simulator/internal/vfs"
	"kuberow/simulator/podstore"
)

// The handles of stored volumes, other than those of PersistentVolumes.
const (
	nodePrefix     = "node/" // and the node's name: all its hostPath files
	emptyDirPrefix = "pod/"  // and UID/NAME: an emptyDir as the init containers left it
)

// storedVolume returns the volume with a handle. A new one gets no rows until something writes to it.
func (r *Runtime) storedVolume(handle string) *vfs.Volume {
	v := r.storage.volumes[handle]
	if v == nil {
		v = vfs.NewVolume(podstore.MaxVolumeBytes, &r.storage.quota)
		v.Put(vfs.Entry{Mode: fs.ModeDir | 0o777, ModTime: r.kernel.Now()})
		v.OnChange = func() { r.volumeChanged(handle, v.Size()) }
		r.storage.volumes[handle] = v
	}
	return v
}

// RemoveVolume deletes a persistent volume and its rows.
func (r *Runtime) RemoveVolume(ctx context.Context, handle string) error {
	var unsaved bool
	r.kernel.Do(func() { r.removeStored(handle); unsaved = r.storage.dirty[handle] })
	if !unsaved {
		return nil
	}
	return r.save(ctx)
}

func (r *Runtime) removeStored(handle string) {
	if v := r.storage.volumes[handle]; v != nil {
		v.Release()
		delete(r.storage.volumes, handle)
		r.storage.dirty[handle] = true
		r.saveAfter(0)
	}
}

func (p *pod) emptyDirHandle(name string) string {
	return emptyDirPrefix + string(p.spec.UID) + "/" + name
}

// storeEmptyDirs keeps what init containers have written, because they do not run again after a server restart.
// It leaves half of the space to claims.
func (c *container) storeEmptyDirs() {
	p := c.pod
	r := c.pod.runtime
	for _, spec := range p.spec.Spec.Volumes {
		v := p.volumes[spec.Name]
		if spec.EmptyDir == nil || v == nil || v.Size() > podstore.MaxVolumeBytes ||
			r.storage.quota.Used()+v.Size() > podstore.MaxTotalBytes/2 {
			continue
		}
		handle := p.emptyDirHandle(spec.Name)
		r.removeStored(handle)
		switch entries := v.Entries(); {
		case len(entries) <= 1:
		case p.confidential():
			c.event(corev1.EventTypeWarning, "VolumeNotSaved",
				"The emptyDir "+spec.Name+" will be empty if kuberow restarts: it is not stored, because "+usesSecrets)
		default:
			r.storedVolume(handle).Put(entries...)
			r.storage.dirty[handle] = true
		}
	}
}

// RemoveOrphans deletes the rows of pods that disappeared while no simulator was running. Every pod that exists must
// have been passed to Restore or Reserve.
func (r *Runtime) RemoveOrphans() { r.kernel.Do(r.removeOrphans) }

func (r *Runtime) removeOrphans() {
	gone := func(uid string) bool { return r.pods[types.UID(uid)] == nil && !r.reserved[types.UID(uid)] }
	for _, uid := range slices.Sorted(maps.Keys(r.storage.withLogs)) {
		if gone(uid) {
			r.deleteLogs(uid)
		}
	}
	for handle := range r.storage.volumes {
		rest, ok := strings.CutPrefix(handle, emptyDirPrefix)
		if uid, _, _ := strings.Cut(rest, "/"); ok && gone(uid) {
			r.removeStored(handle)
		}
	}
}

var (
	fileTypes   = map[string]fs.FileMode{"directory": fs.ModeDir, "symlink": fs.ModeSymlink}
	specialBits = map[uint32]fs.FileMode{0o1000: fs.ModeSticky, 0o2000: fs.ModeSetgid, 0o4000: fs.ModeSetuid}
)

func toFiles(entries []vfs.Entry) (files []podstore.File) {
	for _, e := range entries {
		f := podstore.File{
			Path: e.Path, Type: "file", Mode: uint32(e.Mode.Perm()), UID: int64(e.UID), GID: int64(e.GID),
			Modified: e.ModTime.UnixNano(), Content: e.Data,
		}
		for name, mode := range fileTypes {
			if e.Mode.Type() == mode {
				f.Type = name
			}
		}
		for bit, mode := range specialBits {
			if e.Mode&mode != 0 {
				f.Mode |= bit
			}
		}
		files = append(files, f)
	}
	return files
}

func toEntries(files []podstore.File) (entries []vfs.Entry) {
	for _, f := range files {
		e := vfs.Entry{
			Path: f.Path, Mode: fileTypes[f.Type] | fs.FileMode(f.Mode).Perm(), UID: int(f.UID), GID: int(f.GID),
			ModTime: time.Unix(0, f.Modified).UTC(), Data: f.Content,
		}
		for bit, mode := range specialBits {
			if f.Mode&bit != 0 {
				e.Mode |= mode
			}
		}
		entries = append(entries, e)
	}
	return entries
}
