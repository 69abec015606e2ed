package sqlstore_test

import (
	"os/exec"
	"strings"
	"testing"
)

// Every INSERT, UPDATE and DELETE by hand is refused with a text that names proposal, and the file stays whole.
func TestOnlyTheServerWrites(t *testing.T) {
	sqlite3, err := exec.LookPath("sqlite3")
	if err != nil {
		t.Skip("no sqlite3 on this machine")
	}
	d := open(t)
	d.do(txn(put("a", "1")))
	var tables []string
	must(t, d.Reader().Select(&tables, `SELECT name FROM sqlite_schema WHERE type = 'table' AND name NOT IN ('proposal', 'sqlite_sequence', 'clock_step', 'controller', 'clock_pin', 'raft_lab', 'fault_rule') ORDER BY name`))
	if len(tables) != 21 {
		t.Errorf("%d tables: %q", len(tables), tables)
	}
	for _, table := range tables {
		for _, statement := range []string{"DELETE FROM " + table, "INSERT INTO " + table + " DEFAULT VALUES", "UPDATE " + table + " SET rowid = rowid"} {
			if strings.HasPrefix(statement, "UPDATE") {
				var column string
				must(t, d.Reader().Get(&column, `SELECT name FROM pragma_table_info(?) LIMIT 1`, table))
				statement = "UPDATE " + table + " SET " + column + " = " + column
			}
			out, err := exec.Command(sqlite3, "-bail", d.Path(), statement).CombinedOutput()
			if err == nil || !strings.Contains(string(out), "only_the_server_writes_here__insert_into_proposal") {
				t.Errorf("%s: %v, %s", statement, err, out)
			}
		}
	}
	if out, err := exec.Command(sqlite3, "-bail", d.Path(), "INSERT INTO proposal (key, value) VALUES ('/registry/a', '{}')").CombinedOutput(); err != nil {
		t.Errorf("insert into proposal: %v, %s", err, out)
	}
}
