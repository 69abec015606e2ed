package dbfile

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io/fs"
	"regexp"
	"slices"
	"strings"
)

// A Session is one read-write connection for a user's statements, which changes no file unless they do.
type Session struct {
	Conn *sql.Conn

	pool    *sql.DB
	guards  map[string]*guard // by path, for the database and those that are attached
	release func()
}

// OpenSession opens an existing database.
func OpenSession(ctx context.Context, path string) (*Session, error) {
	uri, release, err := Source(path, Write)
	if err != nil {
		return nil, err
	}
	s := &Session{guards: map[string]*guard{}, release: release}
	if err := s.connect(ctx, uri); err != nil {
		return nil, errors.Join(fmt.Errorf("open %s: %w", path, err), s.Close())
	}
	return s, nil
}

func (s *Session) connect(ctx context.Context, uri string) (err error) {
	if s.pool, err = sql.Open("sqlite", uri); err != nil {
		return err
	}
	if s.Conn, err = s.pool.Conn(ctx); err != nil {
		return err
	}
	return s.updateGuards(ctx)
}

// Check returns an error if a database was replaced. See [Monitor].
func (s *Session) Check() error {
	for _, g := range s.guards {
		if err := g.Check(); err != nil {
			return err
		}
	}
	return nil
}

var (
	changesFiles = regexp.MustCompile(`(?i)^(ATTACH|DETACH)\b`)
	// These pragmas create or remove the WAL, or need to be the only connection.
	changesMode = regexp.MustCompile(`(?is)^PRAGMA\b.*(journal|locking)_mode\s*[=(]`)
)

// Write calls run, which executes a statement that may write.
func (s *Session) Write(statement string, run func() error) error {
	if changesMode.MatchString(statement) {
		s.closeGuards()
	}
	before := map[*guard]fs.FileInfo{}
	for path, g := range s.guards {
		before[g] = stat(walOf(path))
	}
	err := run()
	for g, wal := range before {
		g.wrote = g.wrote || !unmodified(wal, stat(walOf(g.path)))
	}
	if changesMode.MatchString(statement) || changesFiles.MatchString(statement) {
		// An exclusive lock lasts until the next read, even after a return to normal locking.
		_, _ = s.Conn.ExecContext(context.Background(), `PRAGMA user_version`)
		return errors.Join(err, s.updateGuards(context.Background()))
	}
	return err
}

func (s *Session) updateGuards(ctx context.Context) error {
	paths, err := s.sharedFiles(ctx)
	if err != nil {
		return err
	}
	for path, g := range s.guards {
		if !slices.Contains(paths, path) {
			g.close()
			delete(s.guards, path)
		}
	}
	for _, path := range paths {
		if s.guards[path] != nil {
			continue
		}
		g, err := newGuard(path)
		if err != nil {
			return err
		}
		s.guards[path] = g
	}
	return nil
}

// sharedFiles lists the connection's databases, except those that the user has locked for it alone.
func (s *Session) sharedFiles(ctx context.Context) (paths []string, err error) {
	rows, err := s.Conn.QueryContext(ctx, `PRAGMA database_list`)
	if err != nil {
		return nil, err
	}
	defer rows.Close()
	for rows.Next() {
		var schema, path, mode string
		if err := rows.Scan(new(int), &schema, &path); err != nil {
			return nil, err
		}
		pragma := `PRAGMA "` + strings.ReplaceAll(schema, `"`, `""`) + `".locking_mode`
		if err := s.Conn.QueryRowContext(ctx, pragma).Scan(&mode); err != nil {
			return nil, err
		}
		if mode == "normal" && stat(path) != nil { // a temporary database has no file
			paths = append(paths, path)
		}
	}
	return paths, rows.Err()
}

func (s *Session) closeGuards() {
	for _, g := range s.guards {
		g.close()
	}
	clear(s.guards)
}

// Close rolls back any open transaction.
func (s *Session) Close() (err error) {
	if s.Conn != nil {
		_ = s.Conn.Close() // only returns it to the pool
	}
	if s.pool != nil {
		err = s.pool.Close()
	}
	s.closeGuards()
	s.release()
	return err
}
