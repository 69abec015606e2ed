package sqlstore

import (
	"context"

	sqlite3 "modernc.org/sqlite/lib"
)

// BlockedWrites returns a counter that differs between two calls if another program's transaction has blocked writes
// at some time between them. It never waits.
func (s *Store) BlockedWrites() int64 {
	if s.heldUp.Load() && s.stillLocked() {
		return s.blocked.Add(1)
	}
	return s.blocked.Load()
}

// stillLocked tests the lock itself, because there may be no further write that would notice its release.
func (s *Store) stillLocked() bool {
	if !s.write.TryLock() { // a write is waiting for it
		return true
	}
	defer s.write.Unlock()
	if s.closed {
		return false
	}
	_, err := s.writer.c.ExecContext(context.Background(), `PRAGMA busy_timeout = 0; BEGIN IMMEDIATE; ROLLBACK`)
	if err := s.waitFor(s.busyTimeout); err != nil {
		s.log.Warn("cannot restore the busy timeout", "error", err)
	}
	locked := resultClass(err) == sqlite3.SQLITE_BUSY
	s.heldUp.Store(locked)
	return locked
}
