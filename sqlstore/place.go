package sqlstore

import (
	"fmt"
	"maps"
	"os"
	"slices"
)

// Is cluster.db where it was? SQLite keeps a file open that somebody deletes or replaces. The server would go on, and what it
// acknowledges would be gone with the process. To look at the names costs microseconds and opens nothing: closing another
// descriptor of the file would drop SQLite's locks.

// place is what the names of the store's files meant when it was opened: the database, its WAL, the WAL's index and the server's lock.
type place map[string]os.FileInfo

func lookAt(path string) (place, error) {
	p := place{}
	if keepsOpenFiles {
		return p, nil
	}
	for _, name := range []string{path, path + "-wal", path + "-shm", lockFile(path)} {
		info, err := os.Stat(name)
		if err != nil {
			return nil, fmt.Errorf("stat %s: %w", name, err)
		}
		p[name] = info
	}
	return p, nil
}

// CheckPlace ends the store when one of its files was deleted, moved or replaced.
func (s *Store) CheckPlace() error {
	s.write.Lock()
	defer s.write.Unlock()
	if s.closed || s.failure != nil {
		return nil
	}
	return s.checkFiles()
}

// checkFiles is CheckPlace with the write lock held.
func (s *Store) checkFiles() error {
	if err := s.checkIntact(); err != nil {
		return err
	}
	for _, name := range slices.Sorted(maps.Keys(s.place)) {
		if s.place.lost(name) {
			return s.fail(name+" was deleted, moved or replaced while the server was running; "+s.rescueCommits(), nil)
		}
	}
	return nil
}

// lost reports whether name no longer refers to the file that the store opened.
func (p place) lost(name string) bool {
	is, err := os.Stat(name)
	return err != nil || !os.SameFile(p[name], is)
}
