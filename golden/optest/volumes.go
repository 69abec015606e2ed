package optest

import (
	"bytes"
	"context"
	"errors"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"runtime"
	"slices"

	"kuberow/controllers/kubelet"
	"kuberow/internal/base/atomicfile"
	"kuberow/internal/base/podns"
)

// volumes are directories of a run. As in a pod, they outlast a restart of the operator.
type volumes struct {
	written   map[string][]kubelet.File // by directory
	refreshed int64                     // the revision that they reflect
}

// writeVolumes brings the volumes up to date, and returns where they are to be mounted.
func (r *run) writeVolumes(mounts []kubelet.Mount) (result []podns.Mount, err error) {
	if r.written == nil {
		r.written = map[string][]kubelet.File{}
	}
	root := filepath.Join(r.home, "volumes")
	if r.pod != nil {
		root = filepath.Join(root, string(r.pod.UID))
	}
	for _, m := range mounts {
		if path.Clean("/"+m.Path) == "/" { // see noteReplaced
			continue
		}
		dir := filepath.Join(root, m.Volume)
		if err := updateFiles(dir, r.written[dir], m.Files); err != nil {
			return nil, err
		}
		r.written[dir] = m.Files
		source := filepath.Join(dir, filepath.FromSlash(m.SubPath))
		_, err := os.Stat(source)
		if errors.Is(err, fs.ErrNotExist) {
			err = os.MkdirAll(source, 0o755)
		}
		if err != nil {
			return nil, err
		}
		result = append(result, podns.Mount{Source: source, Target: m.Path, ReadOnly: m.ReadOnly || m.Files != nil})
	}
	return result, nil
}

// updateFiles replaces each file at once. A mount with a subPath therefore keeps the old one, as it does in a pod.
func updateFiles(dir string, old, files []kubelet.File) error {
	for _, f := range old {
		if slices.ContainsFunc(files, func(other kubelet.File) bool { return other.Path == f.Path }) {
			continue
		}
		_ = os.Remove(filepath.Join(dir, filepath.FromSlash(f.Path))) // unless the operator has
	}
	for _, f := range files {
		same := func(other kubelet.File) bool { return other.Path == f.Path && bytes.Equal(other.Data, f.Data) }
		if slices.ContainsFunc(old, same) {
			continue
		}
		name := filepath.Join(dir, filepath.FromSlash(f.Path))
		options := atomicfile.Options{Perm: fileMode(f), IgnoreUmask: true, DirPerm: 0o755, NoSync: true}
		options.TempDir = filepath.Dir(dir) // the operator may load every file in the volume
		if err := atomicfile.Write(name, f.Data, options); err != nil {
			return err
		}
	}
	return nil
}

// fileMode always lets the owner read, because the operator owns a file that it would read through its group in a pod.
func fileMode(f kubelet.File) fs.FileMode {
	if runtime.GOOS == "windows" { // where a read-only file cannot be replaced
		return 0o600
	}
	return fs.FileMode(f.Mode) | 0o400
}

// refreshVolumes follows the ConfigMaps and Secrets. An operator may store its certificate, and wait for the file.
func (r *run) refreshVolumes(ctx context.Context) error {
	if r.pod == nil || r.refreshed == r.lastChange {
		return nil
	}
	r.refreshed = r.lastChange
	config, missing := r.settings(ctx)
	var err error
	if missing == nil { // otherwise, a running container keeps its files
		_, err = r.writeVolumes(config.Mounts)
	}
	return err
}
