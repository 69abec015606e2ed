package gitexport_test

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"kuberow/sqlstore"
	"kuberow/walkthrough/inspect/gitexport"
)

func TestExportEscapesNames(t *testing.T) {
	s := newSource(t, 1)
	dir := filepath.Join(t.TempDir(), "history[")
	s.request.User = "a <b>\nc"
	s.request.Agent = "bot <bot@example.com>"
	s.request.Command = "Revision: 999"
	long := strings.Repeat("a", 252)
	names := []string{"aux", "con.x", "what?", "Reader", "reader", "%52eader", long + "a", long + "b", ".git", "..",
		"git~1", "dot.", "space ", `a\b`, "é", "\x1b[2J\nRevision: 999", "_cluster"}
	for _, name := range names {
		s.put("roles", name, name, "")
		s.put("roles", "", name, "")
	}
	s.export(dir)
	s.export(dir)
	wantClean(t, dir)
	paths := strings.Fields(strings.ToLower(runGit(t, dir, "ls-files")))
	slices.Sort(paths)
	if paths = slices.Compact(paths); len(paths) != 2*len(names) {
		t.Errorf("got %d distinct paths, want %d: %q", len(paths), 2*len(names), paths)
	}
	if !slices.Contains(paths, "_cluster/roles/dot..yaml") {
		t.Error("a portable name was escaped")
	}
	unportable := regexp.MustCompile(`(^|/)(con|aux)[./]|[?"\\]|\./`)
	if i := slices.IndexFunc(paths, unportable.MatchString); i >= 0 {
		t.Errorf("%s is not valid on Windows", paths[i])
	}
	if strings.Contains(runGit(t, dir, "log", "-p"), "\x1b") {
		t.Error("git log prints an escape code")
	}
}

func TestExportRejectsAnotherHistory(t *testing.T) {
	cluster := func(id int64, uid string, seconds int64) *source {
		s := newSource(t, id)
		s.request.At += seconds * 1e9
		s.write(sqlstore.Op{Type: sqlstore.OpPut, Key: "/registry/namespaces/kube-system",
			Value:  fmt.Appendf(nil, `{"metadata":{"uid":%q}}`, uid),
			Object: sqlstore.ObjectRef{Resource: "namespaces", Name: "kube-system", UID: uid}})
		s.put("configmaps", "default", "a", "1")
		return s
	}
	s := cluster(1, "first", 0)
	dir := t.TempDir()
	s.export(dir)
	cluster(2, "first", 0).wantRejected(dir, "another cluster")
	cluster(1, "first", 60).wantRejected(dir, "not in this cluster's history")
	newSource(t, 1).wantRejected(dir, "not in this cluster's history")

	check(t, os.Remove(filepath.Join(dir, ".git", "kuberow-export"))) // as in earlier releases
	cluster(2, "second", 0).wantRejected(dir, "another cluster")
	s.export(dir)
}

func TestExportUnusualValues(t *testing.T) {
	s := newSource(t, 1)
	dir := t.TempDir()
	const control = "a\x7f\u0085\u009b\uffffb"
	s.put("configmaps", "default", "control", control)
	s.put("widgets", "default", "long-key", map[string]int64{strings.Repeat("k", 2000): 9007199254740993})
	values := []string{"hello", "", "null", "[1]", "\xff\x00", strings.Repeat(`{"a":`, 20_000)}
	for i, value := range values {
		key := fmt.Sprint("/registry/configmaps/default/x", i)
		s.write(sqlstore.Op{Type: sqlstore.OpPut, Key: key, Value: []byte(value)})
	}
	s.export(dir)
	files := contents(t, dir)
	for i := range values {
		if got := files[fmt.Sprintf("default/configmaps/x%d.yaml", i)]; !strings.Contains(got, "not a JSON object") {
			t.Errorf("value %d was exported as %q", i, got)
		}
	}
	var got struct{ Data string }
	check(t, yaml.Unmarshal([]byte(files["default/configmaps/control.yaml"]), &got))
	if got.Data != control {
		t.Errorf("data = %q, want %q", got.Data, control)
	}
	if got := files["default/widgets/long-key.yaml"]; !strings.Contains(got, "9007199254740993") {
		t.Errorf("long-key.yaml = %q", got)
	}
}

func TestExportHidesSecrets(t *testing.T) {
	s := newSource(t, 1)
	dir := t.TempDir()
	s.request.Command = "kubectl create secret generic s --from-literal=password=hushhush"
	s.put("secrets", "default", "s", "hushhush")
	s.put("bundles", "default", "b", map[string]any{"kind": "Secret", "stringData": map[string]any{"p": "hushhush"}})
	s.export(dir)
	if log := runGit(t, dir, "log", "-p"); strings.Contains(log, "hushhush") || !strings.Contains(log, "stringData") {
		t.Errorf("git log:\n%s", log)
	}
}

func TestExportEventsAndLeases(t *testing.T) {
	s := newSource(t, 1)
	dir := t.TempDir()
	s.put("configmaps", "default", "a", "1")
	s.put("events", "default", "e", "1")
	s.put("leases.coordination.k8s.io", "default", "l", "1")
	s.put("configmaps", "default", "a", "2")
	want := func(include bool, commits, files int) {
		t.Helper()
		result, err := gitexport.Export(t.Context(), s.Reader(), dir, gitexport.Options{IncludeEvents: include})
		check(t, err)
		if got := strings.Fields(runGit(t, dir, "ls-files")); result.Commits != commits || len(got) != files {
			t.Errorf("got %d commits and files %q, want %d and %d", result.Commits, got, commits, files)
		}
		wantClean(t, dir)
	}
	want(false, 2, 1)
	want(false, 0, 1)
	want(true, 1, 3)
	want(false, 1, 1)
	s.put("events", "default", "e", "2")
	s.apply(&sqlstore.Command{Compact: &sqlstore.Compact{Revision: s.Revision()}})
	want(false, 0, 1)
}

func TestExportReportsKeptFiles(t *testing.T) {
	s := newSource(t, 1)
	dir := t.TempDir()
	s.export(dir)
	const name = "default/configmaps/a.yaml"
	writeFile(t, dir, name, "mine")
	s.put("configmaps", "default", "a", "1")
	result, err := gitexport.Export(t.Context(), s.Reader(), dir, gitexport.Options{})
	if err != nil || !slices.Equal(result.Kept, []string{name}) {
		t.Errorf("kept %q, error %v; want %s", result.Kept, err, name)
	}
}
