package api_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net/http"
	"strings"
	"testing"

	"github.com/jmoiron/sqlx"

	"kuberow/api/refusals"
)

// plainObjects has the constraints that the API server puts on the ConfigMaps of these tests.
const plainObjects = `
	CREATE TABLE all_objects (
		json TEXT NOT NULL CHECK (json ->> '$.data."?"' IS NULL),
		kind AS (json ->> '$.kind'), name AS (json ->> '$.metadata.name') UNIQUE);
	CREATE TRIGGER immutable BEFORE UPDATE ON all_objects WHEN OLD.json ->> '$.immutable'
		BEGIN SELECT RAISE(ABORT, 'immutable'); END;`

const configMapData = `SELECT coalesce(group_concat(name || (json ->> '$.data'), ' ' ORDER BY name), '')
	FROM all_objects WHERE kind = 'ConfigMap'`

// randomStatement never writes a value twice, so each row that it matches changes.
func randomStatement(random *rand.Rand, value int) string {
	name := string(rune('a' + random.IntN(6)))
	key := "v"
	if random.IntN(12) == 0 {
		key = "?"
	}
	where := " WHERE kind = 'ConfigMap' AND name = '" + name + "'"
	switch random.IntN(8) {
	case 0:
		return "DELETE FROM all_objects" + where
	case 1:
		return "DELETE FROM all_objects" + where + " AND (json ->> '$.data.v') % 2 = 0"
	case 2, 3, 4:
		return fmt.Sprintf(`UPDATE all_objects SET json = json_set(json, '$.data."%s"', '%d')`, key, value) + where
	}
	fields := fmt.Sprintf(`,"immutable":%t,"data":{"%s":"%d"}`, random.IntN(5) == 0, key, value)
	return insertOf([3]string{"ConfigMap", `"name":"` + name + `"`, fields})
}

// execute reports whether a statement succeeded, and whether it changed a row.
func execute(t *testing.T, tx *sqlx.Tx, statement string) (ok, changed bool) {
	t.Helper()
	total := func() (n int) {
		if err := tx.GetContext(t.Context(), &n, "SELECT total_changes()"); err != nil {
			t.Fatal(err)
		}
		return n
	}
	before := total()
	_, err := tx.ExecContext(t.Context(), statement)
	return err == nil, total() > before
}

// Each transaction stops at its first error, as with sqlite3 -bail. The server is interrupted after a random number of
// requests, and a bad write arrives before it continues.
func TestTransactionsEndAsOnAPlainTable(t *testing.T) {
	e := newEditor(t)
	plain := sqlx.MustConnect("sqlite", ":memory:")
	t.Cleanup(func() { _ = plain.Close() })
	plain.SetMaxOpenConns(1)
	plain.MustExec(plainObjects)
	random := rand.New(rand.NewPCG(1, 2))
	outcomes := map[string]int{}
	for round := range 250 {
		ours := e.db.MustBegin()
		theirs := plain.MustBegin()
		var script []string
		commit := true
		valid := true
		for i := 0; commit && i < 2+round%3; i++ {
			script = append(script, randomStatement(random, round*10+i))
			ok, changed := execute(t, ours, script[i])
			plainOK, plainChanged := execute(t, theirs, script[i])
			valid = valid && plainOK
			// No trigger fires for a statement that matches only what is pending. The manual states that limit.
			commit = ok && (changed || plainOK && !plainChanged)
		}
		status := "rolled back"
		if commit {
			if err := ours.Commit(); err != nil {
				t.Fatal(err)
			}
			status = e.applyWithInterruption(random.IntN(6))
		}
		if status == "done" {
			_ = theirs.Commit()
		}
		_ = ours.Rollback()
		_ = theirs.Rollback()
		outcomes[status]++
		var want string
		if err := plain.Get(&want, configMapData); err != nil {
			t.Fatal(err)
		}
		if got := e.query(configMapData); got != want || status == "done" && !valid || strings.Contains(status, ",") {
			t.Fatalf("%q is %s, and left %s; want %s", script, status, got, want)
		}
	}
	if outcomes["done"] < 40 || outcomes["refused"] < 10 {
		t.Errorf("too few transactions were compared: %v", outcomes)
	}
}

// applyWithInterruption returns the distinct statuses of the pending rows, and then removes all rows.
func (e editor) applyWithInterruption(turns int) string {
	e.t.Helper()
	ctx, cancel := context.WithCancel(e.t.Context())
	defer cancel()
	err := e.TakeProposals(ctx, func(do func()) {
		do()
		if turns--; turns < 0 {
			cancel()
		}
	})
	if err != nil {
		e.db.MustExec(`INSERT INTO proposal (key, value) VALUES ('/registry/configmaps/default/Bad', '{}')`)
	}
	if err := e.TakePendingProposals(e.t.Context()); err != nil {
		e.t.Fatal(err)
	}
	status := e.query(`SELECT coalesce(group_concat(DISTINCT status), 'done') FROM proposal WHERE key NOT GLOB '*/Bad'`)
	e.db.MustExec("DELETE FROM proposal")
	return status
}

func TestAWriteThatFailsAfterItsDryRunNamesWhatWasApplied(t *testing.T) {
	e := newEditor(t)
	named := func(name string) [3]string { return [3]string{"ConfigMap", `"name":"` + name + `"`} }
	e.db.MustExec(insertOf(named("a"), named("b"), named("c")))
	turns := 0
	err := e.TakeProposals(e.t.Context(), func(do func()) {
		do()
		if turns++; turns == 1 {
			e.request(http.MethodPost, "/api/v1/namespaces/default/configmaps", `{"metadata":{"name":"b"}}`)
		}
	})
	if err != nil {
		t.Fatal(err)
	}
	got := e.query(`SELECT group_concat(coalesce(error, status), char(10) ORDER BY id) FROM proposal`)
	want := "done\n" + `configmaps "b" already exists; already applied: /registry/configmaps/default/a` + "\n" +
		`not applied, because proposal 2 was refused (configmaps "b" already exists)`
	if got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}

func TestARefusalBehindAnInterruptedBatchIsRecordedOnce(t *testing.T) {
	e := newEditor(t)
	e.Refusals = refusals.New(e.Store, e.Logger)
	e.db.MustExec(insertOf([3]string{"ConfigMap", `"name":"a"`}))
	e.db.MustExec(`UPDATE proposal SET revision = 0;
		INSERT INTO proposal (key, error) VALUES ('/registry/configmaps/default/b', 'its transaction failed')`)
	if err := e.TakePendingProposals(t.Context()); err != nil {
		t.Fatal(err)
	}
	if got := e.query(`SELECT group_concat(name || ' ' || count) FROM refused_write`); got != "b 1" {
		t.Errorf("recorded %q, want b once", got)
	}
}
