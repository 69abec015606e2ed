package sqlstore

import (
	"context"
	"errors"
	"os"

	"github.com/jmoiron/sqlx"
	sqlite3 "modernc.org/sqlite/lib"

	"kuberow/internal/base/dbfile"
)

// The usual cause of damage is a copy put in place of cluster.db: either over the file of a running server, or
// next to a WAL that a killed server left. SQLite cannot tell that a WAL belongs to another file.

// checkBeforeRecovery verifies a database that was not closed cleanly. It uses a read-only connection, because any
// other would checkpoint the WAL into the file when it closes, even if Open fails.
func (s *Store) checkBeforeRecovery(ctx context.Context) error {
	if info, err := os.Stat(s.path); err != nil || info.Size() == 0 || !dbfile.HasWAL(s.path) {
		return nil
	}
	db, err := s.connect(dsn(s.path, s.busyTimeout, "ro"))
	if err != nil {
		return err
	}
	defer db.Close()
	if _, err := FileVersion(ctx, db, s.path); err != nil {
		return err
	}
	return wrap("open database "+s.path, quickCheck(ctx, db))
}

func quickCheck(ctx context.Context, db sqlx.QueryerContext) error {
	var result string
	err := sqlx.GetContext(ctx, db, &result, `PRAGMA main.quick_check(1)`)
	if resultClass(err) == sqlite3.SQLITE_ERROR {
		return nil // not damage: a user's object needs a collation or function that only their own tool has
	}
	if err != nil || result == "ok" {
		return err
	}
	return &Error{CodeCorrupt, Damaged, errors.New(result)}
}

// checkIntact stops the store if one of its connections has found corruption, or if the file was overwritten.
// The write lock is held.
func (s *Store) checkIntact() error {
	if s.failure != nil {
		return s.failure
	}
	if err := s.corruption.Load(); err != nil {
		return s.fail(Damaged, *err)
	}
	was := s.place[s.path]
	is, err := os.Stat(s.path)
	if err != nil || !os.SameFile(was, is) || unmodified(was, is) {
		return nil //nolint:nilerr // CheckPlace deals with a file that is gone
	}
	// Another process wrote to the file. That is harmless if it was a checkpoint, so reread it without the cache.
	var revision int64
	if err = s.writer.exec(`PRAGMA shrink_memory`); err == nil {
		err = s.writer.get(`SELECT current_revision FROM store`, nil, &revision)
	}
	if err == nil && is.Size() < was.Size() {
		err = quickCheck(context.Background(), s.writer.c)
	}
	if busy := wrap("read database", err); CodeOf(busy) == CodeBusy {
		return busy
	}
	if err != nil || revision != s.state.revision {
		return s.fail(s.path+" was overwritten while the server was running; "+
			"move it and its -wal and -shm files away, copy it again and restart", err)
	}
	s.place[s.path] = is
	return nil
}

func unmodified(was, is os.FileInfo) bool {
	return was.Size() == is.Size() && was.ModTime().Equal(is.ModTime())
}

// noteCheckpoint records the store's own write to the file, so that checkIntact ignores it.
func (s *Store) noteCheckpoint() {
	if is, err := os.Stat(s.path); err == nil && os.SameFile(s.place[s.path], is) {
		s.place[s.path] = is
	}
}
