//go:build unix

package main

import (
	"context"
	"io"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/txtar"

	"kuberow/hack/figures"
	"kuberow/hack/figures/figurestest"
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
	commitAll    = "git add -A; git -c user.name=test -c user.email=test@example.com commit -qm change"
	printCommit  = "git rev-parse --short=7 HEAD"
	printStartup = `printf 'BenchmarkStartup-2 \t1\t%s ready-ms\t7 idle-MiB\t2 private-MiB\n' 3 1200 1100`
)

// newRepository changes to a new Git repository with a copy of the manual, and returns its commit.
func newRepository(t *testing.T) string {
	t.Setenv("GIT_CONFIG_GLOBAL", os.DevNull)
	t.Chdir(figurestest.Copy(t, "../.."))
	return shell(t, "git init -q; mkdir bin; echo bin >.gitignore; "+commitAll+"; "+printCommit)
}

func results(t *testing.T) map[string]figures.Result {
	t.Helper()
	store, err := figures.Load(".")
	must(t, err)
	return store.Results
}

func wantRuns(t *testing.T, want string) {
	t.Helper()
	if got := shell(t, "xargs <bin/ran; : >bin/ran"); got != want {
		t.Errorf("the steps %q ran, want %q", got, want)
	}
}

func TestRunResumesAndRepeatsNamedSteps(t *testing.T) {
	first := newRepository(t)
	steps := []step{
		{"docker", "echo docker >>bin/ran; cat bin/summary", readConformance},
		{"startup", "echo startup >>bin/ran; " + printStartup, readBenchmark("Startup")},
	}
	measure := func(names ...string) error { return run(t.Context(), steps, names, io.Discard) }
	wantError(t, measure("third"), `unknown step "third"`)
	wantError(t, measure(), "see bin/measure/docker.log")
	wantRuns(t, "docker startup")
	wantText(t, read(t, "docs/performance.md"), "ready after 1,100 ms", "at commit "+first+"\n")

	// Committing results does not outdate them, and they need no log.
	shell(t, commitAll+"; rm -r bin/measure; echo 'total 7 0 0 0' >bin/summary")
	must(t, measure())
	wantRuns(t, "docker")
	must(t, measure("startup"))
	wantRuns(t, "startup")

	shell(t, "touch main.go")
	wantError(t, measure(), "?? main.go")
	second := shell(t, commitAll+"; "+printCommit)
	must(t, measure("startup"))
	wantRuns(t, "startup")
	wantText(t, read(t, "docs/performance.md"), "at commit "+second+"\n")
	wantText(t, read(t, "docs/compatibility.md"), "| 7 of 7 |  | "+first)
	must(t, measure())
	wantRuns(t, "docker")
}

func TestInterruptionStopsTheStepsChildren(t *testing.T) {
	newRepository(t)
	shell(t, "mkfifo bin/started bin/stopped")
	const child = `trap 'echo stopped >bin/stopped; exit' TERM; sleep 60 & echo >bin/started; wait; : >bin/stopped`
	steps := []step{{"first", "(" + child + "); true", readSuite}, {"second", "false", readSuite}}
	ctx, interrupt := context.WithCancel(t.Context())
	done := make(chan error, 1)
	go func() { done <- run(ctx, steps, nil, io.Discard) }()
	read(t, "bin/started")
	interrupt()
	wantError(t, <-done, "interrupted")
	wantText(t, read(t, "bin/stopped"), "stopped")
}

func TestFailedTestsArePublishedAndNotRepeated(t *testing.T) {
	commit := newRepository(t)
	steps := []step{
		{"docker", `echo docker >>bin/ran; printf 'FAILED A\n  why\ntotal 6 1 0 0\n'; exit 1`, readConformance},
		{"fault", "echo fault >>bin/ran; echo '--- FAIL: A (1s)'; exit 1", readSuite},
		{"linear", `echo linear >>bin/ran; printf 'panic: test timed out\nFAIL\tA\t60.1s\n'; exit 1`, readSuite},
	}
	for range 2 {
		err := run(t.Context(), steps, nil, io.Discard)
		for _, s := range steps {
			wantError(t, err, s.name+": tests failed without a known cause")
			if got := results(t)[s.name].FailedTests; !slices.Equal(got, []string{"A"}) {
				t.Errorf("%s has the failed tests %q, want A", s.name, got)
			}
		}
	}
	wantRuns(t, "docker fault linear")
	wantText(t, read(t, "README.md"), "6 of 7")
	wantText(t, read(t, figures.ResultsDir+"/README.md"), "| **Failed** | "+commit+" |")
}

func TestBadRunsPublishNothing(t *testing.T) {
	newRepository(t)
	startup := readBenchmark("Startup")
	for want, s := range map[string]step{
		"does not match":         {"startup", "echo ok", startup},
		`no figure "ready-ms"`:   {"startup", "echo 'BenchmarkStartup 1 2 MB'", startup},
		"exit status 3":          {"startup", printStartup + "; exit 3", startup},
		"the source changed":     {"startup", printStartup + "; touch main.go", startup},
		"exit status 4":          {"fault", `printf 'FAIL\tA [build failed]\n'; exit 4`, readSuite},
		"no test passed":         {"docker", "echo 'total 0 0 0 9'", readConformance},
		"names 0 of the 2 tests": {"kubelet", "echo 'total 7 0 2 0'", readConformance},
		"recorded no result":     {"compare", "true", readComparison},
	} {
		wantError(t, run(t.Context(), []step{s}, nil, io.Discard), want)
		if changes := shell(t, "rm -f main.go; git status --porcelain"); changes != "" {
			t.Fatalf("%s changed files:\n%s", s.command, changes)
		}
	}
}

// TestManual writes a copy of the manual from samples of the steps' output. The archive's comment has text to expect.
func TestManual(t *testing.T) {
	archive, err := txtar.ParseFile("testdata/logs.txtar")
	must(t, err)
	commit := newRepository(t)
	must(t, txtar.Write(archive, "bin"))

	// make compare records its own result.
	comparison := results(t)[figures.Comparison]
	comparison.Origin = figures.Begin(t.Context(), ".")
	must(t, figures.Record(".", figures.Comparison, comparison))
	shell(t, "touch bin/compare.log")

	for _, s := range steps {
		s.command = "cat bin/" + s.name + ".log"
		err := run(t.Context(), []step{s}, []string{s.name}, io.Discard)
		if s.name == "kubelet" {
			wantError(t, err, "without a known cause")
		} else {
			must(t, err)
		}
	}
	for name, r := range results(t) {
		if r.Commit != commit || r.Date == "" || r.Machine == "" {
			t.Errorf("%s is not a step's result: %+v", name, r)
		}
	}
	if engines := results(t)["pods"].Engines; len(engines) != 1 {
		t.Errorf("an engine that starts twice must have one row: %v", engines)
	}
	manual := shell(t, "cat README.md docs/performance.md docs/compatibility.md "+figures.ResultsDir+"/README.md")
	wantText(t, manual, strings.Split(strings.TrimSpace(string(archive.Comment)), "\n")...)
}
