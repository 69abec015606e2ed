package docker

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/docker/docker/api/types/volume"

	"kuberow/internal/base/atomicfile"
)

// A restore needs no engine. It leaves an archive of each volume in a directory, which the server then unpacks.

const archiveSuffix = ".tar.gz"

// ArchivePath returns the file that has a volume's archive.
func ArchivePath(dir, handle string) string { return filepath.Join(dir, handle+archiveSuffix) }

// ArchivedHandles returns the volumes whose archives wait in a directory, which need not exist.
func ArchivedHandles(dir string) (handles []string, err error) {
	entries, err := os.ReadDir(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	for _, entry := range entries {
		if handle, isArchive := strings.CutSuffix(entry.Name(), archiveSuffix); isArchive {
			handles = append(handles, handle)
		}
	}
	return handles, err
}

// restoreVolumes must succeed before a node or a pod starts, because it replaces whatever the volumes have.
func (r *Runtime) restoreVolumes(ctx context.Context) error {
	r.restoring.Lock()
	defer r.restoring.Unlock()
	handles, err := ArchivedHandles(r.Archives)
	if err != nil || len(handles) == 0 {
		return err
	}
	for _, handle := range handles {
		path := ArchivePath(r.Archives, handle)
		if err := r.unpackVolume(ctx, handle, path); err != nil {
			return fmt.Errorf("restore a volume from %s: %w", path, err)
		}
		// An archive that returned after a power cut would replace newer files.
		if err := errors.Join(os.Remove(path), atomicfile.SyncDir(r.Archives)); err != nil {
			return err
		}
	}
	_ = os.Remove(r.Archives) // fails if it has the user's own files
	return nil
}

func (r *Runtime) unpackVolume(ctx context.Context, handle, path string) error {
	archive, err := os.Open(path)
	if err != nil {
		return err
	}
	defer archive.Close()
	engine, err := r.features(ctx)
	if err != nil {
		return err
	}
	name := r.persistentName(handle)
	if _, missing := r.engine.VolumeInspect(ctx, name); missing != nil {
		spec := volume.CreateOptions{Name: name, Labels: r.owner().Labels(rolePersist), DriverOpts: engine.driverOptions(nil)}
		spec.Labels[labelVolume] = handle
		if _, err := r.engine.VolumeCreate(ctx, spec); err != nil {
			return err
		}
	}
	helper, err := r.link.StartArchiver(ctx, name, false)
	if err != nil {
		return err
	}
	defer helper.Close()
	return helper.Unpack(ctx, archive)
}

// isArchived reports whether a volume has yet to be unpacked.
func (r *Runtime) isArchived(handle string) bool {
	_, err := os.Stat(ArchivePath(r.Archives, handle))
	return r.Archives != "" && err == nil
}
