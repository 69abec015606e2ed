package ripple_test

import (
	"context"
	"testing"
	"time"

	"github.com/jmoiron/sqlx"

	"kuberow/sqlstore"
	"kuberow/sqlstore/storetest"
	"kuberow/tables"
)

// written is a store whose rows a test writes itself, as apply would have: no log, no controllers.
type written struct {
	*sqlstore.Store
	t     testing.TB
	clock int64
}

func newWritten(t testing.TB) *written {
	t.Helper()
	store := storetest.Open(t)
	installViews(t, store)
	return &written{Store: store, t: t, clock: time.Date(2026, 12, 17, 10, 0, 0, 0, time.UTC).UnixNano()}
}

func installViews(t testing.TB, store *sqlstore.Store) {
	t.Helper()
	err := store.WithWriter(t.Context(), func(ctx context.Context, db *sqlx.Conn) error { return tables.Install(ctx, db) })
	if err != nil {
		t.Fatal(err)
	}
}

// a is a write of one object: who asked for it, and what the key holds then; "" deletes it.
type a struct {
	sqlstore.Request
	key, value string
}

// write commits writes, a millisecond apart, and gives the last revision.
func (w *written) write(writes ...a) int64 {
	w.t.Helper()
	tx, err := w.Begin(w.t.Context())
	if err != nil {
		w.t.Fatal(err)
	}
	defer tx.Rollback()
	revision := int64(0)
	for _, one := range writes {
		w.clock += int64(time.Millisecond)
		one.At = w.clock
		op := sqlstore.Op{Type: sqlstore.OpPut, Key: one.key, Value: []byte(one.value)}
		if one.value == "" {
			op.Type = sqlstore.OpDelete
		}
		res := tx.Apply(tx.Applied()+1, &sqlstore.Command{Request: one.Request, Txn: &sqlstore.Txn{Then: []sqlstore.Op{op}}})
		if res.Err != nil {
			w.t.Fatal(res.Err)
		}
		revision = res.Revision
	}
	if err := tx.Commit(); err != nil {
		w.t.Fatal(err)
	}
	return revision
}
