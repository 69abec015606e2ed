// Package atomicfile replaces files atomically and durably.
//
// A reader sees the old contents or the new ones, even after a crash. Once a function has returned nil, the new
// contents survive a power cut. The steps are always the same: write a temporary file in the target's directory, sync
// it, rename it, and sync the directory.
package atomicfile

import (
	"cmp"
	"fmt"
	"io"
	"io/fs"
	"path/filepath"
	"slices"
	"sync"
)

// Options control how a file is replaced. The zero value writes a file that only its owner can read.
type Options struct {
	Perm        fs.FileMode // of the file, before the umask; zero means 0600
	IgnoreUmask bool        // apply Perm exactly
	KeepPerm    bool        // an existing file keeps its permissions
	DirPerm     fs.FileMode // if set, missing directories are created with these permissions
	FollowLinks bool        // replace the target of a symbolic link, instead of the link
	NoSync      bool        // stay atomic if the process is killed, but not if the power fails
	TempDir     string      // for the temporary file, instead of the target's directory; on the same file system
}

// File is a path with its new contents.
type File struct {
	Path string
	Data []byte
}

// Write replaces or creates the file at path. After an error the old file is intact, unless only the last step
// failed, the sync of the directory.
func Write(path string, data []byte, o Options) error {
	return WriteAll([]File{{path, data}}, o)
}

// WriteFunc is like Write, for contents that write produces.
func WriteFunc(path string, write func(io.Writer) error, o Options) error {
	return replace([]*replacement{{path: path, write: write}}, o)
}

// WriteAll is like Write for several files, and takes about as long as for one. It replaces none until all are
// written, and then replaces them in order. A crash can therefore leave only the first few replaced.
func WriteAll(files []File, o Options) error {
	var all []*replacement
	for _, f := range files {
		write := func(w io.Writer) error {
			_, err := w.Write(f.Data)
			return err
		}
		all = append(all, &replacement{path: f.Path, write: write})
	}
	return replace(all, o)
}

// Check reports whether the temporary file for path can be created. It changes nothing, and so ignores DirPerm.
func Check(path string, o Options) error {
	r := &replacement{path: path, write: func(io.Writer) error { return nil }}
	o.NoSync = true
	r.resolve(o)
	defer r.discard()
	return r.describe(r.prepare(o))
}

func replace(all []*replacement, o Options) error {
	var changedDirs []string
	for _, r := range all {
		r.resolve(o)
		dir := filepath.Dir(r.target)
		changedDirs = append(changedDirs, dir)
		if o.DirPerm == 0 {
			continue
		}
		parents, err := createDirs(dir, o.DirPerm)
		if err != nil {
			return fmt.Errorf("write %s: %w", r.path, err)
		}
		changedDirs = append(changedDirs, parents...)
	}

	defer func() {
		for _, r := range all {
			r.discard()
		}
	}()
	err := concurrently(all, func(r *replacement) error { return r.describe(r.prepare(o)) })
	if err != nil {
		return err
	}
	for _, r := range all {
		if err := r.commit(); err != nil {
			return r.describe(err)
		}
	}

	if o.NoSync {
		return nil
	}
	slices.Sort(changedDirs)
	return concurrently(slices.Compact(changedDirs), SyncDir)
}

// concurrently calls f for all items at once, which lets a file system combine their syncs into one flush.
// It returns the first error.
func concurrently[T any](items []T, f func(T) error) error {
	if len(items) == 1 {
		return f(items[0])
	}
	errs := make([]error, len(items))
	var wg sync.WaitGroup
	for i, item := range items {
		wg.Go(func() { errs[i] = f(item) })
	}
	wg.Wait()
	return cmp.Or(errs...)
}
