package smoke

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"kuberow/test/e2e"
)

const commandTimeout = 5 * time.Minute

// user has a home directory with a copy of the binary, in a path that needs quoting.
type user struct {
	t            *testing.T
	home, binary string
}

func newUser(t *testing.T) user {
	t.Helper()
	home := filepath.Join(t.TempDir(), "My Lábs")
	u := user{t: t, home: home, binary: filepath.Join(home, "kuberow")}
	if runtime.GOOS == "windows" {
		u.binary += ".exe"
	}
	// Copied, because Windows links a program into a lab only if both are on one volume.
	program, err := os.ReadFile(e2e.Kuberow(t))
	e2e.Must(t, err)
	e2e.Must(t, os.Mkdir(home, 0o700))
	e2e.Must(t, os.WriteFile(u.binary, program, 0o755))
	return u
}

func (u user) command(args ...string) *exec.Cmd {
	ctx, cancel := context.WithTimeout(u.t.Context(), commandTimeout)
	u.t.Cleanup(cancel)
	cmd := exec.CommandContext(ctx, u.binary, args...)
	cmd.Dir = u.home
	cmd.WaitDelay = time.Second
	cmd.Env = append(os.Environ(), "KUBECONFIG=", "KUBEROW_DATA_DIR=", "SHELL=/bin/sh")
	for _, name := range []string{"HOME", "USERPROFILE", "AppData", "LocalAppData", "XDG_CONFIG_HOME", "XDG_CACHE_HOME"} {
		cmd.Env = append(cmd.Env, name+"="+u.home)
	}
	return cmd
}

// run requires that the command succeeds and prints want. Its input is empty, so a shell that it starts exits at once.
func (u user) run(want string, args ...string) {
	u.t.Helper()
	if out, err := u.command(args...).CombinedOutput(); err != nil || !strings.Contains(string(out), want) {
		u.t.Fatalf("kuberow %s: %v; want %q in:\n%s", strings.Join(args, " "), err, want, out)
	}
}

var serveArgs = []string{"serve", "--secure-port=0", "--container-runtime=simulated"}

// serve waits for the ready line, and returns a function that kills the server.
func (u user) serve() (kill func()) {
	u.t.Helper()
	return e2e.Serve(u.t, u.command(serveArgs...)).Kill
}
