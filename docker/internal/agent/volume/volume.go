//go:build linux

// Package volume implements the agent's file operations, which agent.Files describes. Pods control the contents of
// their volumes, so every operation goes through an os.Root.
package volume

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strings"
	"syscall"

	"kuberow/docker/internal/agent"
)

// Do performs an operation in a container's file system.
func Do(container *os.Root, r agent.FileRequest) (response agent.Response, err error) {
	name := path.Join(".", r.Dir)
	if r.Op == agent.OpMakeDir {
		return response, makeDir(container, name, r.File)
	}
	dir, err := container.OpenRoot(name)
	if err != nil {
		return response, err
	}
	defer dir.Close()
	switch r.Op {
	case agent.OpWriteVolume:
		err = writeVolume(dir, r.Files)
	case agent.OpWriteFile:
		err = writeFile(dir, r.File.Path, r.File)
	case agent.OpSetGroup:
		err = setGroup(dir, r.File.GID)
	case agent.OpSubPath:
		response.Path, err = subPath(dir, r.File.Path)
	case agent.OpReadFile:
		response.Data, err = readFile(dir, r.File.Path, r.Limit)
	case agent.OpUsage:
		response.Size, err = usage(dir)
	case agent.OpCreateMissing:
		err = createMissing(dir, r.Files)
	case agent.OpResolve:
		response.Path, response.Type, err = resolve(dir, r.File.Path, r.Create)
	case agent.OpLogPosition:
		response.Position, err = logPosition(dir, r.File.Path)
	case agent.OpAppendLog:
		err = appendLog(dir, r.Log)
	case agent.OpPruneLogs:
		response.Size, err = pruneLogs(dir, r.Keep)
	default:
		err = fmt.Errorf("unknown file operation %d", r.Op)
	}
	return response, err
}

func makeDir(dir *os.Root, name string, like agent.File) error {
	if err := dir.MkdirAll(name, 0o755); err != nil {
		return err
	}
	return setAttributes(dir, name, like)
}

func writeFile(dir *os.Root, name string, file agent.File) error {
	if err := dir.MkdirAll(path.Dir(name), 0o755); err != nil {
		return err
	}
	f, err := dir.OpenFile(name, os.O_WRONLY|os.O_CREATE|syscall.O_NONBLOCK, 0o600)
	if err != nil {
		return err
	}
	_, err = f.Write(file.Data) // before truncating, so that a running container never finds the file empty
	if err := errors.Join(err, f.Truncate(int64(len(file.Data))), f.Close()); err != nil {
		return err
	}
	return setAttributes(dir, name, file)
}

func attributes(info fs.FileInfo) agent.File {
	stat := info.Sys().(*syscall.Stat_t)
	return agent.File{Mode: stat.Mode & 0o7777, UID: int(stat.Uid), GID: int(stat.Gid)}
}

func setAttributes(dir *os.Root, name string, like agent.File) error {
	if err := dir.Lchown(name, like.UID, like.GID); err != nil {
		return err
	}
	mode := fs.FileMode(like.Mode).Perm()
	for i, special := range []fs.FileMode{fs.ModeSticky, fs.ModeSetgid, fs.ModeSetuid} {
		if like.Mode&(0o1000<<i) != 0 {
			mode |= special
		}
	}
	return dir.Chmod(name, mode)
}

func setGroup(dir *os.Root, gid int) error {
	return walk(dir, ".", func(name string, info fs.FileInfo) error {
		if info.Mode()&fs.ModeSymlink != 0 {
			return dir.Lchown(name, -1, gid)
		}
		like := attributes(info)
		like.GID = gid
		like.Mode |= 0o660
		if info.IsDir() {
			like.Mode |= 0o2110
		}
		return setAttributes(dir, name, like)
	})
}

// maxLinks is the number of symbolic links that Linux follows in one path.
const maxLinks = 40

func subPath(dir *os.Root, sub string) (string, error) {
	top, err := dir.Stat(".")
	if err != nil {
		return "", err
	}
	resolved := "."
	links := 0
	for rest := sub; rest != ""; {
		element, after, _ := strings.Cut(rest, "/")
		next := path.Join(resolved, element)
		if path.IsAbs(rest) || !filepath.IsLocal(next) {
			return "", fmt.Errorf("subPath %q leads outside the volume", sub)
		}
		rest = strings.TrimLeft(after, "/")
		target, err := dir.Readlink(next)
		switch {
		case err == nil && links == maxLinks:
			err = syscall.ELOOP
		case err == nil:
			links++
			rest = target + "/" + rest
		case errors.Is(err, fs.ErrNotExist):
			resolved = next
			err = makeDir(dir, next, attributes(top))
		case errors.Is(err, syscall.EINVAL): // not a link
			resolved = next
			err = nil
		}
		if err != nil {
			return "", fmt.Errorf("subPath %q: %w", sub, err)
		}
	}
	return resolved, nil
}

func readFile(dir *os.Root, name string, limit int64) ([]byte, error) {
	f, err := dir.OpenFile(name, os.O_RDONLY|syscall.O_NONBLOCK, 0) // opening a named pipe would block
	if err != nil {
		return nil, err
	}
	defer f.Close()
	if info, err := f.Stat(); err != nil || !info.Mode().IsRegular() {
		return nil, fmt.Errorf("%s is not a regular file", name)
	}
	return io.ReadAll(io.LimitReader(f, limit))
}

func usage(dir *os.Root) (size int64, err error) {
	linked := map[uint64]bool{}
	err = walk(dir, ".", func(_ string, info fs.FileInfo) error {
		stat := info.Sys().(*syscall.Stat_t)
		if !linked[stat.Ino] {
			size += stat.Blocks * 512
		}
		if stat.Nlink > 1 {
			linked[stat.Ino] = true
		}
		return nil
	})
	return size, err
}

// walk ignores files that a pod deletes meanwhile. Unlike fs.WalkDir, it accepts names that are not UTF-8.
func walk(dir *os.Root, name string, visit func(string, fs.FileInfo) error) error {
	info, err := dir.Lstat(name)
	if err == nil {
		err = visit(name, info)
	}
	var children []string
	if err == nil && info.IsDir() {
		children, err = list(dir, name)
	}
	for i := 0; err == nil && i < len(children); i++ {
		err = walk(dir, path.Join(name, children[i]), visit)
	}
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}

func list(dir *os.Root, name string) ([]string, error) {
	f, err := dir.OpenFile(name, os.O_RDONLY|syscall.O_DIRECTORY, 0)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	return f.Readdirnames(-1)
}
