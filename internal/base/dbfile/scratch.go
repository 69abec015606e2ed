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

const (
	scratchLock = "lock"
	// scratchMark is written once the lock is held. It also shows that kuberow made the directory.
	scratchMark = "kuberow removes this directory unless this file is locked\n"
)

// NewScratch creates a directory whose name starts with prefix. The caller must call [Scratch.Remove].
func NewScratch(parent, prefix string) (*Scratch, error) {
	dir, err := os.MkdirTemp(parent, prefix)
	if err != nil {
		return nil, err
	}
	s := &Scratch{Dir: dir, prefix: prefix}
	if s.lock, err = os.Create(filepath.Join(dir, scratchLock)); err != nil {
		return nil, errors.Join(err, os.Remove(dir))
	}
	if locked, _ := filelock.Try(s.lock); locked { // without locks or room, the directory only outlasts a kill
		_, _ = s.lock.WriteString(scratchMark)
	}
	return s, nil
}

// Remove deletes the directory.
func (s *Scratch) Remove() {
	_ = s.lock.Close() // nothing is buffered
	_ = os.RemoveAll(s.Dir)
}

// RemoveAbandoned deletes the directories with the same parent and prefix whose owners have died.
func (s *Scratch) RemoveAbandoned() {
	parent := filepath.Dir(s.Dir)
	entries, _ := os.ReadDir(parent) // what stays only takes room
	for _, e := range entries {
		dir := filepath.Join(parent, e.Name())
		if e.IsDir() && strings.HasPrefix(e.Name(), s.prefix) && dir != s.Dir && isAbandoned(dir) {
			_ = os.RemoveAll(dir)
		}
	}
}

func isAbandoned(dir string) bool {
	lock, err := os.OpenFile(filepath.Join(dir, scratchLock), os.O_RDWR, 0)
	if err != nil {
		return false
	}
	defer func() { _ = lock.Close() }()
	mark := make([]byte, len(scratchMark)+1)
	n, _ := lock.Read(mark)
	if string(mark[:n]) != scratchMark {
		return false
	}
	locked, _ := filelock.Try(lock)
	return locked
}
