package lab

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"kuberow/server/datadir"
)

// Students keep their own files in a lab's folder. The functions here write to it without losing any.

// claimFolder marks dir as a lab's folder and reports whether it already has a cluster.
// It rejects a cluster that no lab created, without starting it.
func claimFolder(ctx context.Context, dir string) (hasCluster bool, err error) {
	if dir == "" {
		return false, nil
	}
	data := filepath.Join(dir, ".kuberow")
	marker := filepath.Join(data, "bin") // every release creates it for a lab, and kuberow serve does not
	hasCluster = exists(filepath.Join(datadir.FirstDir(data), "cluster.db"))
	if hasCluster && !exists(marker) {
		db, err := datadir.OpenReadOnly(data)
		if err != nil {
			return false, err
		}
		defer db.Close()
		if started, err := startOf(ctx, db); started == nil {
			return false, errors.Join(fmt.Errorf("%s has a cluster that is not a lab; use another directory", dir), err)
		}
	}
	return hasCluster, os.MkdirAll(marker, 0o700)
}

func exists(path string) bool {
	_, err := os.Lstat(path)
	return err == nil
}

// writeTask saves the task and returns its path within dir. A task.md with other contents may hold notes, and stays.
func writeTask(dir, task string) (name string, err error) {
	name = "task.md"
	if path := filepath.Join(dir, name); exists(path) {
		if text, err := os.ReadFile(path); err == nil && string(text) == task {
			return name, nil
		}
		name = filepath.Join(".kuberow", name)
	}
	return name, os.WriteFile(filepath.Join(dir, name), []byte(task), 0o600)
}

// borrowPath puts text at path until restore is called.
// A file that is already there waits under a visible name, so that it can be found after a crash.
func borrowPath(path, text string) (restore func() error, err error) {
	saved := ""
	if exists(path) {
		saved = path + ".saved-" + rand.Text()
		if err := os.Rename(path, saved); err != nil {
			return nil, err
		}
	}
	restore = func() error {
		if err := os.Remove(path); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		if saved == "" {
			return nil
		}
		return os.Rename(saved, path)
	}
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		return nil, errors.Join(err, restore())
	}
	return restore, nil
}

// archiveCluster moves a stopped cluster to data/before. Earlier ones become before-1, before-2 and so on.
func archiveCluster(data string) error {
	entries, err := os.ReadDir(data)
	if err != nil {
		return err
	}
	archive := filepath.Join(data, before)
	for n := 1; exists(archive); n++ {
		if older := fmt.Sprintf("%s-%d", archive, n); !exists(older) {
			if err := os.Rename(archive, older); err != nil {
				return err
			}
		}
	}
	if err := os.Mkdir(archive, 0o700); err != nil {
		return err
	}
	var moved []string
	for _, e := range entries {
		name := e.Name()
		if strings.HasPrefix(name, before) || name == "bin" || name == "shell" || name == "task.md" {
			continue
		}
		if err := os.Rename(filepath.Join(data, name), filepath.Join(archive, name)); err != nil {
			for _, name := range moved { // a database must stay with its WAL
				err = errors.Join(err, os.Rename(filepath.Join(archive, name), filepath.Join(data, name)))
			}
			return err
		}
		moved = append(moved, name)
	}
	return datadir.Ignore(archive) // an earlier release wrote no .gitignore that could move along
}
