package dbfile

import (
	"fmt"
	"io/fs"
	"os"
	"strings"
	"sync"
)

// A Monitor notices when an open database is replaced behind SQLite's back, as a restore with mv and cp does.
// SQLite itself keeps using the files that it opened, and the pages that it cached.
//
// All connections of a process share one WAL index. After a replacement, close all of them before opening another.
type Monitor struct {
	path string

	mu           sync.Mutex
	db, wal, shm fs.FileInfo // at the latest check that passed; nil if absent
}

// NewMonitor records the files of a database. A connection must have read it, and must stay open. Otherwise the -wal
// and -shm files come and go with other programs' connections.
func NewMonitor(path string) *Monitor {
	m := &Monitor{path: path}
	m.wal = stat(walOf(path))
	m.shm = stat(shmOf(path))
	m.db = stat(path)
	return m
}

// Check returns an error if a file was moved, deleted or replaced, or the database was overwritten.
func (m *Monitor) Check() error {
	m.mu.Lock()
	defer m.mu.Unlock()
	// The WAL is examined on both sides of the database, so that no checkpoint can fall in a gap.
	walBefore := stat(walOf(m.path))
	db, err := os.Stat(m.path)
	if err != nil {
		return err
	}
	wal := stat(walOf(m.path))
	walStayedEmpty := wal != nil && wal.Size() == 0 && unmodified(m.wal, wal)
	switch {
	case !sameFile(m.db, db):
		return fmt.Errorf("%s was replaced", m.path)
	case !sameFile(m.wal, wal), !sameFile(m.shm, stat(shmOf(m.path))):
		return fmt.Errorf("the -wal or -shm file of %s was moved or replaced", m.path)
	case walStayedEmpty && !unmodified(m.db, db): // SQLite writes the database only from the WAL
		return fmt.Errorf("%s was overwritten", m.path)
	}
	m.db = db
	m.wal = walBefore
	return nil
}

func shmOf(path string) string { return strings.TrimSuffix(walOf(path), "-wal") + "-shm" }

// stat returns nil for a file that cannot be examined.
func stat(path string) fs.FileInfo {
	info, _ := os.Stat(path)
	return info
}

func sameFile(was, is fs.FileInfo) bool { return was == nil && is == nil || os.SameFile(was, is) }

func unmodified(was, is fs.FileInfo) bool {
	if was == nil || is == nil {
		return was == is
	}
	return was.Size() == is.Size() && was.ModTime().Equal(is.ModTime())
}
