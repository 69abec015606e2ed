package tables

import (
	"errors"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/rogpeppe/go-internal/txtar"
)

// relationViews returns the views that build on all_objects. test/relations has their property tests.
func relationViews() (names []string) {
	files := []string{
		"all_objects", "all_containers", "node_allocation", "service_backends", "rbac_permissions",
		"policy_connections", "container_specs", "selector_matches",
	}
	for _, table := range all() {
		for _, v := range table.Views {
			if slices.Contains(files, table.Name) {
				names = append(names, v.Name)
			}
		}
	}
	return names
}

// derive fills in what the server stores beside each object.
const derive = `
	UPDATE live SET uid = coalesce((SELECT value ->> '$.metadata.uid' FROM kv WHERE id = live.id), '');
	INSERT INTO label SELECT l.key, l.value, o.key FROM all_objects AS o, json_each(o.json, '$.metadata.labels') AS l;
	INSERT INTO field SELECT 'spec.nodeName', json ->> '$.spec.nodeName' AS node, key FROM all_objects
		WHERE node <> '';`

const relationsPath = "testdata/relations.txt"

// openRelations returns a store with the objects of relations.txt, and that archive.
func openRelations(t *testing.T) (*store, *txtar.Archive) {
	t.Helper()
	archive, err := txtar.ParseFile(relationsPath)
	if err != nil {
		t.Fatal(err)
	}
	s := openStore(t)
	for _, f := range archive.Files {
		if strings.HasPrefix(f.Name, "/") {
			s.put(t, write{key: f.Name, value: object(t, f.Name, string(f.Data))})
		}
	}
	s.MustExec(derive)
	return s, archive
}

// TestRelations runs the queries of an archive on its objects, in every SQLite. Values that are not JSON, and
// custom resources that only resemble built-in objects, must not disturb them.
func TestRelations(t *testing.T) {
	s, archive := openRelations(t)
	jobs := Definition{Group: "example.com", Resource: "jobs", Prefix: "/registry/example.com/jobs/", Namespaced: true}
	putCustom(t, s, jobs, "odd", `{"kind":"Job","metadata":{},"spec":{"template":{"spec":{"containers":["x"]}},
		"serviceName":"x"},"status":{"conditions":["text",{"type":"Odd"}]}}`)
	for _, table := range All() {
		s.put(t, write{key: table.Prefix + "shop/binary", value: "k8s\x00"})
	}
	var queries string
	for i, f := range archive.Files {
		if !strings.HasPrefix(f.Name, "SELECT ") {
			continue
		}
		queries += f.Name + " \n"
		columns, rows := s.cells(t, f.Name)
		if stock := s.stock(t, f.Name); stock != nil && !cmp.Equal(rows, stock) {
			t.Errorf("%s: sqlite3 differs:\n%s", f.Name, cmp.Diff(rows, stock))
		}
		archive.Files[i].Data = []byte(aligned(columns, rows))
		if diff := cmp.Diff(string(f.Data), aligned(columns, rows)); diff != "" && !*update {
			t.Errorf("%s (-want +got):\n%s", f.Name, diff)
		}
	}
	for _, view := range relationViews() {
		s.cells(t, "SELECT * FROM "+view)
		if !strings.Contains(queries, "FROM "+view+" ") {
			t.Errorf("%s has no query of %s", relationsPath, view)
		}
	}
	if *update {
		if err := os.WriteFile(relationsPath, txtar.Format(archive), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}

// cells returns the result of a query as sqlite3 prints it.
func (s *store) cells(t testing.TB, query string) (columns []string, table [][]string) {
	t.Helper()
	rows, err := s.Queryx(query)
	if err != nil {
		t.Fatalf("%s: %v", query, err)
	}
	defer rows.Close()
	columns, err = rows.Columns()
	for err == nil && rows.Next() {
		var values []any
		values, err = rows.SliceScan()
		row := make([]string, len(values))
		for i, v := range values {
			if v != nil {
				row[i] = fmt.Sprint(v)
			}
		}
		table = append(table, row)
	}
	if err = errors.Join(err, rows.Err()); err != nil {
		t.Fatalf("%s: %v", query, err)
	}
	return columns, table
}

// A query for one key must not read the other objects.
func TestRelationPlans(t *testing.T) {
	s := openStore(t)
	scan := regexp.MustCompile(`\b(SCAN (l|live|kv|label|node)|MATERIALIZE all_objects)\b`)
	for _, view := range relationViews() {
		query := "SELECT * FROM " + view + " WHERE key = '/registry/pods/a/b'"
		if view == "policy_connections" || view == "policy_ports" {
			query = "SELECT * FROM " + view // every table is searched by a range of keys
		}
		for driver, plan := range s.plans(t, query) {
			if scan.MatchString(plan) {
				t.Errorf("%s: %s:\n%s", driver, query, plan)
			}
		}
	}
}

// A user may already have a table with the name of one of the views. That must not prevent a start.
func TestRelationViewsYieldToUserTables(t *testing.T) {
	s := openStore(t)
	for _, view := range relationViews() {
		s.MustExec(fmt.Sprintf("DROP VIEW %s; CREATE TABLE %[1]s AS SELECT 'mine' AS name", view))
	}
	if err := Install(t.Context(), s); err != nil {
		t.Fatal(err)
	}
	s.expect(t, "SELECT name FROM pod_containers", "mine")
}
