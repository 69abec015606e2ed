//go:build unix

package e2e

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

func TestAChangedBinaryIsTestedAgain(t *testing.T) {
	binary := filepath.Join(t.TempDir(), "kuberow")
	t.Setenv("KUBEROW", binary)
	goTest := func(want string) {
		t.Helper()
		out, err := exec.Command("go", "test", "-vet=off", "./testdata/indirect").CombinedOutput()
		if !strings.Contains(string(out), want) {
			t.Fatalf("go test: %v; want %q in:\n%s", err, want, out)
		}
	}
	goTest("KUBEROW names no program")
	Must(t, os.WriteFile(binary, []byte("true\n"), 0o600))
	goTest("ok  ")
	goTest("(cached)")
	Must(t, os.WriteFile(binary, []byte("false\n"), 0o600))
	goTest("--- FAIL")
}

func TestAwaitReportsAnExit(t *testing.T) {
	p, err := Start(exec.Command("sh", "-c", "echo port $((40 + 40)) is in use >&2; exit 3"))
	Must(t, err)
	_, err = p.Await(Ready)
	if !errors.Is(err, ErrExited) || !strings.Contains(err.Error(), "(exit status 3)\nport 80 is in use") {
		t.Errorf("got %v, want the status and the output", err)
	}
	match, err := p.Await(`port (\d+)`)
	if err != nil || match[1] != "80" {
		t.Errorf("got %q, %v; want what it printed before it exited", match, err)
	}
}

func TestServeKillsTheServerAfterTheTest(t *testing.T) {
	cmd := exec.Command("sh", "-c", "echo starting; echo kuberow: ready >&2; exec sleep 600")
	t.Run("serve", func(t *testing.T) { Serve(t, cmd) })
	if got := cmd.ProcessState.String(); got != "signal: killed" {
		t.Errorf("the server's state is %s", got)
	}
}
