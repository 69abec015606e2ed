// Package prepared keeps the compiled statements of a reader that repeats its queries.
package prepared

import (
	"context"
	"database/sql"

	"github.com/jmoiron/sqlx"
)

// Statements is a sqlx.QueryerContext that compiles each query once. Compiling one that uses a view takes far longer
// than running it. It is not safe for concurrent use.
type Statements struct {
	db      *sqlx.DB
	byQuery map[string]*sqlx.Stmt
}

// On returns Statements that run on db.
func On(db *sqlx.DB) *Statements { return &Statements{db: db, byQuery: map[string]*sqlx.Stmt{}} }

func (s *Statements) prepare(ctx context.Context, query string) (err error) {
	if s.byQuery[query] == nil {
		s.byQuery[query], err = s.db.PreparexContext(ctx, query) //nolint:sqlclosecheck // see Close
	}
	return err
}

// Close releases the statements, but not the database.
func (s *Statements) Close() {
	for _, statement := range s.byQuery {
		if statement != nil {
			_ = statement.Close() // it only read
		}
	}
}

func (s *Statements) QueryContext(ctx context.Context, query string, args ...any) (*sql.Rows, error) {
	if err := s.prepare(ctx, query); err != nil {
		return nil, err
	}
	return s.byQuery[query].QueryContext(ctx, args...)
}

func (s *Statements) QueryxContext(ctx context.Context, query string, args ...any) (*sqlx.Rows, error) {
	if err := s.prepare(ctx, query); err != nil {
		return nil, err
	}
	return s.byQuery[query].QueryxContext(ctx, args...)
}

func (s *Statements) QueryRowxContext(ctx context.Context, query string, args ...any) *sqlx.Row {
	if err := s.prepare(ctx, query); err != nil {
		return s.db.QueryRowxContext(ctx, query, args...) // only sqlx can put an error into a Row
	}
	return s.byQuery[query].QueryRowxContext(ctx, args...)
}
