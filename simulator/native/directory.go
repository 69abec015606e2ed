package native

import (
	"errors"
	"os"
	"path/filepath"
)

// directory holds the files of one cluster's children. A cleaner of temporary files may remove it at any time.
type directory struct {
	path   string   // without links, so that a child recognizes it in the paths that it gets from the system
	handle *os.File // while it is open, no other directory can get the same inode
}

// prepare returns a new directory for one run, and the one that all runs share.
func (d *directory) prepare() (scratch, cache string, err error) {
	if !d.exists() {
		d.remove()
		if err := d.create(); err != nil {
			return "", "", err
		}
	}
	cache = filepath.Join(d.path, "cache")
	if err := os.Mkdir(cache, 0o700); err != nil && !errors.Is(err, os.ErrExist) {
		return "", "", err
	}
	scratch, err = os.MkdirTemp(d.path, "")
	return scratch, cache, err
}

// exists reports whether the path still names this directory. After a removal, another user can take the name.
func (d *directory) exists() bool {
	if d.handle == nil {
		return false
	}
	own, ownErr := d.handle.Stat()
	named, namedErr := os.Lstat(d.path)
	return ownErr == nil && namedErr == nil && os.SameFile(own, named)
}

func (d *directory) create() error {
	parent, err := filepath.Abs(os.TempDir())
	if err != nil {
		return err
	}
	if parent != "/tmp" { // the system's own must not become private
		if err := os.MkdirAll(parent, 0o700); err != nil {
			return err
		}
	}
	if parent, err = filepath.EvalSymlinks(parent); err != nil {
		return err
	}
	if d.path, err = os.MkdirTemp(parent, "kuberow-node-"); err != nil {
		return err
	}
	d.handle, err = os.Open(d.path)
	return err
}

func (d *directory) remove() {
	exists := d.exists()
	if d.handle != nil {
		_ = d.handle.Close() // first, because Windows does not remove an open directory
	}
	if exists {
		_ = os.RemoveAll(d.path) // it is in the temporary directory
	}
	*d = directory{}
}
