package tables

import (
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/jmoiron/sqlx"

	"kuberow/sqlstore"
)

// try runs a statement as kuberow sql does, and returns each row as text.
func (s *store) try(t *testing.T, statement string) (rows []string, err error) {
	t.Helper()
	conn, err := s.Connx(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = conn.Close() }()
	err = Run(t.Context(), conn, statement, nil, func(statement string) error {
		result, err := conn.QueryxContext(t.Context(), statement)
		if err != nil {
			return err
		}
		defer func() { _ = result.Close() }()
		for result.Next() {
			cells, err := result.SliceScan()
			if err != nil {
				return err
			}
			rows = append(rows, strings.TrimSpace(fmt.Sprintln(cells...)))
		}
		return result.Err()
	})
	return rows, err
}

func (s *store) expectRun(t *testing.T, statement string, want ...string) {
	t.Helper()
	got, err := s.try(t, statement)
	if err != nil || !slices.Equal(got, want) {
		t.Errorf("%s: got %q, %v; want %q", statement, got, err, want)
	}
}

// storeAll adds every temporary view to the file, so that any SQLite can read it.
func (s *store) storeAll(t *testing.T) {
	t.Helper()
	have, err := installed(t.Context(), s)
	if err != nil {
		t.Fatal(err)
	}
	for _, v := range have.temporary() {
		s.MustExec(v.SQL)
	}
}

func TestFileCanBeSurveyed(t *testing.T) {
	sqlite3, err := exec.LookPath("sqlite3")
	if err != nil {
		t.Skip("needs sqlite3")
	}
	path := filepath.Join(t.TempDir(), "cluster.db")
	newCluster(t, path)
	printed := func(command string) string {
		output, err := exec.Command(sqlite3, "-readonly", path, command).CombinedOutput()
		if err != nil {
			t.Fatalf("%s: %v\n%s", command, err, output)
		}
		return string(output)
	}
	if names := len(strings.Fields(printed(".tables"))); names > 145 {
		t.Errorf(".tables prints %d names, want at most 145", names)
	}
	if lines := strings.Count(printed(".schema"), "\n"); lines > 5450 {
		t.Errorf(".schema prints %d lines, want at most 5450", lines)
	}
	pods := printed(".schema pods")
	for _, want := range []string{"$.status.initContainerStatuses", "-- a gate counts when", "-- p.json is one"} {
		if !strings.Contains(pods, want) {
			t.Errorf(".schema pods lacks %q", want)
		}
	}
}

func TestStoredViewsNeedNoTemporaryOne(t *testing.T) {
	s := openStore(t)
	s.install(t, cronTab)
	var names []string
	if err := s.Select(&names, "SELECT name FROM sqlite_schema WHERE type = 'view'"); err != nil {
		t.Fatal(err)
	}
	var script strings.Builder
	for _, name := range names {
		if strings.HasSuffix(name, "_row") || slices.Contains(DiagnosisViews(), name) {
			t.Errorf("the file has %s", name)
		}
		script.WriteString("SELECT 1 FROM " + quote(name) + " LIMIT 0;")
	}
	s.stock(t, script.String()+"SELECT 1")
	s.MustExec(script.String())
}

func storeWithPod(t *testing.T) *store {
	t.Helper()
	s := openStore(t)
	s.put(t, write{key: "/registry/pods/default/p", value: `{"metadata":{"name":"p"},"status":{"phase":"Pending"}}`})
	return s
}

func TestTemporaryViewsLastOneStatement(t *testing.T) {
	s := storeWithPod(t)
	s.MustExec("PRAGMA query_only = 1")
	s.expectRun(t, `SELECT name, p.phase FROM "Pods_Row" AS p JOIN unhealthy_pods ON pod = name`, "p Pending")
	s.expectRun(t, `SELECT name, 'main.pods_row' FROM [Main] . pods_row`, "p main.pods_row")
	s.expectRun(t, "SELECT name FROM pragma_table_info('leases_row') LIMIT 1", "id")
	s.expectRun(t, "SELECT count(*) FROM temp.sqlite_schema", "0")
	s.expectRun(t, "PRAGMA query_only", "1")
	for _, wrong := range []string{"SELECT * FROM things_row", "SELECT * FROM pods_row, things_row"} {
		if _, err := s.try(t, wrong); err == nil || !strings.Contains(err.Error(), "no such table: things_row") {
			t.Errorf("%s: %v", wrong, err)
		}
	}
	s.expectRun(t, "SELECT count(*) FROM temp.sqlite_schema", "0")
}

func TestUsersNamesAndTemporaryViewsDoNotMix(t *testing.T) {
	s := storeWithPod(t)
	s.expectRun(t, "CREATE TEMP VIEW mine AS SELECT pod FROM unhealthy_pods")
	s.expectRun(t, "SELECT * FROM mine", "p")
	s.expectRun(t, "CREATE TEMP TABLE live AS SELECT 'mine'")
	s.expectRun(t, "CREATE TABLE pod_workloads AS SELECT 'mine'")
	s.expectRun(t, "SELECT pod, live.*, w.* FROM unhealthy_pods, live, pod_workloads AS w", "p mine mine")
	for _, name := range DiagnosisViews() {
		if name != "object_symptoms" {
			s.MustExec("CREATE TEMP TABLE " + name + " (mine)")
		}
	}
	s.expectRun(t, "SELECT DISTINCT key FROM object_symptoms", "/registry/pods/default/p")
}

func TestFileHoldsWhatUsersRead(t *testing.T) {
	s := storeWithPod(t)
	s.install(t, cronTab)
	const extra = `SELECT name FROM sqlite_schema
		WHERE name GLOB '*_row' OR name IN ('unhealthy_pods', 'pod_workloads', 'top_workloads') ORDER BY 1`
	s.expectRun(t, "CREATE VIEW mine AS SELECT pod FROM unhealthy_pods -- not nodes_row")
	s.expectRun(t, `CREATE VIEW tabs AS SELECT * FROM "crontabs.stable.example.com_row"`)
	s.expect(t, "SELECT * FROM mine", "p")
	s.expect(t, "SELECT count(*) FROM tabs", "0")
	// Made in plain sqlite3, so the next start adds its view.
	s.MustExec(`CREATE TABLE notes (text);
		CREATE TRIGGER noted AFTER INSERT ON notes BEGIN UPDATE notes SET text = (SELECT name FROM [PODS_ROW]); END`)
	s.install(t, cronTab)
	s.MustExec("INSERT INTO notes VALUES ('')")
	s.expect(t, "SELECT * FROM notes", "p")
	s.expect(t, extra, "crontabs.stable.example.com_row", "crontabs_row", "pod_workloads", "pods_row", "unhealthy_pods")

	s.MustExec("DROP VIEW mine; DROP VIEW tabs; DROP TABLE notes")
	s.install(t, cronTab)
	s.expectRun(t, extra)
}

func openReleased(t *testing.T) *store {
	t.Helper()
	compressed, err := os.Open("../test/testdata/dc085d83/cluster.db.gz")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = compressed.Close() }()
	reader, err := gzip.NewReader(compressed)
	if err != nil {
		t.Fatal(err)
	}
	content, err := io.ReadAll(reader)
	if err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(t.TempDir(), "cluster.db")
	if err := os.WriteFile(path, content, 0o600); err != nil {
		t.Fatal(err)
	}
	s := &store{DB: sqlx.MustConnect("sqlite", path+"?_pragma=synchronous(off)"), path: path}
	t.Cleanup(func() { _ = s.Close() })
	s.SetMaxOpenConns(1)
	return s
}

// The views that the release stored are the reference.
func TestReleasedViewsKeepTheirNamesAndRows(t *testing.T) {
	s := openReleased(t)
	s.MustExec("DELETE FROM clock_pin; INSERT INTO clock_pin VALUES (?)", pinned.Unix())
	s.MustExec("CREATE VIEW mine AS SELECT count(*) FROM workload_readiness, deployments_row")
	names, err := s.try(t, "SELECT name FROM sqlite_schema WHERE type = 'view'")
	if err != nil || len(names) < 220 {
		t.Fatalf("%d views: %v", len(names), err)
	}
	want := map[string][]string{}
	for _, name := range names {
		var columns []string
		if err := s.Select(&columns, `SELECT printf('"%w"', name) FROM pragma_table_info(?)`, name); err != nil {
			t.Fatal(err)
		}
		query := "SELECT " + strings.Join(columns, ", ") + " FROM " + quote(name)
		if !strings.HasSuffix(name, "_row") && !slices.Contains(names, name+"_row") {
			query += " LIMIT 0" // a correction may change its rows
		}
		if want[query], err = s.try(t, query); err != nil {
			t.Fatalf("%s: %v", query, err)
		}
	}
	if err := Install(t.Context(), s); err != nil {
		t.Fatal(err)
	}
	for query, rows := range want {
		got, err := s.try(t, query)
		if diff := cmp.Diff(rows, got); err != nil || diff != "" {
			t.Errorf("%s: %v; -released +now:\n%s", query, err, diff)
		}
	}
	s.MustExec("SELECT * FROM mine")
	s.expect(t, "SELECT name FROM sqlite_schema WHERE name IN ('pods_row', 'deployments_row', 'object_problems')",
		"deployments_row")
}

func newCluster(t *testing.T, path string) {
	t.Helper()
	cluster, err := sqlstore.Open(t.Context(), sqlstore.Options{Path: path, NoSync: true})
	if err != nil {
		t.Fatal(err)
	}
	err = cluster.WithWriter(t.Context(), func(ctx context.Context, db *sqlx.Conn) error { return Install(ctx, db) })
	if err := errors.Join(err, cluster.Close()); err != nil {
		t.Fatal(err)
	}
}
