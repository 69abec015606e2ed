package sqlstore_test

import (
	"context"
	"path/filepath"
	"testing"

	"github.com/jmoiron/sqlx"

	"kuberow/sqlstore"
)

func (d *db) changeSchema(statement string) {
	d.t.Helper()
	err := d.WithWriter(d.t.Context(), func(ctx context.Context, writer *sqlx.Conn) error {
		_, err := writer.ExecContext(ctx, statement)
		return err
	})
	if err != nil {
		d.t.Fatal(err)
	}
}

func TestOnlyReaderLoadsNewViews(t *testing.T) {
	d := open(t)
	var n int
	if err := d.TableReader().Get(&n, `SELECT count(*) FROM store`); err != nil {
		t.Fatal(err)
	}
	d.changeSchema(`CREATE VIEW my_view AS SELECT json_extract('[7]', '$[0]')`)
	if err := d.Reader().Get(&n, `SELECT * FROM my_view`); err != nil || n != 7 {
		t.Errorf("Reader: got %d, %v; want 7", n, err)
	}
	if err := d.TableReader().Get(&n, `SELECT * FROM my_view`); err == nil {
		t.Error("TableReader has loaded the view")
	}
}

func TestReadsWorkWithAUsersColumnsAndIndexes(t *testing.T) {
	for name, change := range map[string]string{
		"generated column": `ALTER TABLE kv ADD COLUMN my_kind TEXT AS (json_extract(value, '$.kind'))`,
		"constraint":       `ALTER TABLE live ADD COLUMN my_note TEXT CHECK (my_note LIKE 'a%')`,
		"index":            `CREATE INDEX my_kinds ON kv (json_extract(value, '$.kind'))`,
	} {
		t.Run(name, func(t *testing.T) {
			// storetest would report the changed table.
			store, err := sqlstore.Open(t.Context(), sqlstore.Options{Path: filepath.Join(t.TempDir(), "cluster.db")})
			if err != nil {
				t.Fatal(err)
			}
			defer func() { _ = store.Close() }()
			d := &db{Store: store, t: t}
			d.changeSchema(change)
			d.do(txn(put("/a", "{}")))
			if got := d.all("/", 0); len(got) != 1 {
				t.Errorf("Range: got %v, want one row", got)
			}
			var key string
			err = d.TableReader().Get(&key, `SELECT kv.key FROM live JOIN kv USING (id)`)
			if err != nil || key != "/a" {
				t.Errorf("TableReader: got %q, %v; want /a", key, err)
			}
		})
	}
}
