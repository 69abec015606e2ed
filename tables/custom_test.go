package tables

import (
	"regexp"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

// cronTab is a definition with one column for each type and form of path.
var cronTab = Definition{
	Group: "stable.example.com", Resource: "crontabs", Prefix: "/registry/stable.example.com/crontabs/", Namespaced: true,
	Columns: []CustomColumn{
		{Name: "Spec", Type: "string", JSONPath: ".spec.cron", Description: "The spec"},
		{Name: "Replicas", Type: "integer", JSONPath: ".spec.replicas", Priority: 1},
		{Name: "Load", Type: "number", JSONPath: ".status.load"},
		{Name: "Paused", Type: "boolean", JSONPath: ".spec.paused"},
		{Name: "Ready", Type: "string", JSONPath: `.status.conditions[?(@.type=="Ready")].status`},
		{Name: "First", Type: "string", JSONPath: ".spec.list[0]"},
		{Name: "Last", Type: "string", JSONPath: ".spec.list[-1]"},
		{Name: "Label", Type: "string", JSONPath: `.metadata.labels.example\.com/a`},
		{Name: "Label!", Type: "string", JSONPath: `.metadata.labels['example\.com/a']`},
		{Name: "Map", Type: "string", JSONPath: ".spec.map"},
		{Name: "Seen", Type: "date", JSONPath: ".status.seen"},
		{Name: "Whole", Type: "string", JSONPath: "."},
		{Name: "Null", Type: "string", JSONPath: ".spec.null"},
		{Name: "Odd", Type: "string", JSONPath: ".spec..everything"},
		{Name: "Age", Type: "date", JSONPath: ".metadata.creationTimestamp"},
	},
}

// putCustom writes a custom object; owner() knows built-in prefixes only.
func putCustom(t *testing.T, s *store, d Definition, name, value string) int64 {
	t.Helper()
	s.nextID++
	id, key := s.nextID, d.Prefix+"default/"+name
	s.MustExec("INSERT INTO kv VALUES (?, ?, 0, ?, ?, 1, 0, ?, NULL, 0, ?)", id, id, key, id, value, id)
	s.MustExec("INSERT INTO live VALUES (?, ?, ?, ?, 'default', ?, '', ?, 0)", key, id, d.Group, d.Resource, name, id)
	return id
}

func TestCustom(t *testing.T) {
	s := openStore(t)
	list, err := InstallCustom(t.Context(), s, []Definition{cronTab})
	if err != nil {
		t.Fatal(err)
	}
	table := list[0]
	full := putCustom(t, s, cronTab, "full", `{"metadata":{"name":"full","namespace":"default","creationTimestamp":"2026-01-09T23:59:00Z","labels":{"example.com/a":"b"}},
		"spec":{"cron":"* * * * *","replicas":2,"paused":true,"list":["x","y","z"],"map":{"k":[1,true]},"null":null},
		"status":{"load":1.5,"seen":"2026-01-09T23:00:00Z","conditions":["odd",{"type":"Other","status":"False"},{"type":"Ready","status":"True"}]}}`)
	empty := putCustom(t, s, cronTab, "empty", `{"metadata":{"name":"empty","namespace":"default","creationTimestamp":"2026-01-09T23:59:00Z"}}`)
	wrong := putCustom(t, s, cronTab, "wrong", `{"metadata":{"name":"wrong","namespace":"default","creationTimestamp":"2026-01-09T23:59:00Z"},
		"spec":{"cron":7,"replicas":"two","paused":"yes","list":{"a":1}},"status":{"load":true,"seen":"soon","conditions":{}}}`)
	got, err := Cells(t.Context(), s, table, []int64{full, empty, wrong})
	if err != nil {
		t.Fatal(err)
	}
	want := map[int64][]any{
		full:  {"full", "* * * * *", int64(2), 1.5, true, "True", "x", "z", "b", "b", `{"k":[1,true]}`, "60m", nil, "<no value>", nil, "60s"},
		empty: {"empty", nil, nil, nil, nil, nil, nil, nil, nil, nil, nil, nil, nil, nil, nil, "60s"},
		wrong: {"wrong", "7", nil, nil, nil, nil, nil, nil, nil, nil, nil, "<invalid>", nil, nil, nil, "60s"},
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("cells (-want +got):\n%s", diff)
	}
	var names []string
	for _, c := range table.Columns {
		names = append(names, c.SQL)
	}
	if diff := cmp.Diff([]string{"name", "spec", "replicas", "load", "paused", "ready", "first", "last", "label", "label_2", "map", "seen", "whole", "null", "odd", "age"}, names); diff != "" {
		t.Errorf("columns (-want +got):\n%s", diff)
	}
	if c := table.Columns[2]; c.Description != "Custom resource definition column (in JSONPath format): .spec.replicas" || c.Priority != 1 {
		t.Errorf("column replicas is %+v", c)
	}
	if stock := s.stock(t, "SELECT namespace, name, replicas, paused, ready FROM crontabs"); stock != nil {
		want := [][]string{{"default", "empty", "", "", ""}, {"default", "full", "2", "true", "True"}, {"default", "wrong", "", "", ""}}
		if diff := cmp.Diff(want, stock); diff != "" {
			t.Errorf("stock sqlite3 (-want +got):\n%s", diff)
		}
	}
}

// TestCustomNames: a plural that is taken, by a kind of ours, by another group or by a reader's own view, gives way. What is
// defined no more loses its view, and nobody else does.
func TestCustomNames(t *testing.T) {
	s := openStore(t)
	s.MustExec(`CREATE VIEW mine AS SELECT 1`)
	other := cronTab
	other.Group, other.Prefix, other.Columns = "other.example.com", "/registry/other.example.com/crontabs/", nil
	service := Definition{Group: "serving.example.com", Resource: "services", Prefix: "/registry/serving.example.com/services/"}
	mine := Definition{Group: "example.com", Resource: "mine", Prefix: "/registry/example.com/mine/"}
	var table Table
	for _, step := range []struct {
		definitions []Definition
		want        []string
	}{
		{[]Definition{cronTab, other, service, mine}, []string{"crontabs.stable.example.com", "crontabs", "services.serving.example.com", "mine.example.com"}},
		{[]Definition{cronTab, other}, []string{"crontabs.stable.example.com", "crontabs"}},
		{[]Definition{other}, []string{"crontabs"}},
		{nil, nil},
	} {
		list, err := InstallCustom(t.Context(), s, step.definitions)
		if err != nil {
			t.Fatal(err)
		}
		var names []string
		for _, table = range list {
			names = append(names, table.Name)
		}
		if diff := cmp.Diff(step.want, names); diff != "" {
			t.Errorf("tables (-want +got):\n%s", diff)
		}
		var views []string
		if err := s.Select(&views, `SELECT name FROM sqlite_schema WHERE type = 'view' AND sql LIKE '%-- made for %' AND name NOT LIKE '%\_row' ESCAPE '\' ORDER BY rowid`); err != nil {
			t.Fatal(err)
		}
		for _, d := range step.definitions {
			names = append(names, d.Resource+"."+d.Group)
		}
		slices.Sort(names)
		names = slices.Compact(names)
		slices.Sort(views)
		if diff := cmp.Diff(names, views); diff != "" {
			t.Errorf("views (-want +got):\n%s", diff)
		}
	}
	if _, err := s.Exec(`SELECT * FROM mine`); err != nil {
		t.Errorf("a reader's own view: %v", err)
	}
	if def := table.Columns[len(table.Columns)-1]; def.Name != "Age" || def.Type != "date" {
		t.Errorf("a definition without columns has %+v", def)
	}
}

// TestCustomViewsAreShort: each connection keeps the views of all definitions parsed, which takes more than ten times their text.
func TestCustomViewsAreShort(t *testing.T) {
	table := Custom(Definition{Group: "ec2.example.com", Resource: "instances", Prefix: "/registry/ec2.example.com/instances/", Columns: []CustomColumn{
		{Name: "Ready", Type: "string", JSONPath: ".status.conditions[?(@.type=='Ready')].status"},
		{Name: "Age", Type: "date", JSONPath: ".metadata.creationTimestamp"},
	}})
	size := 0
	for _, v := range table.Views[1:] { // the first is temporary
		size += len(regexp.MustCompile(`--\|.*`).ReplaceAllString(v.SQL, "")) // descriptions are not kept
	}
	if size > 1100 {
		t.Errorf("a condition and an age take %d bytes, want 1100 at most: %v", size, table.Views)
	}
}

func TestCustomDatesAreRFC3339(t *testing.T) {
	s := openStore(t)
	if _, err := InstallCustom(t.Context(), s, []Definition{cronTab}); err != nil {
		t.Fatal(err)
	}
	texts := []string{"12", "now", "10:00"}
	for _, day := range []string{"2024-02-29", "2025-02-29", "2025-04-31", "2025-13-01"} {
		for _, clock := range []string{"", "T10:00", "T23:59:59", " 10:00:00", "T10:00:00.123456789", "T24:00:00"} {
			for _, zone := range []string{"", "Z", "z", " Z", "+02:00", "-11:30", "+0200"} {
				texts = append(texts, day+clock+zone)
			}
		}
	}
	for i, text := range texts {
		name := strconv.Itoa(i)
		putCustom(t, s, cronTab, name, `{"metadata":{},"status":{"seen":"`+text+`"}}`)
		var hasAge, hasSeconds bool
		err := s.QueryRow(`SELECT seen <> '<invalid>', seen_seconds IS NOT NULL FROM crontabs WHERE name = ?`, name).
			Scan(&hasAge, &hasSeconds)
		_, invalid := time.Parse(time.RFC3339, text)
		if want := invalid == nil; err != nil || hasAge != want || hasSeconds != want {
			t.Errorf("%q: age %t, seconds %t, %v; want %t", text, hasAge, hasSeconds, err, want)
		}
	}
}
