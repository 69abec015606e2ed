package clusterenv

import (
	"io/fs"
	"os"
	"path/filepath"
	"strings"
)

// A script may save a file with "cp -a", change it, and move the copy back. In a Home the copy is only a link, so that
// restores nothing. The link then has a new identity, by which Close notices the attempt.

const maxRememberedBytes = 256 << 10

// An original is an entry of the user's home directory as it was before the commands ran.
type original struct {
	link    fs.FileInfo
	content []byte // only of a small dotfile
}

func (h *Home) rememberOriginals() {
	h.originals = map[string]original{}
	for name := range h.linked {
		link, err := os.Lstat(filepath.Join(h.dir, name))
		if err != nil {
			continue
		}
		o := original{link: link}
		if path := filepath.Join(h.real, name); strings.HasPrefix(name, ".") && isSmallFile(path) {
			o.content, _ = os.ReadFile(path) // the commands cannot read it either
		}
		h.originals[name] = o
	}
}

func isSmallFile(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.Mode().IsRegular() && info.Size() <= maxRememberedBytes
}

// completeRestores puts the remembered content in place of each link that a command has moved back. The restoration
// then treats it like any replaced file, and so keeps the other version too.
func (h *Home) completeRestores() {
	for name, o := range h.originals {
		path := filepath.Join(h.dir, name)
		link, err := os.Lstat(path)
		if err != nil || os.SameFile(link, o.link) || !h.isLink(name) {
			continue
		}
		real, err := os.Lstat(filepath.Join(h.real, name))
		restorable := err == nil && real.Mode().IsRegular() && o.content != nil
		if !restorable || os.Remove(path) != nil || os.WriteFile(path, o.content, real.Mode().Perm()) != nil {
			h.warn("a command put back a copy of ~/%s that was only a link, so its changes remain; copy with cp -L", name)
		}
	}
}
