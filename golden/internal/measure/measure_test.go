//go:build unix

package main

import (
	"context"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/txtar"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func read(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	must(t, err)
	return string(text)
}

func shell(t *testing.T, script string) string {
	t.Helper()
	out, err := exec.CommandContext(t.Context(), "sh", "-ec", script).CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v\n%s", script, err, out)
	}
	return strings.TrimSpace(string(out))
}

func wantError(t *testing.T, err error, part string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), part) {
		t.Errorf("got error %v, want one with %q", err, part)
	}
}

func wantText(t *testing.T, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			t.Errorf("%q is missing from:\n%s", part, text)
		}
	}
}

const (
	commitAll = "git add -A; git -c user.name=test -c user.email=test@example.com commit -qm change"
	twoBlocks = `above
<!-- begin make measure: first -->old first<!-- end make measure -->
<!-- begin make measure: second -->old second<!-- end make measure -->
below`
	twoTemplates = `{{define "first"}}{{(step "first").Median "A" "ms"}} ms at {{commit}}{{end}}
{{define "second"}}{{(step "second").Conformance}}{{end}}`
)

// newRepository changes to a new Git repository, and returns its commit.
func newRepository(t *testing.T) string {
	t.Setenv("GIT_CONFIG_GLOBAL", os.DevNull)
	t.Chdir(t.TempDir())
	must(t, os.WriteFile("README.md", []byte(twoBlocks), 0o600))
	return shell(t, "git init -q; echo bin >.gitignore; "+commitAll+"; git rev-parse --short=7 HEAD")
}

func TestRunResumes(t *testing.T) {
	commit := newRepository(t)
	steps := []step{
		{"second", "echo second >>bin/ran; cat bin/summary"},
		{"first", `echo first >>bin/ran; printf 'BenchmarkA-2 \t1\t%s ms\n' 3 1200 1100`},
	}
	measure := func() error { return run(t.Context(), steps, twoTemplates, nil, io.Discard) }
	wantError(t, measure(), "second.unfinished.log")
	wantText(t, read(t, "README.md"), "above\n", "\n\n1,100 ms at "+commit+"\n\n", "old second", "\nbelow")

	// A commit that changes only the manual keeps the results.
	shell(t, commitAll+"; echo 'total 7 0 1 0' >bin/summary")
	must(t, measure())
	wantText(t, read(t, "README.md"), "ms at "+commit, "7 of 8")
	if got := read(t, "bin/ran"); got != "second\nfirst\nsecond\n" {
		t.Errorf("these steps ran:\n%s", got)
	}

	shell(t, "touch main.go")
	wantError(t, measure(), "?? main.go")
	commit = shell(t, commitAll+"; git rev-parse --short=7 HEAD")
	must(t, measure())
	wantText(t, read(t, "README.md"), "ms at "+commit)
}

func TestInterruptionStopsTheStepsChildren(t *testing.T) {
	newRepository(t)
	shell(t, "mkdir bin; mkfifo bin/started bin/stopped")
	const child = `trap 'echo stopped >bin/stopped; exit' TERM; sleep 60 & echo >bin/started; wait; : >bin/stopped`
	steps := []step{{"first", "(" + child + "); true"}, {"second", "false"}}
	ctx, interrupt := context.WithCancel(t.Context())
	done := make(chan error, 1)
	go func() { done <- run(ctx, steps, twoTemplates, nil, io.Discard) }()
	read(t, "bin/started")
	interrupt()
	wantError(t, <-done, "interrupted")
	wantText(t, read(t, "bin/stopped"), "stopped")
}

func TestFailedTestsArePublishedAndNotRepeated(t *testing.T) {
	newRepository(t)
	steps := []step{{"first", "false"}, {"second", "echo ran >>bin/ran; echo 'total 6 1 1 0'; exit 1"}}
	for range 2 {
		wantError(t, run(t.Context(), steps, twoTemplates, []string{"second"}, io.Discard), "without a known cause")
	}
	wantText(t, read(t, "README.md"), "old first", "6 of 8")
	if got := read(t, "bin/ran"); got != "ran\n" {
		t.Errorf("want one run, got %q", got)
	}
}

func TestBadRunsPublishNothing(t *testing.T) {
	for command, want := range map[string]string{
		"echo 'BenchmarkA 1 2 MB'":                "does not match",
		"echo 'BenchmarkA 1 2 ms'; touch main.go": "the source changed",
	} {
		newRepository(t)
		steps := []step{{"first", command}, {"second", "false"}}
		wantError(t, run(t.Context(), steps, twoTemplates, []string{"first"}, io.Discard), want)
		wantError(t, run(t.Context(), steps, twoTemplates, []string{"third"}, io.Discard), `unknown step "third"`)
		if got := read(t, "README.md"); got != twoBlocks {
			t.Errorf("%s changed the page:\n%s", command, got)
		}
	}
}

// TestManual writes a copy of the manual from samples of the steps' output. The archive's comment has text to expect.
func TestManual(t *testing.T) {
	archive, err := txtar.ParseFile("testdata/logs.txtar")
	must(t, err)
	l := logs{t.TempDir(), "abc1234", steps}
	must(t, txtar.Write(archive, l.dir))
	root := t.TempDir()
	must(t, os.CopyFS(filepath.Join(root, "docs"), os.DirFS("../../../docs")))
	must(t, os.WriteFile(filepath.Join(root, "README.md"), []byte(read(t, "../../../README.md")), 0o600))
	t.Chdir(root)

	var stale, manual strings.Builder
	must(t, publish(l, figures, &stale))
	if stale.Len() > 0 {
		t.Error(stale.String())
	}
	paths, err := pages()
	must(t, err)
	for _, path := range paths {
		manual.WriteString(read(t, path))
	}
	placed := []string{"", "source", "suite", "systems", "tables"} // parts of other templates
	for _, b := range block.FindAllStringSubmatch(manual.String(), -1) {
		wantText(t, b[0], l.commit)
		placed = append(placed, b[2])
		t.Log(b[0])
	}
	templates, err := parseFigures(l, figures)
	must(t, err)
	var defined []string
	for _, template := range templates.Templates() {
		defined = append(defined, template.Name())
	}
	slices.Sort(placed)
	slices.Sort(defined)
	if !slices.Equal(placed, defined) {
		t.Errorf("each template needs one block:\ntemplates %q\nblocks    %q", defined, placed)
	}
	wantText(t, manual.String(), strings.Split(strings.TrimSpace(string(archive.Comment)), "\n")...)
}
