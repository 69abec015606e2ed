package test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/jmoiron/sqlx"
	"github.com/rogpeppe/go-internal/testscript"
	_ "modernc.org/sqlite"
)

// TestReleasedScripts runs the scripts that open the files of earlier builds.
func TestReleasedScripts(t *testing.T) {
	t.Parallel()
	runScripts(t, slices.DeleteFunc(allScripts(t), func(file string) bool { return !isReleasedScript(file) }))
}

func isReleasedScript(file string) bool { return strings.HasPrefix(filepath.Base(file), "released") }

// cmdKeptRows fails unless data/cluster.db has every row of some tables of a stored database: keptrows FILE.gz TABLE...
func cmdKeptRows(ts *testscript.TestScript, _ bool, args []string) {
	unpacked, err := exec.Command("gzip", "-dc", ts.MkAbs(args[0])).Output()
	ts.Check(err)
	stored := ts.MkAbs("stored.db")
	ts.Check(os.WriteFile(stored, unpacked, 0o600))

	db, err := sqlx.Open("sqlite", ts.MkAbs("data/cluster.db"))
	ts.Check(err)
	defer db.Close()
	db.SetMaxOpenConns(1) // ATTACH applies to one connection
	_, err = db.Exec(`ATTACH ? AS stored`, stored)
	ts.Check(err)
	for _, table := range args[1:] {
		var columns string
		ts.Check(db.Get(&columns, `SELECT group_concat(name) FROM pragma_table_info(?, 'stored')`, table))
		const query = `SELECT count(*) AS total,
			(SELECT count(*) FROM (SELECT %[1]s FROM stored.%[2]s EXCEPT SELECT %[1]s FROM main.%[2]s)) AS lost
			FROM stored.%[2]s`
		var rows struct{ Total, Lost int }
		ts.Check(db.Get(&rows, fmt.Sprintf(query, columns, table)))
		if rows.Total == 0 || rows.Lost > 0 {
			ts.Fatalf("%s had %d rows, of which %d are missing or changed", table, rows.Total, rows.Lost)
		}
	}
}
