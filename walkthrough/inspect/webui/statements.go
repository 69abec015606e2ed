package webui

import (
	"context"
	"database/sql"

	"github.com/jmoiron/sqlx"
)

// statements is a sqlx.QueryerContext that compiles each query once. Compiling one that uses a view takes far longer
// than running it. It is not safe for concurrent use.
type statements struct {
	db      *sqlx.DB
	byQuery map[string]*sqlx.Stmt
}

func (s *statements) prepare(ctx context.Context, query string) (err error) {
	if s.byQuery[query] == nil {
		s.byQuery[query], err = s.db.PreparexContext(ctx, query) //nolint:sqlclosecheck // see close
	}
	return err
}

func (s *statements) close() {
	for _, statement := range s.byQuery {
		if statement != nil {
			_ = statement.Close() // it only read
		}
	}
}

func (s *statements) QueryContext(ctx context.Context, query string, args ...any) (*sql.Rows, error) {
	if err := s.prepare(ctx, query); err != nil {
		return nil, err
	}
	return s.byQuery[query].QueryContext(ctx, args...)
}

func (s *statements) QueryxContext(ctx context.Context, query string, args ...any) (*sqlx.Rows, error) {
	if err := s.prepare(ctx, query); err != nil {
		return nil, err
	}
	return s.byQuery[query].QueryxContext(ctx, args...)
}

func (s *statements) QueryRowxContext(ctx context.Context, query string, args ...any) *sqlx.Row {
	if err := s.prepare(ctx, query); err != nil {
		return s.db.QueryRowxContext(ctx, query, args...) // only sqlx can put an error into a Row
	}
	return s.byQuery[query].QueryRowxContext(ctx, args...)
}
