package lab

import (
	"database/sql"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/jmoiron/sqlx"

	"kuberow/walkthrough/inspect/sqlshell"
	"kuberow/walkthrough/internal/gradeviews"
	"kuberow/walkthrough/internal/sqlquery"
)

// releasedDatabase loads a submission of the lab repair that is older than the views.
func releasedDatabase(t *testing.T) (db *sqlx.DB, path string) {
	dir := t.TempDir()
	load := &task{Empty: filepath.Join(dir, "empty.db"), Scratch: filepath.Join(dir, "rows.db")}
	must(t, makeEmpty(t.Context(), load.Empty))
	file, err := os.Open("testdata/released/repair.handin")
	must(t, err)
	defer func() { must(t, file.Close()) }()
	db, err = receive(t.Context(), load, file, new(marks))
	must(t, err)
	t.Cleanup(func() { must(t, db.Close()) })
	return db, load.Scratch
}

const countTillPods = `SELECT count(*) FROM owned_pods WHERE workload = 'Deployment default/till'`

func TestTeachersNamesWinOverViews(t *testing.T) {
	db, _ := releasedDatabase(t)
	for _, c := range []struct{ script, want string }{
		{countTillPods, "2"},
		{`SELECT count(*) FROM temp.sqlite_schema -- owned_pods`, "0"},
		// No view is stored, or hides one that is.
		{`SELECT count(*) FROM sqlite_schema WHERE name IN ('` + strings.Join(gradeviews.Names(), `','`) + `')`, "0"},
		{`WITH owned_pods AS (SELECT 7) SELECT * FROM owned_pods`, "7"},
		{`CREATE TEMP VIEW IF NOT EXISTS "Owned_Pods" AS SELECT 7; SELECT * FROM owned_pods`, "7"},
		{`CREATE TEMP TABLE t AS SELECT 7; ALTER TABLE t RENAME TO lab_objects; SELECT * FROM lab_objects`, "7"},
		// Graders of earlier builds name views that the file no longer has.
		{`SELECT count(*) > 0 FROM main.pods_row JOIN live USING (id) JOIN pod_workloads USING (key)`, "1"},
		{`CREATE VIEW mine AS SELECT * FROM workload_pods; SELECT count(*) FROM mine WHERE key GLOB '*/till'`, "2"},
		// The views do not read the teacher's tables.
		{`WITH pod_versions AS (SELECT 7) ` + countTillPods, "2"},
		{`CREATE TEMP TABLE pod_versions AS SELECT 7 AS n; SELECT n + (` + countTillPods + `) FROM pod_versions`, "9"},
		{`CREATE TEMP TABLE kv (n); SELECT ready FROM lab_objects WHERE ref = 'Deployment default/till'`, "1"},
		{`CREATE TABLE /* own */ main.[owned_pods] AS SELECT 7; SELECT * FROM owned_pods`, "7"},
	} {
		var got string
		script := gradeviews.Prepend(c.script)
		err := sqlquery.Read(t.Context(), db.DB, script, sqlquery.Limits{}, func(r *sql.Rows) error {
			r.Next()
			return r.Scan(&got)
		})
		if err != nil || got != c.want {
			t.Errorf("%s\ngot %q, want %s; error: %v", c.script, got, c.want, err)
		}
	}
}

func TestShellKeepsNoViews(t *testing.T) {
	db, path := releasedDatabase(t)
	must(t, db.Close())
	var out strings.Builder
	s, err := sqlshell.Open(path, &out)
	must(t, err)
	defer func() { must(t, s.Close()) }()
	s.Format = "csv"
	s.NoHeader = true
	must(t, s.Run(t.Context(), `CREATE TEMP TABLE pod_versions (n)`))
	must(t, s.Run(t.Context(), countTillPods+`; SELECT name FROM temp.sqlite_schema`))
	if got := strings.Join(strings.Fields(out.String()), " "); got != "2 pod_versions" {
		t.Errorf("got %q, want two pods and only the user's table", got)
	}
}

func TestManualDescribesEveryView(t *testing.T) {
	db, _ := releasedDatabase(t)
	page := contents(t, "../../../docs/writing-labs.md") + contents(t, "../../../docs/grading-reference.md")
	columnsOf := func(query string) (columns []string) {
		script := gradeviews.Prepend(query)
		must(t, sqlquery.Read(t.Context(), db.DB, script, sqlquery.Limits{}, func(r *sql.Rows) (err error) {
			columns, err = r.Columns()
			return err
		}))
		return columns
	}
	for _, view := range gradeviews.Names() {
		listed := strings.Join(captures("\n\\| `"+view+"` \\|.*\\| (.*) \\|", page), "")
		if want := "`" + strings.Join(columnsOf("SELECT * FROM "+view), "`, `") + "`"; listed != want {
			t.Errorf("the manual lists %s for %s, want %s", listed, view, want)
		}
	}
	for _, example := range captures("(?s)```sql\n(.*?)```", page) {
		if len(columnsOf(example)) == 0 {
			t.Errorf("this example has no result:\n%s", example)
		}
	}
}

// The hub compiles the grader of a teacher's copy before it accepts it.
func TestBuiltInGradersCompile(t *testing.T) {
	for _, name := range []string{"cka", "rotate-secret"} {
		must(t, mustOpen(t, name).CompileQueries(t.Context()))
	}
}
