package clusterenv

import (
	"bytes"
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
)

// A script may copy an entry with "cp -a", and then change one of the two. Among links, the copy is only another link,
// so the change loses the old content. A linkedHome therefore remembers the small files that are at risk.

const (
	maxSmallFile       = 1 << 20
	maxRememberedBytes = 32 << 20
	maxVisitedFiles    = 10_000
)

// An original is a file of the user's as it was before the commands ran.
type original struct {
	content []byte
	copied  bool // the commands' text copies or moves the entry that holds it
}

// remember reads the files in the copied entries, and those directly in the home directory.
func (h *linkedHome) remember(copied []string) {
	h.originals = map[string]original{}
	var total, visited int
	read := func(name string, copied bool) {
		if _, known := h.originals[name]; known || total >= maxRememberedBytes {
			return
		}
		if content := readSmallFile(filepath.Join(h.real, name)); content != nil {
			h.originals[name] = original{content, copied}
			total += len(content)
		}
	}
	entries := slices.Sorted(maps.Keys(h.linked)) // dotfiles first
	for _, entry := range entries {
		matches := func(pattern string) bool {
			matched, _ := filepath.Match(pattern, entry) // an invalid pattern matches nothing
			return matched
		}
		if !slices.ContainsFunc(copied, matches) {
			continue
		}
		// The commands cannot read an unreadable directory either.
		_ = fs.WalkDir(os.DirFS(h.real), entry, func(name string, _ fs.DirEntry, _ error) error {
			visited++
			if visited > maxVisitedFiles {
				return fs.SkipAll
			}
			read(name, true)
			return nil
		})
	}
	for _, entry := range entries {
		read(entry, false)
	}
}

// readSmallFile returns nil for anything else.
func readSmallFile(path string) []byte {
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() || info.Size() > maxSmallFile {
		return nil
	}
	content, _ := os.ReadFile(path)
	return content
}

// keepOriginals saves the old content of the copied files that have been overwritten or deleted.
func (r *restoration) keepOriginals() (err error) {
	kept := &keptFiles{parent: filepath.Dir(r.dir)}
	for name, o := range r.originals {
		if !o.copied || bytes.Equal(readSmallFile(filepath.Join(r.real, name)), o.content) {
			continue
		}
		path, failure := kept.path(name)
		if failure == nil {
			failure = os.WriteFile(path, o.content, 0o600)
		}
		err = errors.Join(err, failure)
	}
	if kept.dir != "" {
		r.warn("a command changed or deleted files in %s of which its copy may be only a link; "+
			"the earlier versions are in %s; copy with cp -L", r.real, kept.dir)
	}
	return err
}

// keptFiles is a directory for files that have no other place. It is created when it is first needed.
type keptFiles struct{ parent, dir string }

// path returns where to put a file.
func (k *keptFiles) path(name string) (_ string, err error) {
	if k.dir == "" {
		if err := os.MkdirAll(k.parent, 0o700); err != nil {
			return "", err
		}
		if k.dir, err = os.MkdirTemp(k.parent, "kept-"); err != nil {
			return "", err
		}
	}
	path := filepath.Join(k.dir, name)
	return path, os.MkdirAll(filepath.Dir(path), 0o700)
}
