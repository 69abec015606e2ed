package dbfile

import (
	"errors"
	"os"
	"path/filepath"
	"strings"

	"kuberow/internal/base/filelock"
)

// A Scratch is a directory in which a database is built, beside its destination. Its owner holds a lock in it, so the
// next one can tell what a killed process has left from what another is still writing.
type Scratch struct {
	Dir    string
	prefix string
	lock   *os.File
}

const scratchLock = "lock"

// NewScratch creates a directory whose name starts with prefix. The caller must call [Scratch.Remove].
func NewScratch(parent, prefix string) (*Scratch, error) {
	dir, err := os.MkdirTemp(parent, prefix)
	if err != nil {
		return nil, err
	}
	s := &Scratch{Dir: dir, prefix: prefix}
	if s.lock, err = filelock.Own(filepath.Join(dir, scratchLock)); err != nil {
		return nil, errors.Join(err, os.Remove(dir))
	}
	return s, nil
}

// Remove deletes the directory.
func (s *Scratch) Remove() {
	_ = s.lock.Close() // it stays marked, in case the process is killed before the directory is gone
	_ = os.RemoveAll(s.Dir)
}

// RemoveAbandoned deletes the directories with the same parent and prefix whose owners have died.
func (s *Scratch) RemoveAbandoned() {
	parent := filepath.Dir(s.Dir)
	entries, _ := os.ReadDir(parent) // what stays only takes room
	for _, e := range entries {
		dir := filepath.Join(parent, e.Name())
		isSibling := e.IsDir() && strings.HasPrefix(e.Name(), s.prefix) && dir != s.Dir
		if isSibling && filelock.IsAbandoned(filepath.Join(dir, scratchLock)) {
			_ = os.RemoveAll(dir)
		}
	}
}

// Temporary returns a private directory for a copy of a database. A copy holds Secrets, so it first removes those of
// killed processes.
func Temporary() (dir string, remove func(), err error) {
	s, err := NewScratch(os.TempDir(), "kuberow-read-")
	if err != nil {
		return "", nil, err
	}
	s.RemoveAbandoned()
	return s.Dir, s.Remove, nil
}
