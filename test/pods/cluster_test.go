package pods

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/rogpeppe/go-internal/testscript"

	"kuberow/test/e2e"
)

const (
	onDocker      = "--container-runtime=docker"
	sharedMachine = "--separate-nodes=false"
)

var timeout = flag.Duration("wait", 5*time.Minute, "timeout for each condition that a script waits for")

type cluster struct {
	binary    string
	bin, data string
	docker    bool
	separate  bool
	stock     bool                              // its nodes run upstream's kubelet
	missing   func() (map[string]string, error) // the abilities that the engine lacks
}

// newCluster prepares the clients of a cluster whose data directory will be below dir.
func newCluster(t *testing.T, dir string) *cluster {
	c := &cluster{binary: e2e.Kuberow(t), bin: t.TempDir(), data: filepath.Join(dir, "data")}
	c.missing = sync.OnceValues(c.readMissing)
	e2e.Must(t, os.Symlink(c.binary, filepath.Join(c.bin, "kuberow")))
	e2e.Must(t, os.Symlink(e2e.Kubectl(t), filepath.Join(c.bin, "kubectl")))
	return c
}

// startCluster starts a server that is stopped, checked and removed after the test and its subtests.
func startCluster(t *testing.T, flags ...string) *cluster {
	c := newCluster(t, t.TempDir())
	c.docker = slices.Contains(flags, onDocker)
	c.separate = c.docker && !slices.Contains(flags, sharedMachine)
	server := e2e.Serve(t, c.kuberow(append([]string{"serve", "--secure-port=0", "--nodes=2"}, flags...)...))
	t.Cleanup(func() {
		_ = server.Stop(os.Interrupt) // the check below finds any damage
		err := run(c.kuberow("check"))
		if c.docker {
			err = errors.Join(err, run(c.kuberow("down", "--volumes")))
		}
		if err != nil {
			t.Error(err)
		}
		if t.Failed() {
			t.Logf("server log:\n%s", server.Output())
		}
	})
	return c
}

func (c *cluster) kuberow(args ...string) *exec.Cmd {
	return exec.Command(c.binary, append(args, "--data-dir", c.data)...)
}

func (c *cluster) run(t *testing.T, files []string, env map[string]string) {
	cache := t.TempDir()
	deadline, _ := t.Deadline()
	testscript.Run(t, testscript.Params{Files: files, Cmds: commands, Condition: c.condition, Deadline: deadline,
		Setup: func(e *testscript.Env) error {
			for name, value := range env {
				e.Setenv(name, value)
			}
			e.Setenv("PATH", c.bin+string(os.PathListSeparator)+e.Getenv("PATH"))
			e.Setenv("HOME", e.WorkDir)
			e.Setenv("KUBECACHEDIR", cache)
			e.Setenv("DATA", c.data)
			e.Setenv("GOGC", os.Getenv("GOGC"))
			e.Values["cluster"] = c
			e.Values["test"] = e.T()
			return c.createNamespace(t, e)
		},
	})
}

// createNamespace gives a script a namespace, and a kubeconfig that selects it.
func (c *cluster) createNamespace(t *testing.T, e *testscript.Env) error {
	namespace := strings.TrimPrefix(filepath.Base(e.WorkDir), "script-")
	e.Setenv("NS", namespace)
	e.Setenv("KUBECONFIG", filepath.Join(e.WorkDir, "kubeconfig"))
	config, err := os.ReadFile(filepath.Join(c.data, "kubeconfig"))
	if err != nil {
		return err
	}
	if err := os.WriteFile(e.Getenv("KUBECONFIG"), config, 0o600); err != nil {
		return err
	}
	e.Defer(func() {
		if err := run(kubectl(e.Getenv, "delete", "namespace", namespace, "--wait=false")); err != nil {
			t.Error(err)
		}
	})
	return errors.Join(
		run(kubectl(e.Getenv, "config", "set-context", "--current", "--namespace", namespace)),
		run(kubectl(e.Getenv, "create", "namespace", namespace)),
		run(kubectl(e.Getenv, "wait", "--for=create", "serviceaccount/default", "--timeout", timeout.String())),
	)
}

// kubectl returns a command that uses the kubeconfig in a script's environment.
func kubectl(getenv func(string) string, args ...string) *exec.Cmd {
	cmd := exec.Command(os.Getenv("KUBECTL"), args...)
	for _, name := range []string{"HOME", "KUBECONFIG", "KUBECACHEDIR"} {
		cmd.Env = append(cmd.Env, name+"="+getenv(name))
	}
	return cmd
}

func run(cmd *exec.Cmd) error {
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("%s: %w\n%s", cmd, err, out)
	}
	return nil
}

// poll reports whether the condition became true in time. It backs off, because most conditions start a process.
func poll(condition func() bool) bool {
	deadline := time.Now().Add(*timeout)
	for delay := 200 * time.Millisecond; !condition(); delay = min(2*delay, 2*time.Second) {
		if time.Now().After(deadline) {
			return false
		}
		time.Sleep(delay)
	}
	return true
}
