package sqlstore

import (
	"cmp"
	"context"
	"errors"
	"os"
	"time"

	sqlite3 "modernc.org/sqlite/lib"
)

// The WAL. Commits go to cluster.db-wal, and a checkpoint copies them into cluster.db. SQLite would make one by itself
// after the commit that fills the WAL, but it tells nobody when that fails, and under readers that overlap it never begins
// the WAL anew, however short they are: one loop of lists made it grow by 35 MB a second. So the store makes its own:
//
//	Open       copies what a crash has left, and begins a new WAL
//	Begin      when it finds the WAL full: copies all of it, and the next commit writes it from the beginning again
//	TendWAL    a moment after the last write: copies the rest and truncates the WAL
//
// All hold the write lock. So whoever begins to read meanwhile needs no more than cluster.db, and only those who read
// already are waited for. (A checkpoint beside the writer was tried and was slower for all: the two wait for each
// other's fsync.) A reader that never ends pins the WAL: writes go on, it grows, and WatchWAL names the process.
//
// An fsync that fails is the end: see Store.fail. The kernel may have given up pages, but it shows them to whoever reads
// and calls them clean, so the next fsync succeeds. To go on would begin the WAL anew, which has the only copy of what
// cluster.db lacks. The next server sees such pages, too, also in the WAL, where a power cut takes all that stands behind
// a gap. That is why Open writes every page again before anything is added.

// readerPatience is how long a checkpoint of a WAL that is just full, and with it every write, waits for readers that
// began before it. For a larger WAL it is more, up to a second; for another program's readers it does not wait.
const readerPatience = 50 * time.Millisecond

// readerEnds is how often it looks whether they have ended.
const readerEnds = time.Millisecond / 2

// walState is what the store remembers of the WAL between two looks.
type walState struct {
	begun   int64 // transactions
	limit   int64 // Options.WALPages
	full    int64 // pages at which Begin makes the next checkpoint: limit, or more after one that could not copy all
	pages   int64 // when TendWAL looked last
	copied  int64 // when WatchWAL looked last
	blocked int   // consecutive attempts of truncateWAL that a reader prevented
}

// checkpoint runs PRAGMA wal_checkpoint. It says how many pages the WAL has, how many of them are in cluster.db, and
// whether somebody was in the way. The write lock is held.
//
//	NOOP      only looks
//	PASSIVE   copies what no reader is in the way of, and waits for nobody
//	RESTART   copies all and has the next commit begin the WAL anew; waits for readers as long as busy_timeout allows
//	TRUNCATE  as RESTART, and makes the WAL an empty file
func (s *Store) checkpoint(mode string) (pages, copied int64, busy bool, err error) {
	err = s.writer.get(`PRAGMA main.wal_checkpoint(`+mode+`)`, nil, &busy, &pages, &copied)
	if mode != "NOOP" {
		s.noteCheckpoint()
	}
	if fsyncFailed(err) {
		return 0, 0, false, s.fail(afterFsync, err)
	}
	return pages, copied, busy, wrap("copy the WAL into cluster.db", err)
}

// emptyWAL makes room in a WAL that is full. Writes go on when it cannot, unless the store has failed.
func (s *Store) emptyWAL() error {
	if s.wal.begun++; s.wal.begun%8 != 0 { // to look takes a twentieth of a small commit's time
		return nil
	}
	pages, _, _, err := s.checkpoint("NOOP")
	if err != nil {
		return err
	}
	if pages < s.wal.full {
		s.reserveWAL(pages)
		return nil
	}
	patience := min(readerPatience*time.Duration(pages/s.wal.limit), time.Second)
	if lockHolder(s.path, walReadLocks) != "" {
		patience = 0
	}
	// SQLite would look again for readers after up to 25 ms. The first try copies what none of them is in the way of.
	if err := s.waitFor(0); err != nil {
		return err
	}
	_, _, busy, err := s.checkpoint("RESTART")
	for end := time.Now().Add(patience); busy && err == nil && time.Now().Before(end); {
		time.Sleep(readerEnds)
		_, _, busy, err = s.checkpoint("RESTART")
	}
	switch {
	case s.failure != nil:
		return s.failure
	case err != nil: // a full disk, for one: commits may still find room in the WAL
		s.log.Warn("checkpoint failed; the WAL keeps growing", "error", err, "wal_bytes", s.WALSize())
	}
	s.wal.full = s.wal.limit
	if busy || err != nil {
		s.wal.full = pages + pages/2
	}
	return s.waitFor(s.busyTimeout)
}

// waitFor sets how long the writer waits for locks.
func (s *Store) waitFor(d time.Duration) error {
	var ms int64
	return wrap("set busy_timeout", s.writer.get(`PRAGMA busy_timeout = `+itoa(d.Milliseconds()), nil, &ms))
}

// SyncCommits says whether a COMMIT waits for the disk, as it does from the start. One that does brings all before it there, too: who
// writes much before anybody is answered need wait only for the last.
func (s *Store) SyncCommits(sync bool) error {
	s.write.Lock()
	defer s.write.Unlock()
	if s.closed || s.noSync {
		return nil
	}
	level := "NORMAL" // the WAL is still synced before it is copied
	if sync {
		level = "FULL"
	}
	_, err := s.writer.c.ExecContext(context.Background(), `PRAGMA synchronous = `+level)
	return wrap("set synchronous", err)
}

// TendWAL copies the WAL into cluster.db when nothing was written since it was called last.
func (s *Store) TendWAL() error {
	s.write.Lock()
	defer s.write.Unlock()
	if s.closed || s.failure != nil {
		return nil
	}
	if err := s.checkIntact(); err != nil {
		return err
	}
	pages, _, _, err := s.checkpoint("NOOP")
	idle := pages > 0 && pages == s.wal.pages
	s.wal.pages = pages
	if err != nil || !idle {
		return err
	}
	return s.truncateWAL()
}

// blockedWarning is the number of blocked attempts after which truncateWAL warns: about ten seconds of housekeeping.
const blockedWarning = 20

// truncateWAL copies the WAL into cluster.db and empties it, without waiting. An empty WAL cannot be applied to the
// wrong file later. The write lock is held.
//
// It does not try while another program is known to be reading. The checkpoint would copy only some pages, which
// is harmless to SQLite but leaves cluster.db inconsistent for someone who copies that file alone.
func (s *Store) truncateWAL() error {
	reader, mode := lockHolder(s.path, walReadLocks), "PASSIVE"
	if reader != "" {
		mode = "NOOP"
	}
	pages, copied, busy, err := s.checkpoint(mode) // unlike TRUNCATE, PASSIVE lets others write during the fsync
	if err != nil {
		return err
	}
	if busy || copied < pages {
		if s.wal.blocked++; s.wal.blocked == blockedWarning && s.longReads.Load() == 0 {
			s.log.Warn("a long read transaction keeps recent writes in the WAL, so a plain copy of cluster.db "+
				"is incomplete; use kuberow snapshot save", "program", cmp.Or(reader, "unknown"))
		}
		return nil
	}
	s.wal.blocked = 0
	if err := s.waitFor(0); err != nil {
		return err
	}
	if _, _, busy, err = s.checkpoint("TRUNCATE"); err == nil && !busy {
		s.wal.pages, s.wal.full = 0, s.wal.limit
	}
	return errors.Join(err, s.waitFor(s.busyTimeout))
}

// WatchWAL warns of a process that pins a large WAL: one whose snapshot was in the way at the last look, seconds ago, and still is.
// The store's own reads end soon, except copies and checks of the whole file.
func (s *Store) WatchWAL() error {
	s.write.Lock()
	defer s.write.Unlock()
	size := s.WALSize()
	if s.closed || s.failure != nil || size <= s.walWarning || s.longReads.Load() > 0 {
		s.wal.copied = -1
		return nil
	}
	pages, copied, _, err := s.checkpoint("PASSIVE")
	reader := lockHolder(s.path, walReadLocks)
	ownReads := s.views.Stats().InUse + s.tables.Stats().InUse
	mayBeOwn := reader == "" && ownReads > 0 // the controllers' first lists take long in a large cluster
	if err == nil && copied < pages && copied == s.wal.copied && !mayBeOwn {
		s.log.Warn("another program's long transaction keeps the WAL from shrinking; finish it or close the program",
			"program", cmp.Or(reader, "unknown"), "wal_bytes", size, "path", s.path+"-wal")
	}
	s.wal.copied = copied
	return err
}

// WALSize is the size of the WAL in bytes.
func (s *Store) WALSize() int64 {
	info, err := os.Stat(s.path + "-wal") // Stat opens no descriptor
	if err != nil {
		return 0
	}
	return info.Size()
}

// afterFsync is what to do about it.
const afterFsync = "fsync failed, so the server is stopping: " +
	"check the disk and restart; acknowledged writes are safe"

// fsyncFailed tells a failed fsync from all other failures.
func fsyncFailed(err error) bool {
	code := resultCode(err)
	return code == sqlite3.SQLITE_IOERR_FSYNC || code == sqlite3.SQLITE_IOERR_DIR_FSYNC
}
