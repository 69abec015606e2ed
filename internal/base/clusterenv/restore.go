package clusterenv

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"time"
)

// A restoration moves the entries that commands created or replaced in a linkedHome to the user's home directory.
//
// It never moves or replaces a directory of the user's, and deletes no file: of two versions, one is set aside. Files
// move by a rename, so another process can finish a restoration that was killed.
type restoration struct {
	*linkedHome
	kept keptFiles
}

// restore reports whether only links are left.
func (h *linkedHome) restore() bool {
	r := &restoration{h, keptFiles{parent: filepath.Dir(h.dir)}}
	err := errors.Join(r.keepOriginals(), r.run())
	if r.kept.dir != "" {
		h.warn("a command replaced files in %s or wrote to its own %s; the other versions are in %s",
			h.real, kubeDir, r.kept.dir)
	}
	if err != nil {
		h.warn("some of a command's files are still in %s; move or delete them: %v", h.dir, err)
	}
	return err == nil
}

func (r *restoration) run() error {
	entries, err := os.ReadDir(r.dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	var written []string
	for _, entry := range entries {
		if name := entry.Name(); !isPrivate(name) && (!r.isLink(name) || r.isPutBack(name)) {
			written = append(written, name)
		}
	}
	if len(written) > 0 {
		defer r.takeTurn()()
	}
	for _, name := range written {
		err = errors.Join(err, r.resolveLink(name))
	}
	if err != nil {
		return err
	}
	for _, name := range written {
		err = errors.Join(err, r.move(name))
	}
	if !r.clearKube() {
		err = errors.Join(err, r.setAside(filepath.Join(r.dir, kubeDir), kubeDir))
	}
	clear(r.linked)
	_ = r.link() // for the paths that tools have stored; the next run reports a failure
	return err
}

// takeTurn keeps parallel runs from moving files to the same name at once, if the file system has locks.
func (p place) takeTurn() (release func()) {
	for {
		lock, err := openLocked(filepath.Join(p.real, homesDir, "restore"+lockSuffix))
		if !errors.Is(err, errBusy) {
			return func() { _ = lock.Close() } // which accepts nil
		}
		time.Sleep(10 * time.Millisecond)
	}
}

// isPutBack reports whether a command has replaced a file's link with a copy of it, meaning to restore a backup.
func (r *restoration) isPutBack(name string) bool {
	link, err := os.Lstat(filepath.Join(r.dir, name))
	return err == nil && r.originals[name].content != nil && !os.SameFile(link, r.linked[name])
}

// resolveLink replaces a link that a command has renamed or copied with the file that it meant, or else removes it.
func (r *restoration) resolveLink(name string) error {
	source := r.source(name)
	if source == "" {
		return nil
	}
	path := filepath.Join(r.dir, name)
	file := filepath.Join(r.real, source)
	renamed := !r.isLink(source)
	if err := os.Remove(path); err != nil {
		return err
	}
	if info, err := os.Stat(file); err == nil && !info.IsDir() {
		if renamed {
			return os.Rename(file, path)
		}
		if content := r.originals[source].content; content != nil {
			r.warn("a command's copy of ~/%s was only a link, and now has the content from before the run; "+
				"copy with cp -L", source)
			return os.WriteFile(path, content, info.Mode().Perm())
		}
	}
	r.warn("~/%s was not copied or moved to ~/%s, because the command saw only a link; copy with cp -L, or set %s=real",
		source, name, ModeVariable)
	return nil
}

// move takes a path relative to both directories.
func (r *restoration) move(name string) error {
	from := filepath.Join(r.dir, name)
	to := filepath.Join(r.real, name)
	written, err := os.Lstat(from)
	if errors.Is(err, fs.ErrNotExist) { // a link that resolveLink removed
		return nil
	}
	if err != nil {
		return err
	}
	existing, missing := os.Lstat(to)
	_, broken := os.Stat(from) // as after "mv ~/a ~/dir; ln -s ~/dir/a ~/a"
	replacesLink := missing == nil && existing.Mode()&written.Mode()&fs.ModeSymlink != 0
	switch {
	case errors.Is(missing, fs.ErrNotExist):
	case missing != nil:
		return missing
	case isDir(to) && written.IsDir():
		return r.merge(name)
	case isDir(to) && !replacesLink, broken != nil:
		return r.setAside(from, name)
	case !existing.ModTime().Before(r.opened) && existing.ModTime().After(written.ModTime()): // the user's is newer
		return r.setAside(from, name)
	default:
		err = r.setAside(to, name)
	}
	if err != nil { // as in a directory that is read-only, or on another file system
		return r.setAside(from, name)
	}
	return os.Rename(from, to)
}

func isDir(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.IsDir()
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

func (r *restoration) setAside(path, name string) error {
	to, err := r.kept.path(name)
	if err != nil {
		return err
	}
	return os.Rename(path, to)
}
