package clusterenv

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"

	"kuberow/internal/base/podns"
)

// A kubeMount is a private .kube in a temporary directory, which each command sees in place of the user's.
type kubeMount struct {
	place
	source, target string
}

func openMount(p place) (*kubeMount, error) {
	if runtime.GOOS != "linux" {
		return nil, errors.New("that needs Linux")
	}
	if err := p.createTemporary(); err != nil {
		return nil, err
	}
	m := &kubeMount{place: p, source: filepath.Join(p.dir, kubeDir), target: filepath.Join(p.real, kubeDir)}
	if err := m.check(); err != nil {
		return nil, errors.Join(err, os.RemoveAll(m.dir))
	}
	return m, nil
}

func temporaryDir() (string, error) {
	dir, err := os.MkdirTemp("", "kuberow-home-")
	if err != nil {
		return "", err
	}
	return filepath.Abs(dir)
}

// check creates both ends of the mount, and tries it.
func (m *kubeMount) check() error {
	if err := os.Mkdir(m.source, 0o700); err != nil {
		return err
	}
	// A new mount point stays, because removing it would detach the mounts of parallel runs.
	if err := podns.MakeTarget(m.target); err != nil && !errors.Is(err, fs.ErrExist) {
		return err
	}
	// If only the directory behind a link were covered, a command could remove the user's link.
	if _, err := os.Readlink(m.target); err == nil {
		link := filepath.Join(m.dir, "link")
		if err := os.Symlink(m.source, link); err != nil {
			return err
		}
		m.source = link
	}
	return podns.CanCover(m.source, m.target)
}

func (m *kubeMount) close() {
	if m.clearKube() {
		_ = os.RemoveAll(m.dir)
		return
	}
	_ = os.Remove(filepath.Join(m.dir, "link")) // if check has made it
	m.warn("a command wrote to its own %s; the files are in %s", kubeDir, m.keepLeftovers())
}
