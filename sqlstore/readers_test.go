package sqlstore

import (
	"path/filepath"
	"strings"
	"testing"
)

// A table or index that the pool's connections skip would make the store's queries fail or scan.
func TestPoolConnectionsLoadTheTablesAndIndexes(t *testing.T) {
	s, err := Open(t.Context(), Options{Path: filepath.Join(t.TempDir(), "cluster.db")})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = s.Close() }()
	c, err := newConn(s.pooled)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = c.close() }()
	for _, o := range ownObjects() {
		kind := strings.ToLower(o.Type)
		if kind == "trigger" {
			continue
		}
		var loaded bool
		if err := c.get(`SELECT count(*) > 0 FROM pragma_`+kind+`_info(?)`, []any{o.Name}, &loaded); err != nil {
			t.Fatal(err)
		}
		if want := o.Name != "fault_rule"; loaded != want { // the store never reads that table
			t.Errorf("%s: loaded is %t, want %t", o, loaded, want)
		}
	}
}
