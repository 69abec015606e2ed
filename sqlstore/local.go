package sqlstore

import (
	"context"
	"database/sql"

	"github.com/jmoiron/sqlx"
)

// What belongs to this member and does not go through Raft: its views, the
// pinned clock, and the door for other processes, the table proposal. Nothing
// here may touch a replicated table.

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

// Proposal is a pending row of the table proposal.
type Proposal struct {
	ID    int64          `db:"id"`
	Key   string         `db:"key"`
	Value sql.NullString `db:"value"`
	Patch sql.NullString `db:"patch"` // neither is Valid: delete the key

	// Command and Run are those of the table proposal_statement, and empty if that has no row for the proposal.
	Command string `db:"command"`
	Run     string `db:"run"`
}

// How a proposal ends.
const (
	ProposalDone    = "done"
	ProposalRefused = "refused"
)

// Proposals reads the wishes of other processes that nobody has dealt with, in their order.
func (s *Store) Proposals(ctx context.Context, limit int) (ps []Proposal, err error) {
	err = s.query(ctx, "read proposals", func(c *conn) error {
		const query = `SELECT p.id, p.key, p.value, p.patch, coalesce(s.command, ''), coalesce(s.run, '')
			FROM proposal AS p LEFT JOIN proposal_statement AS s USING (id)
			WHERE p.status = 'pending' ORDER BY p.id LIMIT ?`
		return c.each(query, []any{limit}, func(rows *sql.Rows) error {
			var p Proposal
			err := rows.Scan(&p.ID, &p.Key, &p.Value, &p.Patch, &p.Command, &p.Run)
			ps = append(ps, p)
			return err
		})
	})
	return ps, err
}

// FinishProposal writes the outcome of a proposal for the process that made it.
// It also replaces the proposal's key, unless key is empty, and erases a Secret's values.
func (s *Store) FinishProposal(ctx context.Context, id int64, key, status, reason string) error {
	return s.Write(ctx, func(db Execer) error {
		const update = `UPDATE proposal SET key = coalesce(nullif(?, ''), key), status = ?, error = nullif(?, '') WHERE id = ?`
		_, err := db.ExecContext(ctx, update, key, status, reason, id)
		if err == nil {
			_, err = db.ExecContext(ctx, eraseSecrets+` AND id = ?`, id)
		}
		if err == nil { // also those of earlier proposals that were withdrawn
			_, err = db.ExecContext(ctx, `DELETE FROM proposal_statement WHERE id <= ?`, id)
		}
		return err
	})
}
