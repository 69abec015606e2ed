package settings

import (
	"context"
	"errors"
	"testing"

	"github.com/jmoiron/sqlx"

	"kuberow/internal/base/dbfile"
	"kuberow/sqlstore/storetest"
	"kuberow/tables"
)

func TestLoadTablesOnly(t *testing.T) {
	ctx := t.Context()
	store := storetest.Open(t)
	err := store.WithWriter(ctx, func(ctx context.Context, db *sqlx.Conn) error { return tables.Install(ctx, db) })
	if err != nil {
		t.Fatal(err)
	}
	db := sqlx.MustOpen("sqlite", dbfile.URI(store.Path(), "mode=ro"))
	defer func() { _ = db.Close() }()
	conn, err := db.Conn(ctx)
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(dbfile.LoadTablesOnly(ctx, conn), conn.Close()); err != nil {
		t.Fatal(err)
	}
	var names []string
	err = db.SelectContext(ctx, &names, `SELECT name FROM sqlite_schema WHERE type = 'table' AND name <> 'fault_rule'`)
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range names {
		if _, err := db.ExecContext(ctx, "SELECT coalesce(NULL, count(*)) FROM "+name); err != nil {
			t.Errorf("the table %s was not loaded: %v", name, err)
		}
	}
	var lost []string
	err = db.SelectContext(ctx, &lost, `SELECT name FROM sqlite_schema s WHERE type = 'index'
		AND tbl_name <> 'fault_rule' AND NOT EXISTS (SELECT * FROM pragma_index_xinfo(s.name))`)
	if err != nil || len(lost) > 0 {
		t.Errorf("the indexes %v were not loaded: %v", lost, err)
	}
	if _, err := db.ExecContext(ctx, "SELECT * FROM all_objects"); err == nil {
		t.Error("the views were loaded")
	}
}
