package diagnose

import (
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/rogpeppe/go-internal/txtar"

	"kuberow/internal/base/screen"
)

var update = flag.Bool("update", false, "write the reports in testdata")

// Each archive has objects, then optionally SQL to run on them, and last the report.
func TestCases(t *testing.T) {
	files, err := filepath.Glob("testdata/*.txtar")
	if err != nil {
		t.Fatal(err)
	}
	var rules []string
	for _, file := range files {
		t.Run(filepath.Base(file), func(t *testing.T) { rules = append(rules, checkCase(t, file)...) })
	}
	if strings.Contains(flag.Lookup("test.run").Value.String(), "/") { // only some archives have run
		return
	}
	for _, rule := range ruleNames(t) {
		if !slices.Contains(rules, rule) {
			t.Errorf("the rule %s finds nothing in testdata", rule)
		}
	}
}

func ruleNames(t *testing.T) (names []string) {
	var views []string
	if err := openStore(t).Select(&views, `SELECT sql FROM kuberow_schema WHERE name GLOB '*problem*'`); err != nil {
		t.Fatal(err)
	}
	for _, match := range regexp.MustCompile(`'([a-z-]+)'\)? AS rule`).FindAllStringSubmatch(strings.Join(views, ""), -1) {
		names = append(names, match[1])
	}
	return names
}

// checkCase returns the rules that found something.
func checkCase(t *testing.T, file string) (rules []string) {
	archive, err := txtar.ParseFile(file)
	if err != nil {
		t.Fatal(err)
	}
	s := openStore(t)
	s.load(toJSON(t, string(archive.Files[0].Data)))
	if len(archive.Files) > 2 {
		s.MustExec(string(archive.Files[1].Data))
	}
	report := s.run(Options{Logs: true})
	got := report.Text(screen.Screen{Width: 120})
	want := &archive.Files[len(archive.Files)-1]
	if *update {
		want.Data = []byte(got)
		if err := os.WriteFile(file, txtar.Format(archive), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if diff := cmp.Diff(string(want.Data), got); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
	if encoded, err := json.Marshal(report); err != nil || secretValue.Match(encoded) {
		t.Errorf("the report has a Secret's value (%v): %s", err, encoded)
	}
	compareSQLites(s)
	compareCulprits(s)
	for _, note := range report.Guesses {
		rules = append(rules, note.Rule)
	}
	return append(rules, compareAreas(s)...)
}

// secretValue matches the value that Secrets have in testdata, as text and in base64.
var secretValue = regexp.MustCompile(`hunter2|aHVudGVy`)

func compareSQLites(s *store) {
	const query = `SELECT * FROM (
		SELECT printf('%s %s %s %s %s %s', key, symptom, cause, command, revision, changed_field) FROM problem_origins
		UNION ALL SELECT key || cause FROM problem_notes
		UNION ALL SELECT printf('%s %s %s %s', key, symptom, source_key, seconds) FROM (SELECT * FROM object_symptoms))
		ORDER BY 1`
	var rows []string
	if err := s.Select(&rows, query); err != nil {
		s.t.Fatal(err)
	}
	for _, program := range otherSQLites() {
		if diff := cmp.Diff(strings.Join(rows, "\n"), strings.TrimSuffix(s.queryWith(program, query), "\n")); diff != "" {
			s.t.Errorf("%s returns other rows:\n%s", program, diff)
		}
	}
}

func TestOneObject(t *testing.T) {
	s := populate(t, 30)
	s.MustExec(`INSERT INTO live VALUES ('/registry/example.com/backups/team0/b', 1, 'example.com', 'backups', 'team0',
		'b', '', 1, 0)`)
	for key, want := range map[string]string{
		"/registry/replicasets/team0/app0":      "exits with code 1",
		"/registry/pods/team0/pod1":             "No problems found.",
		"/registry/example.com/backups/team0/b": "No problems found in what could be checked.",
	} {
		if got := s.run(Options{Key: key}).Text(screen.Screen{}); !strings.Contains(got, want) {
			t.Errorf("%s: want %q in:\n%s", key, want, got)
		}
	}
}

// The rule takes a shortcut for small workloads, so the terminating pod comes last, in both sizes.
func TestPendingPodWaitsForTerminatingOne(t *testing.T) {
	const pod = `{"apiVersion": "v1", "kind": "Pod",
		"metadata": {"name": "z%02d", "namespace": "team0", "ownerReferences": [{"uid": "ReplicaSet/app1"}]%s}}`
	for _, siblings := range []int{1, 30} {
		for deletion, want := range map[string]int{"": 1, `, "deletionTimestamp": "2026-01-10T12:00:20Z"`: 0} {
			pods := []string{fmt.Sprintf(pod, siblings, deletion)}
			for i := range siblings {
				pods = append(pods, fmt.Sprintf(pod, i, ""))
			}
			var rules []string
			err := populate(t, 11, pods...).Select(&rules, "SELECT rule FROM scheduling_problems")
			got := len(rules)
			if err != nil || got != want {
				t.Errorf("%d siblings%s: got %d problems (%v), want %d", siblings, deletion, got, err, want)
			}
		}
	}
}

func TestTextHasNoControlCharacters(t *testing.T) {
	failing := Symptom{Kind: "Pod", Name: "a\x1b[2J", Symptom: "\x1b[1m"}
	report := Report{Findings: []Finding{{Symptom: failing, Cause: "one\ntwo\x07", Command: "\x1b"}}}
	if text := report.Text(screen.Screen{}); strings.ContainsAny(text, "\x1b\x07") || !strings.Contains(text, "one two") {
		t.Errorf("got %q", text)
	}
}
