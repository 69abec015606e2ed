package integration

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"kuberow/walkthrough/classroom/play"
	"kuberow/walkthrough/classroom/play/typist"
)

// hostile is what a person's shell may do at its start: all of it points to a cluster at work.
const hostile = `
export KUBECONFIG=$HOME/work PATH=$HOME/bin:$PATH
kubectl() { "$HOME/bin/kubectl" "$@"; }
alias kubectl="$HOME/bin/kubectl --context work"
PROMPT_COMMAND='export KUBECONFIG=$HOME/work PATH=$HOME/bin:$PATH'
exec "$HOME/bin/kubectl"
`

// home gives a home directory whose shells are hostile. The kubectl of it says "work".
func home(t *testing.T, files ...string) string {
	t.Helper()
	dir := t.TempDir()
	write := func(name, text string) {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.Mkdir(filepath.Join(dir, "bin"), 0o700); err != nil {
		t.Fatal(err)
	}
	write("bin/kubectl", "#!/bin/sh\necho work\n")
	for _, name := range files {
		write(name, hostile)
	}
	return dir
}

// The test starts itself, for a desk's terminal is that of its process.
const atTerminal = "KUBEROW_TEST_SHELL"

func TestTheTerminalKnowsNoClusterButItsOwn(t *testing.T) {
	if shell := os.Getenv(atTerminal); shell != "" {
		heard := func(_ context.Context, words []string, status int) string {
			return fmt.Sprintf("heard %q, %d\n", words, status)
		}
		d := open(t, "")
		if err := d.Terminal(t.Context(), play.Terminal{Shell: shell, Prompt: "desk", Heard: heard}); err != nil {
			fmt.Println("refused:", err)
		}
		if err := d.Close(); err != nil {
			t.Fatal(err)
		}
		return
	}
	t.Parallel()
	for _, shell := range []string{"bash", "sh", "zsh"} {
		path, err := exec.LookPath(shell)
		if err != nil {
			t.Logf("%s is not here", shell)
			continue
		}
		t.Run(shell, func(t *testing.T) {
			dir := home(t, ".bashrc", ".zshrc", ".shrc")
			self := exec.Command("/proc/self/exe", "-test.run=^TestTheTerminalKnowsNoClusterButItsOwn$", "-test.v")
			self.Env = append(os.Environ(), atTerminal+"="+path, "HOME="+dir, "ENV="+dir+"/.shrc")
			p := typist.Sit(t, self)
			p.Until("desk $ ")
			for line, want := range map[string]string{
				"kubectl get deployments":     `heard ["kubectl" "get" "deployments"], 0`,
				"kubectl get pod nobody":      `heard ["kubectl" "get" "pod" "nobody"], 1`,
				"kuberow kubectl get pod all": `heard ["kubectl" "get" "pod" "all"], 1`,
				"sqlite3 .kuberow/cluster.db \"SELECT count(*) AS pods FROM pods\"": `heard ["sqlite3" ".kuberow/cluster.db" "SELECT count(*) AS pods FROM pods"], 0`,
			} {
				p.Type(line)
				if got := p.Until("desk $ "); !strings.Contains(got, want) || strings.Contains(got, "work") {
					t.Errorf("%s: got\n%s", line, got)
				}
			}
			p.Type("exit 3")
			if end := p.End(); !strings.Contains(end, "PASS") {
				t.Errorf("the desk was not left in order:\n%s", end)
			}
		})
	}
}

func TestATerminalWithAnotherKubectlDoesNotOpen(t *testing.T) {
	t.Parallel()
	dir := home(t)
	if err := os.WriteFile(filepath.Join(dir, ".bashrc"), []byte("readonly PATH=$HOME/bin:$PATH\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	self := exec.Command("/proc/self/exe", "-test.run=^TestTheTerminalKnowsNoClusterButItsOwn$", "-test.v")
	self.Env = append(os.Environ(), atTerminal+"=/bin/bash", "HOME="+dir)
	if end := typist.Sit(t, self).End(); !strings.Contains(end, "refused: /bin/bash would run a different kubectl") {
		t.Errorf("got\n%s", end)
	}
}

// Commands such as kuberow lesson next close the shell while they are still running in it.
func TestAShellClosesQuietly(t *testing.T) {
	t.Parallel()
	d := open(t, t.TempDir())
	defer closed(t, d)
	attended, done := play.Attended(t.Context()) // as a session does; under nohup, the shell would ignore SIGHUP
	defer done()
	for _, name := range []string{"bash", "zsh"} {
		path, err := exec.LookPath(name)
		if err != nil {
			t.Logf("%s is not installed", name)
			continue
		}
		ctx, hangUp := context.WithCancel(attended)
		shell, err := d.Shell(ctx, play.Terminal{Shell: path, Prompt: "desk"})
		if err != nil {
			t.Fatal(err)
		}
		shell.Env = append(shell.Env, "HOME="+t.TempDir())
		p := typist.Sit(t, shell)
		p.Until("desk $ ")
		p.Type("sh -c 'echo star$0; read line' ted")
		p.Until("started")
		hangUp()
		if end := p.End(); strings.Contains(end, "jobs") {
			t.Errorf("%s printed %q", name, end)
		}
	}
}
