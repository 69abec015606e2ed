package clusterenv

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"time"
)

// A restoration moves the entries that commands created or replaced in a Home to the user's home directory.
//
// It deletes and overwrites none of the user's files: of two versions, one is set aside. Every step is a rename, so
// another process can finish a restoration that was killed.
type restoration struct {
	*Home
	aside string // the directory for those versions, once there is one
}

// restore reports whether only links are left.
func (h *Home) restore() bool {
	r := &restoration{Home: h}
	err := r.run()
	if r.aside != "" {
		h.warn("a command replaced files in %s or wrote to its own %s; the other versions are in %s",
			h.real, kubeDir, r.aside)
	}
	if err != nil {
		h.warn("some of a command's files are still in %s; move or delete them: %v", h.dir, err)
	}
	return err == nil
}

// reset leaves only links to this home directory, so that whatever else a restoration finds is a command's work.
func (h *Home) reset() error {
	if err := os.MkdirAll(h.dir, 0o700); err != nil {
		return err
	}
	r := &restoration{Home: h}
	entries, err := os.ReadDir(h.dir)
	for _, entry := range entries {
		path := filepath.Join(h.dir, entry.Name())
		switch {
		case isPrivate(entry.Name()) || h.isLink(entry.Name()):
		case entry.Type() == fs.ModeSymlink:
			err = errors.Join(err, os.Remove(path))
		default:
			err = errors.Join(err, r.setAside(path, entry.Name()))
		}
	}
	if r.aside != "" {
		h.warn("files appeared in %s while it was not in use; they are now in %s", h.dir, r.aside)
	}
	return err
}

func (r *restoration) run() error {
	entries, err := os.ReadDir(r.dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	var written []string
	for _, entry := range entries {
		if name := entry.Name(); !isPrivate(name) && !r.isLink(name) {
			written = append(written, name)
		}
	}
	if len(written) > 0 {
		defer r.takeTurn()()
	}
	for _, name := range written {
		err = errors.Join(err, r.followRename(name))
	}
	if err != nil {
		return err
	}
	for _, name := range written {
		err = errors.Join(err, r.move(name))
		_ = os.Symlink(filepath.Join(r.real, name), filepath.Join(r.dir, name)) // for paths that a script has stored
	}
	return errors.Join(err, r.clearKube())
}

// takeTurn keeps parallel runs from moving files to the same name at once, if the file system has locks.
func (r *restoration) takeTurn() (release func()) {
	for {
		lock, err := openLocked(filepath.Join(r.real, homesDir, "restore"+lockSuffix))
		if !errors.Is(err, errBusy) {
			return func() { _ = lock.Close() } // which accepts nil
		}
		time.Sleep(10 * time.Millisecond)
	}
}

// followRename replaces a link that a command has renamed, as in "mv ~/a ~/a.old", with the entry that it meant.
func (r *restoration) followRename(name string) error {
	path := filepath.Join(r.dir, name)
	target, _ := os.Readlink(path) // empty for anything but a link
	original := filepath.Base(target)
	info, _ := os.Lstat(target)
	wasLinked := r.linked[original] || r.linked == nil && !isPrivate(original) // a killed process leaves no list
	if info == nil || target != filepath.Join(r.real, original) || !wasLinked || r.isLink(original) {
		return nil
	}
	if err := os.Remove(path); err != nil {
		return err
	}
	return os.Rename(target, path)
}

// move takes a path relative to both directories.
func (r *restoration) move(name string) error {
	from := filepath.Join(r.dir, name)
	to := filepath.Join(r.real, name)
	written, err := os.Lstat(from)
	if err != nil {
		return err
	}
	existing, err := os.Lstat(to)
	if errors.Is(err, fs.ErrNotExist) {
		return os.Rename(from, to)
	}
	if err != nil {
		return err
	}
	changedMeanwhile := !existing.ModTime().Before(r.opened)
	switch {
	case changedMeanwhile && written.IsDir() && existing.IsDir(): // as when parallel runs each create .cache
		return r.merge(name)
	case changedMeanwhile && existing.ModTime().After(written.ModTime()):
		return r.setAside(from, name)
	}
	if err := r.setAside(to, name); err != nil {
		return err
	}
	return os.Rename(from, to)
}

func (r *restoration) merge(name string) error {
	entries, err := os.ReadDir(filepath.Join(r.dir, name))
	for _, entry := range entries {
		err = errors.Join(err, r.move(filepath.Join(name, entry.Name())))
	}
	if err != nil {
		return err
	}
	return os.Remove(filepath.Join(r.dir, name))
}

func (r *restoration) setAside(path, name string) (err error) {
	if r.aside == "" {
		if r.aside, err = os.MkdirTemp(filepath.Dir(r.dir), "kept-"); err != nil {
			return err
		}
	}
	to := filepath.Join(r.aside, name)
	if err := os.MkdirAll(filepath.Dir(to), 0o700); err != nil {
		return err
	}
	return os.Rename(path, to)
}

// clearKube removes what belongs to the cluster. Nothing moves to the user's .kube.
func (r *restoration) clearKube() error {
	path := filepath.Join(r.dir, kubeDir)
	if info, err := os.Lstat(path); err == nil && info.IsDir() {
		for _, name := range []string{"config", "kuberc", "cache", "http-cache"} {
			_ = os.RemoveAll(filepath.Join(path, name)) // what is left is set aside
		}
	}
	if err := os.Remove(path); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return r.setAside(path, kubeDir)
	}
	return nil
}
