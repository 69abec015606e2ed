package datadir

import (
	"time"

	"kuberow/sqlstore"
)

// A watchdog notices that the server has exited while a command waits for its work.
// The work has no deadline, because it can take long in a large cluster.
type watchdog struct {
	dir      string
	progress int64
	since    time.Time // of the last progress, or the last check of the lock
}

// check returns an error if progress has stalled and no server holds the lock.
// It rarely tests the lock, because doing so excludes a starting server for a moment.
func (w *watchdog) check(progress int64) error {
	if w.since.IsZero() || progress != w.progress {
		w.progress = progress
		w.since = time.Now()
	}
	if time.Since(w.since) <= unheard {
		return nil
	}
	w.since = time.Now()
	running, err := IsRunning(w.dir)
	if err != nil || running {
		return err
	}
	return NotRunning(FirstDir(w.dir))
}

// IsRunning reports whether a server holds the lock of a data directory, or of its first member.
func IsRunning(dir string) (bool, error) {
	err := sqlstore.CheckUnlocked(databasePath(dir))
	if sqlstore.CodeOf(err) == sqlstore.CodeLocked {
		return true, nil
	}
	return false, err
}
