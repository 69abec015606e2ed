package dbfile

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"regexp"
)

// A Session is one read-write connection for a user's statements, which changes no file unless they do.
//
// The last connection to close copies its WAL into the database, even if that WAL has been moved away and the database
// restored. The driver has no option against that. So a second, read-only connection closes last: its lock keeps the
// first from checkpointing, and it cannot checkpoint itself.
type Session struct {
	Conn *sql.Conn

	path        string
	pool, guard *sql.DB
	monitor     *Monitor
	release     func()
	wrote       bool
}

// OpenSession opens an existing database.
func OpenSession(ctx context.Context, path string) (*Session, error) {
	uri, release, err := Source(path, Write)
	if err != nil {
		return nil, err
	}
	s := &Session{path: path, release: release}
	err = s.connect(ctx, uri)
	s.monitor = NewMonitor(path)
	if err != nil {
		return nil, errors.Join(fmt.Errorf("open %s: %w", path, err), s.Close())
	}
	return s, nil
}

func (s *Session) connect(ctx context.Context, uri string) (err error) {
	if s.guard, err = sql.Open("sqlite", uri+"&mode=ro"); err != nil {
		return err
	}
	_ = readHeader(s.guard) // the user's first statement reports an unreadable file
	if s.pool, err = sql.Open("sqlite", uri); err != nil {
		return err
	}
	s.Conn, err = s.pool.Conn(ctx)
	return err
}

// Check returns an error if the database was replaced. See [Monitor].
func (s *Session) Check() error { return s.monitor.Check() }

// needsSoleConnection matches the pragmas that leave WAL mode, or lock all other connections out.
var needsSoleConnection = regexp.MustCompile(
	`(?is)^PRAGMA\b.*(journal|locking)_mode\W+(delete|truncate|persist|memory|off|exclusive)`)

var setsJournalMode = regexp.MustCompile(`(?is)^PRAGMA\b.*journal_mode\s*[=(]`)

// Write calls run, which executes a statement that may write.
func (s *Session) Write(statement string, run func() error) error {
	if needsSoleConnection.MatchString(statement) {
		s.guard.SetMaxIdleConns(0) // closes its connection
		s.guard.SetMaxIdleConns(1)
	}
	before := stat(walOf(s.path))
	err := run()
	s.wrote = s.wrote || !unmodified(before, stat(walOf(s.path)))
	if setsJournalMode.MatchString(statement) {
		s.guardAgain()
	}
	return err
}

// guardAgain follows a change of the journal mode, which creates or removes the -wal and -shm files.
func (s *Session) guardAgain() {
	var mode string
	err := s.Conn.QueryRowContext(context.Background(), `PRAGMA main.locking_mode`).Scan(&mode)
	if err == nil && mode == "normal" {
		_ = readHeader(s.guard) // as in connect
	}
	s.monitor = NewMonitor(s.path)
}

// Close rolls back any open transaction. It checkpoints only if the session wrote, and its files are still in place.
func (s *Session) Close() error {
	defer s.release()
	var err error
	if s.Conn != nil {
		_ = s.Conn.Close() // only returns it to the pool
	}
	order := []*sql.DB{s.pool, s.guard}
	if s.wrote && s.Check() == nil {
		order = []*sql.DB{s.guard, s.pool}
	}
	for _, db := range order {
		if db != nil {
			err = errors.Join(err, db.Close())
		}
	}
	return err
}
