package sqlstore_test

import (
	"compress/gzip"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"kuberow/sqlstore"
	"kuberow/sqlstore/storetest"
)

// version1.db.gz is the file of the last kuberow of schema version 1: examples/web.yaml was applied, scaled to 3, and a
// ConfigMap came and went.
func TestReleasedFileOfVersion1GoesOn(t *testing.T) {
	path := filepath.Join(t.TempDir(), "cluster.db")
	unpack(t, "testdata/version1.db.gz", path)
	s := storetest.OpenWith(t, sqlstore.Options{Path: path}) // whose end checks the invariants
	for query, want := range map[string]int64{
		`PRAGMA user_version`:              sqlstore.SchemaVersion,
		`SELECT schema_version FROM store`: sqlstore.SchemaVersion,
		`SELECT count(*) FROM kv`:          280,
		`SELECT count(*) FROM live WHERE resource = 'pods' AND namespace = 'default'`:                                    3,
		`SELECT count(*) FROM request WHERE step = 0 AND agent LIKE 'kubectl/%'`:                                         6,
		`SELECT sum(bytes) = (SELECT sum(octet_length(value)) + sum(octet_length(managed_fields)) FROM kv) FROM request`: 1,
		// Two pods came with the Deployment, and the third with its change.
		`SELECT count(*) FROM live JOIN request AS q ON q.id = create_request_id JOIN request AS o ON o.revision = q.origin
			WHERE resource = 'pods' AND live.namespace = 'default' AND o.verb = 'create' AND o.key = '/registry/deployments/default/web'`: 2,
		`SELECT count(*) FROM sqlite_schema WHERE type = 'view'`:    128,      // package tables updates them
		`SELECT count(*) FROM sqlite_schema WHERE type = 'trigger'`: 3*21 + 3, // the guards, and those of proposal
	} {
		var got int64
		if err := s.Reader().Get(&got, query); err != nil || got != want {
			t.Errorf("%s: %d, %v; want %d", query, got, err, want)
		}
	}
	if diff := cmp.Diff(tablesOf(t, storetest.Open(t)), tablesOf(t, s)); diff != "" {
		t.Errorf("the tables are not those of a new file: %s", diff)
	}
}

// version2-etcd.db.gz is what `kuberow etcd` of schema version 2 left: three keys were put, and one deleted. It had its guards already.
func TestReleasedFileOfVersion2GoesOn(t *testing.T) {
	path := filepath.Join(t.TempDir(), "cluster.db")
	unpack(t, "testdata/version2-etcd.db.gz", path)
	s := storetest.OpenWith(t, sqlstore.Options{Path: path})
	if s.Revision() != 5 {
		t.Errorf("revision %d, want 5", s.Revision())
	}
	if diff := cmp.Diff(tablesOf(t, storetest.Open(t)), tablesOf(t, s)); diff != "" {
		t.Errorf("the tables are not those of a new file: %s", diff)
	}
}

// tablesOf gives the definition of every table and index, without comments and layout.
func tablesOf(t *testing.T, s *sqlstore.Store) map[string]string {
	t.Helper()
	var all []struct{ Name, SQL string }
	must(t, s.Reader().Select(&all, `SELECT name, sql FROM sqlite_schema WHERE sql IS NOT NULL
		AND tbl_name IN (SELECT name FROM sqlite_schema WHERE type = 'table')`))
	tables := map[string]string{}
	for _, one := range all {
		tables[one.Name] = strings.Join(strings.Fields(regexp.MustCompile(`--.*`).ReplaceAllString(one.SQL, "")), "")
	}
	return tables
}

func unpack(t *testing.T, from, to string) {
	t.Helper()
	in, err := os.Open(from)
	must(t, err)
	defer in.Close()
	r, err := gzip.NewReader(in)
	must(t, err)
	out, err := os.OpenFile(to, os.O_CREATE|os.O_WRONLY, 0o600)
	must(t, err)
	_, err = io.Copy(out, r)
	must(t, err)
	must(t, out.Close())
}
