// Package killercoda tests scenarios with the built binary.
package killercoda

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"kuberow/test/e2e"
	"kuberow/walkthrough/classroom/play/typist"
)

// user has a home directory, in which all commands run.
type user struct {
	testing.TB
	home string
}

func newUser(t testing.TB) user {
	if os.Getenv("KUBEROW_E2E") == "" {
		t.Skip("needs the built binary; run make test-long")
	}
	u := user{t, t.TempDir()}
	u.check(os.CopyFS(filepath.Join(u.home, "kiosk"), os.DirFS("../../examples/scenario")))
	return u
}

func (u user) check(err error) {
	u.Helper()
	if err != nil {
		u.Fatal(err)
	}
}

func (u user) write(name, text string) {
	u.check(os.MkdirAll(filepath.Dir(filepath.Join(u.home, name)), 0o700))
	u.check(os.WriteFile(filepath.Join(u.home, name), []byte(text), 0o600))
}

// step describes a scenario of one step on one node.
type step struct{ background, foreground, solution, verify string }

func (u user) writeScenario(dir string, s step) {
	u.write(dir+"/index.json", `{"backend": {"imageid": "kubernetes-kubeadm-1node"}, "details": {"steps": [
		{"text": "text.md", "background": "back.sh", "foreground": "fore.sh", "verify": "verify.sh"}]}}`)
	u.write(dir+"/text.md", "```\n"+s.solution+"\n```{{exec}}")
	u.write(dir+"/back.sh", s.background)
	u.write(dir+"/fore.sh", s.foreground)
	u.write(dir+"/verify.sh", s.verify)
}

func (u user) command(args ...string) *exec.Cmd {
	cmd := exec.CommandContext(u.Context(), e2e.Kuberow(u), args...)
	cmd.Dir = u.home
	cmd.Env = append(os.Environ(), "HOME="+u.home, "XDG_CONFIG_HOME=", "SHELL=/bin/sh")
	return cmd
}

// run returns a command's output, followed by its exit status.
func (u user) run(args ...string) string {
	cmd := u.command(args...)
	output, _ := cmd.CombinedOutput()
	return string(output) + cmd.ProcessState.String()
}

// want ignores how the text is wrapped.
func (u user) want(text string, parts ...string) {
	u.Helper()
	for _, part := range parts {
		if !strings.Contains(strings.Join(strings.Fields(text), " "), part) {
			u.Fatalf("missing %q in:\n%s", part, text)
		}
	}
}

// terminal is a user in a scenario's shell.
type terminal struct {
	user
	*typist.Typist
}

func (u user) open(args ...string) terminal {
	return terminal{u, typist.Sit(u.TB, u.command(append([]string{"lesson"}, args...)...))}
}

// prompt waits for the next prompt, and checks what precedes it.
func (t terminal) prompt(parts ...string) {
	t.Helper()
	t.want(t.Until("\nroot@")+t.Until("# "), parts...)
}

func (t terminal) enter(line string, parts ...string) {
	t.Helper()
	t.Type(line)
	t.prompt(parts...)
}

func (t terminal) leave() {
	t.Helper()
	t.Type("exit")
	t.want(t.End(), "Your work is saved")
}
