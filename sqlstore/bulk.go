package sqlstore

import (
	"context"
	"errors"

	"github.com/jmoiron/sqlx"
)

// bulkCache is the page cache for work that reads or writes whole indexes in random order.
const bulkCache = `cache_size = -32000`

// Load runs a function that fills a new store, which no other process may open meanwhile. The function must only
// create keys: the triggers and foreign keys are off, because they make each statement keep a journal.
// The largest index is built at the end, which is faster than keeping it in order.
func (s *Store) Load(ctx context.Context, fill func() error) error {
	script := `PRAGMA foreign_keys = OFF; PRAGMA ` + bulkCache + `; DROP INDEX field_key;`
	for _, o := range ownObjects() {
		if isTrigger(o) {
			script += `DROP TRIGGER ` + o.Name + `;`
		}
	}
	err := s.WithWriter(ctx, func(ctx context.Context, db *sqlx.Conn) error {
		_, err := db.ExecContext(ctx, script)
		return err
	})
	if err == nil {
		err = fill()
	}
	if err != nil {
		return err
	}
	return s.WithWriter(ctx, func(ctx context.Context, db *sqlx.Conn) error {
		_, err := db.ExecContext(ctx, definitions(func(o schemaObject) bool {
			return o.Name == "field_key" || isTrigger(o)
		}))
		return errors.Join(err, s.setPragmas(ctx))
	})
}
