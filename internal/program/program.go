// Package program makes the kuberow binary available under another name, such as kubectl.
package program

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"runtime"
)

// Path returns the path of the executable called name in dir.
func Path(dir, name string) string {
	if runtime.GOOS == "windows" {
		name += ".exe"
	}
	return filepath.Join(dir, name)
}

// Link replaces to with a link to from. On Windows a symbolic link needs a privilege and a hard link
// cannot cross volumes, so the last resort is a copy.
func Link(from, to string) error {
	if err := os.Remove(to); err != nil && !errors.Is(err, os.ErrNotExist) {
		return err
	}
	if runtime.GOOS != "windows" {
		return os.Symlink(from, to)
	}
	if os.Link(from, to) == nil {
		return nil
	}
	return Copy(from, to)
}

// Copy copies a file. It fails if the destination exists.
func Copy(from, to string) error {
	in, err := os.Open(from)
	if err != nil {
		return err
	}
	defer in.Close()
	out, err := os.OpenFile(to, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o700)
	if err != nil {
		return err
	}
	_, err = io.Copy(out, in)
	return errors.Join(err, out.Close())
}
