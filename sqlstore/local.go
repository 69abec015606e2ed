package sqlstore

import (
	"context"
	"database/sql"

	"github.com/jmoiron/sqlx"
)

// What belongs to this member and does not go through Raft: its views and the
// pinned clock. Nothing here may touch a replicated table.

// Execer is a transaction on the writer's connection.
type Execer interface {
	sqlx.QueryerContext
	sqlx.ExecerContext
}

// Write runs do in one transaction on the writer's connection, which commits when do returns nil.
func (s *Store) Write(ctx context.Context, do func(db Execer) error) error {
	tx, err := s.Begin(ctx)
	if err != nil {
		return err
	}
	defer tx.Rollback()
	if err := do(struct { // hides the connection's own BeginTxx: a transaction is open
		sqlx.QueryerContext
		sqlx.ExecerContext
	}{s.writer.c, s.writer.c}); err != nil {
		return wrap("write local rows", err)
	}
	return tx.Commit()
}

// Each is Tx.Each between two transactions: for raftlog, which reads its log as the writer does. It never waits for a reader.
func (s *Store) Each(query string, args []any, row func(*sql.Rows) error) error {
	s.write.Lock()
	defer s.write.Unlock()
	if s.closed {
		return newError(CodeClosed, "read rows: the store is closed")
	}
	return wrap("read rows", s.writer.each(query, args, row))
}

// OwnReader is a reading connection that nobody else uses: it waits neither for the writer nor for a turn. It serves one goroutine.
type OwnReader struct {
	c  *conn
	db *sqlx.DB // closed with it; nil for the store's
}

// OwnReader opens one. It must be closed before the store is.
func (s *Store) OwnReader() (*OwnReader, error) {
	c, err := newConn(s.rdb)
	if err != nil {
		return nil, wrap("open a connection", err)
	}
	return &OwnReader{c: c}, nil
}

// Each is Tx.Each for what is committed.
func (r *OwnReader) Each(query string, args []any, row func(*sql.Rows) error) error {
	return wrap("read rows", r.c.each(query, args, row))
}

// Close gives the connection up.
func (r *OwnReader) Close() {
	_ = r.c.close()
	if r.db != nil {
		_ = r.db.Close()
	}
}

// DataVersion changes whenever another connection, which for this purpose
// means another process, has committed to the file. Comparing two answers is cheap
// enough to do several times a second; it is how a new proposal is noticed.
func (s *Store) DataVersion(context.Context) (version int64, err error) {
	s.write.Lock()
	defer s.write.Unlock()
	if s.closed {
		return 0, newError(CodeClosed, "read data version: the store is closed")
	}
	return version, wrap("read data version", s.writer.get(`PRAGMA data_version`, nil, &version))
}
