package clusterenv

import (
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
)

// A script may back a file up with "cp -a", and then change it. In a Home the backup is only a link, which keeps
// nothing. So the Home remembers small files, and gives that content to the copied links that it finds at the end.

const (
	maxRememberedBytes = 256 << 10
	maxRememberedTotal = 16 << 20
)

// An original is an entry of the user's home directory as it was before the commands ran.
type original struct {
	link    fs.FileInfo
	content []byte // only of a small file
}

func (h *Home) rememberOriginals() {
	h.originals = map[string]original{}
	total := 0
	for _, name := range slices.Sorted(maps.Keys(h.linked)) { // dotfiles first
		link, err := os.Lstat(filepath.Join(h.dir, name))
		if err != nil {
			continue
		}
		o := original{link: link}
		if path := filepath.Join(h.real, name); total < maxRememberedTotal && isSmallFile(path) {
			o.content, _ = os.ReadFile(path) // the commands cannot read it either
			total += len(o.content)
		}
		h.originals[name] = o
	}
}

func isSmallFile(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.Mode().IsRegular() && info.Size() <= maxRememberedBytes
}

// fillCopies turns copied links into files. The restoration then treats them like any others that a command wrote.
func (h *Home) fillCopies() {
	entries, _ := os.ReadDir(h.dir) // the restoration reports a failure
	for _, entry := range entries {
		path := filepath.Join(h.dir, entry.Name())
		source, copied := h.copiedFrom(path)
		if !copied {
			continue
		}
		content := h.originals[source].content
		result := "is no backup"
		if info, err := os.Lstat(filepath.Join(h.real, source)); err == nil && info.Mode().IsRegular() &&
			content != nil && os.Remove(path) == nil && os.WriteFile(path, content, info.Mode().Perm()) == nil {
			result = "now has the content from before the run"
		}
		h.warn("a command's copy of ~/%s was only a link, and %s; copy with cp -L", source, result)
	}
}

// copiedFrom recognizes a copy of one of the Home's links. It has replaced that link, or has its time, as after cp -a.
func (h *Home) copiedFrom(path string) (source string, copied bool) {
	target, _ := os.Readlink(path) // empty for anything but a link
	source = filepath.Base(target)
	o, known := h.originals[source]
	link, err := os.Lstat(path)
	if err != nil || !known || target != filepath.Join(h.real, source) || os.SameFile(link, o.link) {
		return "", false
	}
	return source, filepath.Base(path) == source || link.ModTime().Equal(o.link.ModTime())
}
