package sqlstore_test

import (
	"bytes"
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/jmoiron/sqlx"

	"kuberow/sqlstore"
	"kuberow/sqlstore/storetest"
)

func TestChangedSchema(t *testing.T) {
	const repaired, tolerated, rejected = 0, 1, 2
	pairs := []sqlstore.Pair{{Name: "a", Value: "b"}}
	fields := func(sqlstore.ObjectRef, []byte) ([]sqlstore.Pair, error) { return pairs, nil }
	op := put("/registry/nodes/n", `{"metadata":{"name":"n","labels":{"a":"b"},"ownerReferences":[{"uid":"o"}]}}`)
	op.Object = sqlstore.ObjectRef{Resource: "nodes", Name: "n"}
	op.Labels = pairs
	op.Fields = pairs
	op.Owners = []string{"o"}
	for _, test := range []struct {
		change, problem string
		outcome         int
	}{
		{`DROP TABLE label; DROP TABLE owner; DROP TABLE field`, "table label is missing", repaired},
		{`PRAGMA foreign_keys = ON; DROP TABLE live`, "table live is missing", repaired},
		{`DROP TABLE clock_pin; DROP TABLE sweep; DROP TABLE client_compaction`, "clock_pin is missing", repaired},
		{`DROP TRIGGER live_delete`, "trigger live_delete is missing", repaired},
		{`DROP INDEX kv_key; CREATE INDEX kv_key ON kv (sub)`, "index kv_key was changed", repaired},
		{`ALTER TABLE kv ADD COLUMN note TEXT`, "table kv was changed", tolerated},
		{`CREATE TABLE notes (key REFERENCES LIVE)`, "has a foreign key to live", tolerated},
		{`DROP INDEX kv_key; DROP TABLE request`, "table request is missing", rejected},
		{`ALTER TABLE proposal RENAME COLUMN error TO failure`, "table proposal has no column error", rejected},
	} {
		t.Run(test.problem, func(t *testing.T) {
			var log bytes.Buffer
			path := filepath.Join(t.TempDir(), "cluster.db")
			options := sqlstore.Options{Path: path, NoSync: true, Fields: fields, Logger: warningsTo(&log)}
			s, err := sqlstore.Open(t.Context(), options)
			must(t, err)
			(&db{Store: s, t: t}).do(txn(op, put("/registry/nodes/text", "hello")))
			want := storetest.Digest(t, s)
			must(t, s.Close())

			other := sqlx.NewDb(foreign(t, path, test.change), "sqlite")
			problems, err := sqlstore.CheckSchema(t.Context(), other)
			if err != nil || !strings.Contains(fmt.Sprint(problems), test.problem) {
				t.Errorf("CheckSchema = %v, %v", problems, err)
			}
			must(t, other.Close())
			if test.outcome == rejected {
				wantRejected(t, path, test.problem)
				return
			}

			s, err = sqlstore.Open(t.Context(), options)
			must(t, err)
			defer s.Close()
			if !strings.Contains(log.String(), test.problem) {
				t.Errorf("the log does not report the change: %s", &log)
			}
			problems, err = sqlstore.CheckSchema(t.Context(), s.Reader())
			if err != nil || (len(problems) == 0) != (test.outcome == repaired) {
				t.Errorf("after Open, CheckSchema = %v, %v", problems, err)
			}
			if got := storetest.Digest(t, s); test.outcome == repaired && got != want {
				t.Errorf("got tables\n%swant\n%s", got, want)
			}
			must(t, sqlstore.Fork(t.Context(), path, filepath.Join(t.TempDir(), "cluster.db"), 0, fields))
		})
	}
}
