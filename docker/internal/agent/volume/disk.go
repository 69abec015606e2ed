//go:build linux

package volume

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"strings"
	"syscall"

	"kuberow/docker/internal/agent"
)

// createMissing leaves alone what pods have put in place of a file or of its directory.
func createMissing(disk *os.Root, files []agent.File) error {
	for _, f := range files {
		name := path.Clean(f.Path)
		_, err := disk.Lstat(name)
		if !errors.Is(err, fs.ErrNotExist) {
			continue
		}
		switch {
		case f.Link != "":
			err = disk.Symlink(f.Link, name)
		case strings.HasSuffix(f.Path, "/"):
			err = makeDir(disk, name, f)
		default:
			err = writeFile(disk, name, f)
		}
		if err != nil && !errors.Is(err, fs.ErrExist) {
			return err
		}
	}
	return nil
}

// resolve walks a path one element at a time. os.Root rejects absolute links, which on a node lead to its own disk.
func resolve(disk *os.Root, name string, create agent.Create) (string, fs.FileMode, error) {
	resolved := "/"
	links := 0
	for rest := strings.Trim(name, "/"); rest != ""; {
		element, after, _ := strings.Cut(rest, "/")
		rest = strings.TrimLeft(after, "/")
		next := path.Join(resolved, element) // ".." stops at the root
		target, err := disk.Readlink("." + next)
		switch {
		case err == nil && links == maxLinks:
			err = syscall.ELOOP
		case err == nil:
			links++
			rest = strings.Trim(target+"/"+rest, "/")
			if path.IsAbs(target) {
				resolved = "/"
			}
		case errors.Is(err, syscall.EINVAL): // not a link
			resolved = next
			err = nil
		case errors.Is(err, fs.ErrNotExist) && create == agent.CreateDirectory:
			resolved = next
			err = disk.MkdirAll("."+next, 0o755)
		case errors.Is(err, fs.ErrNotExist) && create == agent.CreateFile && rest == "":
			resolved = next
			err = appendFile(disk, "."+next, nil, 0o644)
		}
		if cause := errors.Unwrap(err); cause != nil { // without the name of the system call
			err = cause
		}
		if err != nil {
			return "", 0, fmt.Errorf("%s: %w", next, err)
		}
	}
	resolved = path.Join(".", resolved)
	info, err := disk.Lstat(resolved)
	if err != nil {
		return "", 0, err
	}
	return resolved, info.Mode().Type(), nil
}

// appendFile creates a missing file. It does not block if a pod has put a named pipe in its place.
func appendFile(dir *os.Root, name string, data []byte, mode fs.FileMode) error {
	f, err := dir.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_APPEND|syscall.O_NONBLOCK, mode)
	if err != nil {
		return err
	}
	info, err := f.Stat()
	if err == nil && !info.Mode().IsRegular() {
		err = fmt.Errorf("%s is not a regular file", name)
	}
	if err != nil {
		return errors.Join(err, f.Close())
	}
	if _, err = f.Write(data); err != nil { // a full disk must not leave half a line
		err = errors.Join(err, f.Truncate(info.Size()))
	}
	return errors.Join(err, f.Close())
}
