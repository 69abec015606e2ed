package sqlstore

import (
	"context"

	"github.com/jmoiron/sqlx"
)

// Views belong to the member, not to the log: they are made outside of apply,
// by package tables, on the writer's connection and between two transactions.

// WithWriter lends the writer's connection to f, which may change what belongs
// to the member alone: views and clock_pin. No Tx is under way meanwhile.
func (s *Store) WithWriter(ctx context.Context, f func(ctx context.Context, db *sqlx.Conn) error) error {
	s.write.Lock()
	defer s.write.Unlock()
	if s.closed {
		return newError(CodeClosed, "change views: the store is closed")
	}
	before, err := s.schemaCookie()
	if err != nil {
		return err
	}
	defer func() {
		if after, err := s.schemaCookie(); err != nil || after != before {
			s.closeIdleTableReaders()
		}
	}()
	return f(ctx, s.writer.c)
}

// schemaCookie returns the number that SQLite increments with each change of the schema.
func (s *Store) schemaCookie() (cookie int64, err error) {
	if err := s.writer.get(`PRAGMA schema_version`, nil, &cookie); err != nil {
		return 0, wrap("read the schema's version", err)
	}
	return cookie, nil
}
