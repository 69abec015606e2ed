package sqlstore_test

import (
	"bytes"
	"fmt"
	"path/filepath"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"kuberow/sqlstore"
	"kuberow/sqlstore/storetest"
)

func TestRowsOfOneStatementHaveOneRun(t *testing.T) {
	d := open(t)
	foreign(t, d.Path(), `BEGIN; INSERT INTO proposal (key, value) VALUES ('a', '{}'), ('b', '{}');
		INSERT INTO proposal (key, value) VALUES ('c', '{}'); COMMIT`)
	got := d.rows(`SELECT group_concat(key) FROM proposal GROUP BY command, run ORDER BY 1`)
	if !slices.Equal(got, []string{"a,b", "c"}) {
		t.Errorf("the statements are %q", got)
	}
}

func TestAWriteFinishesItsProposal(t *testing.T) {
	d := open(t)
	foreign(t, d.Path(), `INSERT INTO proposal (key, value) VALUES ('Secret s', '{"stringData":{}}')`)
	cmd := txn(put("/registry/secrets/default/s", "1"))
	must(t, d.ClaimProposal(t.Context(), 1, cmd))
	d.do(cmd)
	must(t, d.FinishProposals(t.Context(), sqlstore.Outcome{ID: 1, Refusal: "too late"}))
	got := d.rows(`SELECT concat_ws(' ', status, key, revision, value, error) FROM proposal`)
	if want := `done /registry/secrets/default/s 2 "erased"`; got[0] != want {
		t.Errorf("the proposal is %s, want %s", got[0], want)
	}
	wantCode(t, d.ClaimProposal(t.Context(), 1, txn(put("again", "1"))), sqlstore.CodeNotFound)
}

func TestCompactionBoundsFinishedProposals(t *testing.T) {
	d := open(t)
	foreign(t, d.Path(), `WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 1200)
		INSERT INTO proposal (key, value, status) SELECT i, '{}', iif(i = 1, 'pending', 'done') FROM n`)
	d.do(txn(put("a", "1")))
	d.do(&sqlstore.Command{Compact: &sqlstore.Compact{Revision: d.Revision()}})
	const kept = `SELECT concat_ws(' ', status, min(id), max(id), value) FROM proposal GROUP BY status, value ORDER BY 1`
	if got := d.rows(kept); !slices.Equal(got, []string{`done 201 1200 "erased"`, "pending 1 1 {}"}) {
		t.Errorf("the rows are %q", got)
	}
	foreign(t, d.Path(), `DELETE FROM proposal; INSERT INTO proposal (key, value) VALUES ('a', '{}')`)
	if got := d.rows(kept); !slices.Equal(got, []string{"pending 1201 1201 {}"}) {
		t.Errorf("after all were deleted, the rows are %q", got)
	}
	if _, err := foreign(t, d.Path()).Exec(`INSERT INTO proposal (id, key, value) VALUES (7, 'a', '{}')`); err == nil {
		t.Error("an ID was used again")
	}
}

func TestUpgradeKeepsPendingProposals(t *testing.T) {
	const web = ` WHERE kind = 'Deployment'`
	path := fixture(t, 5, `INSERT INTO proposal (key) VALUES ('null');
		UPDATE deployments SET replicas = 7;
		UPDATE all_objects SET json = '{"apiVersion":"v1","kind":"A","a":null}'`+web+`;
		INSERT INTO all_objects (json) VALUES ('{"apiVersion":"v1","kind":"B"}');
		DELETE FROM all_objects`+web+`;
		INSERT INTO proposal (key, patch) VALUES ('no edit', '[{"verb":"delete"}]')`)
	read := queryText(t, path, `SELECT id FROM all_objects`+web)
	uid := queryText(t, path, `SELECT uid FROM all_objects`+web)
	storetest.OpenWith(t, sqlstore.Options{Path: path, Logger: warningsTo(&bytes.Buffer{})})
	got := queryText(t, path, `SELECT group_concat(concat_ws(' ', command, verb, uid, base, value, patch), char(10)
		ORDER BY id) FROM proposal WHERE status = 'pending' AND run IS NOT NULL`)
	want := fmt.Sprintf(`INSERT INTO proposal delete
UPDATE deployments {"spec":{"replicas":7}}
UPDATE all_objects update %[1]s %[2]s {"apiVersion":"v1","kind":"A","a":null}
INSERT INTO all_objects create {"apiVersion":"v1","kind":"B"}
DELETE FROM all_objects delete %[1]s
INSERT INTO proposal [{"verb":"delete"}]`, uid, read)
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}

func TestUpgradeOfAFileWithoutStatements(t *testing.T) {
	path := fixture(t, 5, `DROP TRIGGER proposal_statement_insert; DROP TABLE proposal_statement;
		CREATE TABLE proposal_statement AS SELECT 'mine' AS a; INSERT INTO proposal (key) VALUES ('old')`)
	storetest.OpenWith(t, sqlstore.Options{Path: path, Logger: warningsTo(&bytes.Buffer{})})
	if got := queryText(t, path, `SELECT verb || ' ' || a FROM proposal, proposal_statement`); got != "delete mine" {
		t.Errorf("got %q", got)
	}
}

// The dc085d83 binary was killed in a statement that inserts ConfigMaps with generated names. It had written one more
// than it had marked as done.
func TestUpgradeFindsAWriteWithoutAnOutcome(t *testing.T) {
	path := filepath.Join(t.TempDir(), "cluster.db")
	unpack(t, "testdata/version5-killed.db.gz", path)
	s := storetest.OpenWith(t, sqlstore.Options{Path: path, Logger: warningsTo(&bytes.Buffer{})})
	const unaccounted = `SELECT count(*) FROM live
		WHERE name GLOB 'burst-*' AND key NOT IN (SELECT key FROM proposal WHERE status = 'done')`
	const surplus = `SELECT (SELECT count(*) FROM live WHERE name GLOB 'burst-*') - count(*)
		FROM proposal WHERE status = 'done'`
	if got := queryText(t, path, surplus); got != "1" {
		t.Fatalf("the file has %s writes without an outcome", got)
	}
	for range 2 {
		must(t, s.FinishUnrecorded(t.Context()))
		if got := queryText(t, path, unaccounted) + queryText(t, path, surplus); got != "00" {
			t.Errorf("the objects and the proposals that are done differ: %s", got)
		}
	}
}
