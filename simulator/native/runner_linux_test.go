package native

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"kuberow/internal/model/nodeos"
)

const wroteFiles = 7

func TestMain(m *testing.M) {
	Register(map[string]func(*Process) int{"write": func(p *Process) int {
		for _, dir := range []string{p.Scratch, p.Cache} {
			if os.WriteFile(dir+"/file", nil, 0o600) != nil {
				return 1
			}
		}
		return wroteFiles
	}})
	os.Exit(m.Run())
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func checkRuns(t *testing.T, r *Runner) {
	t.Helper()
	system := func(nodeos.Call) nodeos.Reply { return nodeos.Reply{} }
	status, err := r.Run(t.Context(), nodeos.Command{Args: []string{"write"}}, system)
	if status != wroteFiles || err != nil {
		t.Fatalf("got %d, %v", status, err)
	}
}

func TestRunsAfterTemporaryFilesAreRemoved(t *testing.T) {
	tmp := filepath.Join(t.TempDir(), "tmp")
	t.Setenv("TMPDIR", tmp)
	var r Runner
	checkRuns(t, &r)
	for _, removed := range []string{"cache", ".", ".."} {
		must(t, os.RemoveAll(filepath.Join(r.dir.path, removed)))
		checkRuns(t, &r)
	}
	r.Close()
	if left, err := os.ReadDir(tmp); len(left) > 0 || err != nil {
		t.Errorf("left %v, %v", left, err)
	}
}

func TestLeavesAnotherDirectoryWithItsNameAlone(t *testing.T) {
	t.Setenv("TMPDIR", t.TempDir())
	var r Runner
	checkRuns(t, &r)
	for _, next := range []func(){func() { checkRuns(t, &r) }, r.Close} {
		taken := r.dir.path
		must(t, os.RemoveAll(taken))
		must(t, os.Mkdir(taken, 0o700))
		next()
		if entries, err := os.ReadDir(taken); len(entries) > 0 || err != nil {
			t.Errorf("the other directory has %v, %v", entries, err)
		}
	}
}

func TestRunsAfterTheBinaryIsDeletedOrReplaced(t *testing.T) {
	original, err := originalBinary()
	must(t, err)
	if filepath.Base(original.path) != "disposable" {
		runInCopy(t, original.path)
		return
	}
	var r Runner
	defer r.Close()
	must(t, original.checkUnchanged())
	for _, change := range []func() error{
		func() error { return os.Remove(original.path) },
		func() error { return os.WriteFile(original.path, []byte("#!/bin/sh\n"), 0o700) },
	} {
		must(t, change())
		checkRuns(t, &r)
		if original.checkUnchanged() == nil {
			t.Error("other systems would not notice the change")
		}
	}
}

func runInCopy(t *testing.T, self string) {
	data, err := os.ReadFile(self)
	must(t, err)
	name := filepath.Join(t.TempDir(), "disposable")
	must(t, os.WriteFile(name, data, 0o700))
	if output, err := exec.Command(name, "-test.run=^"+t.Name()+"$").CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, output)
	}
}
