package clusterenv

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"kuberow/internal/base/podns"
)

// A kubeMount shows each command the private .kube in place of the user's.
type kubeMount struct {
	source, target string
	link           string // that was created as the source, if any
}

// openMount creates both ends of the mount, and tries it. It returns nil if the system does not allow it.
func openMount(p place) *kubeMount {
	m := &kubeMount{source: filepath.Join(p.dir, kubeDir), target: filepath.Join(p.real, kubeDir)}
	// A new mount point stays, because removing it would detach the mounts of parallel runs.
	if err := podns.MakeTarget(m.target); err != nil && !errors.Is(err, fs.ErrExist) {
		return nil
	}
	if os.Mkdir(m.source, 0o700) != nil {
		return nil
	}
	// If only the directory behind a link were covered, a command could remove the user's link.
	if _, err := os.Readlink(m.target); err == nil {
		m.link = p.dir + "-link" // outside the private home, where commands would see it
		if os.Symlink(m.source, m.link) != nil {
			return nil
		}
		m.source = m.link
	}
	if podns.CanCover(m.source, m.target) != nil {
		m.close()
		return nil
	}
	return m
}

func (m *kubeMount) close() {
	if m != nil && m.link != "" {
		_ = os.Remove(m.link) // or else it only takes space
	}
}
