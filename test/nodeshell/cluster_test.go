// Package nodeshell tests the programs in a simulated node's shell, with the built binary.
package nodeshell

import (
	"bufio"
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"

	"kuberow/internal/model/nodeos"
	"kuberow/simulator/ssh"
	"kuberow/test/e2e"
)

const timeout = 3 * time.Minute

type cluster struct {
	data   string
	config *rest.Config
}

func startCluster(t testing.TB, env ...string) *cluster {
	c := &cluster{data: filepath.Join(t.TempDir(), "data")}
	tmp := t.TempDir()
	cmd := exec.Command(e2e.Kuberow(t), "serve", "--data-dir", c.data, "--secure-port=0", "--nodes=1",
		"--container-runtime=simulated", "--system-pods")
	cmd.Env = append(cmd.Environ(), append(env, "TMPDIR="+tmp)...)
	server := e2e.Serve(t, cmd)
	t.Cleanup(func() {
		e2e.Must(t, server.Stop(os.Interrupt))
		if left, _ := filepath.Glob(tmp + "/kuberow-node-*"); left != nil {
			t.Errorf("the server left %v", left)
		}
	})
	var err error
	c.config, err = clientcmd.BuildConfigFromFlags("", filepath.Join(c.data, "kubeconfig"))
	e2e.Must(t, err)
	return c
}

func readUntil(t testing.TB, r *bufio.Reader, want string) {
	t.Helper()
	for seen := ""; !strings.HasSuffix(seen, want); {
		char, _, err := r.ReadRune()
		if err != nil {
			t.Fatalf("%v before %q in:\n%s", err, want, seen)
		}
		seen += string(char)
	}
}

func (c *cluster) session(t testing.TB, s nodeos.Session) (int, error) {
	ctx, cancel := context.WithTimeout(t.Context(), timeout)
	defer cancel()
	return ssh.Run(ctx, c.config, nodeos.ControlPlane, s)
}

// run returns a script's output, with a line for each thing that was missing.
func (c *cluster) run(t testing.TB, script string) string {
	t.Helper()
	var out strings.Builder
	_, err := c.session(t, nodeos.Session{
		Command: script, Stdout: &out, Stderr: &out,
		Missing: func(what string) { out.WriteString("missing: " + what + "\n") },
		Kuberow: func(_ context.Context, args []string) ([]byte, int) { return []byte(strings.Join(args, "+")), 3 },
	})
	if err != nil {
		t.Fatalf("%s: %v after:\n%s", script, err, &out)
	}
	return out.String()
}

// example is a script and a part of its output.
type example struct{ script, want string }

func (c *cluster) check(t testing.TB, examples []example) {
	t.Helper()
	for _, e := range examples {
		if got := c.run(t, e.script); !strings.Contains(got, e.want) || strings.Contains(got, secret) {
			t.Errorf("%s\ngot:\n%.900s\nwant: %s", e.script, got, e.want)
		}
	}
}
