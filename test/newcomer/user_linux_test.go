package newcomer

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"kuberow/test/e2e"
	"kuberow/walkthrough/classroom/play/typist"
)

const patience = 3 * time.Minute

// user has a home directory that contains only ./kuberow, and no Docker.
type user struct {
	t    *testing.T
	home string
}

func newUser(t *testing.T) user {
	t.Helper()
	u := user{t, t.TempDir()}
	e2e.Must(t, os.Symlink(e2e.Kuberow(t), u.path("kuberow")))
	return u
}

func eventually(t *testing.T, want string, get func() string) {
	t.Helper()
	e2e.Must(t, e2e.Retry(patience, func() error {
		if got := get(); !strings.Contains(got, want) {
			return fmt.Errorf("want %q in:\n%s", want, got)
		}
		return nil
	}))
}

func (u user) path(name string) string { return filepath.Join(u.home, name) }

// start runs a command line in a new terminal. stop interrupts it, and requires a clean exit.
func (u user) start(line string) (terminal *typist.Typist, stop func()) {
	u.t.Helper()
	cmd := u.command(line)
	terminal = typist.Sit(u.t, cmd)
	return terminal, func() {
		u.t.Helper()
		e2e.Must(u.t, cmd.Process.Signal(os.Interrupt))
		rest := terminal.End()
		if err := cmd.Wait(); err != nil {
			u.t.Fatalf("%s: %v\n%s", line, err, rest)
		}
	}
}

// run returns what a command line printed on a terminal, which must contain want.
func (u user) run(line, want string) string {
	u.t.Helper()
	terminal, _ := u.start(line)
	return terminal.Until(want) + terminal.End()
}

func (u user) command(line string) *exec.Cmd {
	cmd := exec.Command("/bin/sh", "-c", "exec env "+line)
	cmd.Dir = u.home
	cmd.Env = []string{
		"HOME=" + u.home, "PATH=" + u.path("bin") + ":/usr/bin:/bin", "TMPDIR=" + os.TempDir(),
		"SHELL=/bin/sh", "PAGER=cat", "NO_COLOR=1", "DOCKER_HOST=unix://" + u.path("absent"),
	}
	return cmd
}

// serve starts a cluster, and returns its welcome.
func (u user) serve(line string) (welcome string, stop func()) {
	u.t.Helper()
	terminal, stop := u.start(line)
	return terminal.Until("/kubeconfig\n"), stop
}

const serveLine = "./kuberow serve --secure-port=0"
