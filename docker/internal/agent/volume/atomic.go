//go:build linux

package volume

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"kuberow/docker/internal/agent"
)

// A volume has the kubelet's layout, on which programs that watch their configuration rely:
//
//	key -> ..data/key
//	..data -> ..2026_01_02_15_04_05.000000000
//
// An update fills a new directory and renames a new link over ..data.
const (
	dataLink = "..data"
	nextLink = "..data_tmp"
)

// readerGrace is how long the previous version outlives the rename, for readers that have just followed ..data.
const readerGrace = 50 * time.Millisecond

// writing keeps one update from removing the directory that another is filling.
var writing sync.Mutex

func writeVolume(dir *os.Root, files []agent.File) error {
	visible := map[string]bool{}
	for _, f := range files {
		top, _, _ := strings.Cut(path.Clean(f.Path), "/")
		if !filepath.IsLocal(f.Path) || strings.HasPrefix(top, "..") {
			return fmt.Errorf("invalid path %q: must be relative and must not start with '..'", f.Path)
		}
		visible[top] = true
	}
	replaced, err := publish(dir, files, visible)
	if err != nil {
		return err
	}
	if replaced {
		time.Sleep(readerGrace)
	}
	return removeOldVersions(dir)
}

// publish makes files the current version, and reports whether that replaced another.
func publish(dir *os.Root, files []agent.File, visible map[string]bool) (replaced bool, err error) {
	writing.Lock()
	defer writing.Unlock()
	if current, missing := dir.Readlink(dataLink); missing != nil || !contains(dir, current, files) {
		version := time.Now().UTC().Format("..2006_01_02_15_04_05.000000000")
		if err := writeVersion(dir, version, files); err != nil {
			return false, errors.Join(err, dir.RemoveAll(version))
		}
		replaced = missing == nil
	}
	return replaced, updateLinks(dir, visible)
}

func writeVersion(dir *os.Root, version string, files []agent.File) error {
	if err := dir.Mkdir(version, 0o755); err != nil {
		return err
	}
	for _, f := range files {
		if err := writeFile(dir, path.Join(version, f.Path), f); err != nil {
			return err
		}
	}
	if err := errors.Join(dir.RemoveAll(nextLink), dir.Symlink(version, nextLink)); err != nil {
		return err
	}
	return dir.Rename(nextLink, dataLink)
}

// contains reports whether a version consists of exactly these files.
func contains(dir *os.Root, version string, files []agent.File) bool {
	missing := map[string]agent.File{}
	for _, f := range files {
		missing[path.Join(version, f.Path)] = f
	}
	same := true
	err := walk(dir, version, func(name string, info fs.FileInfo) error {
		if info.IsDir() {
			return nil
		}
		want, wanted := missing[name]
		delete(missing, name)
		got := attributes(info)
		data, err := readFile(dir, name, int64(len(want.Data))+1)
		same = same && wanted && bytes.Equal(data, want.Data) &&
			got.Mode == want.Mode && got.UID == want.UID && got.GID == want.GID
		return err
	})
	return err == nil && same && len(missing) == 0
}

// updateLinks leaves other entries alone: they are the mount points of nested volumes.
func updateLinks(dir *os.Root, visible map[string]bool) error {
	names, err := list(dir, ".")
	for _, name := range names {
		if target, _ := dir.Readlink(name); target == path.Join(dataLink, name) && !visible[name] {
			err = errors.Join(err, dir.Remove(name))
		}
	}
	for name := range visible {
		if failed := dir.Symlink(path.Join(dataLink, name), name); !errors.Is(failed, fs.ErrExist) {
			err = errors.Join(err, failed)
		}
	}
	return err
}

func removeOldVersions(dir *os.Root) error {
	writing.Lock()
	defer writing.Unlock()
	current, err := dir.Readlink(dataLink)
	if err != nil {
		return err
	}
	names, err := list(dir, ".")
	for _, name := range names {
		if strings.HasPrefix(name, "..") && name != dataLink && name != current {
			err = errors.Join(err, dir.RemoveAll(name))
		}
	}
	return err
}
