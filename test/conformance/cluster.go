package main

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// cluster is a control plane for one group of tests.
type cluster struct {
	options
	dir        string
	host, port string // of the API server
	network    string // the path of the test bed's network namespace, if there is one
}

func (c *cluster) data() string { return filepath.Join(c.dir, "data") }

func (c *cluster) kubeconfig() string {
	if c.upstream != "" {
		return filepath.Join(c.dir, "admin.conf")
	}
	return filepath.Join(c.data(), "kubeconfig")
}

// command returns a command that can reach the API server.
func (c *cluster) command(ctx context.Context, name string, args ...string) *exec.Cmd {
	if c.network != "" {
		name, args = "nsenter", append([]string{"--net=" + c.network, name}, args...)
	}
	return exec.CommandContext(ctx, name, args...)
}

func (c *cluster) start(ctx context.Context) (stop func(), err error) {
	if c.kubelet() {
		return c.startTestbed(ctx)
	}
	args := []string{"serve", "--data-dir", c.data(), "--secure-port=0", "--nodes=2", "--container-runtime", c.runtime}
	server := exec.Command(c.kuberow, append(args, c.serveFlags...)...)
	return startDaemon(ctx, server, filepath.Join(c.dir, "kuberow.log"), "kuberow: ready")
}

// test starts the cluster, runs the tests and checks the database. A failed test is not an error here.
func (c *cluster) test(ctx context.Context, g group, results string) error {
	if err := os.Mkdir(c.dir, 0o755); err != nil {
		return err
	}
	stop, err := c.start(ctx)
	if err != nil {
		return err
	}
	defer stop()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	if c.simulated() {
		if err := c.runServers(ctx); err != nil {
			return err
		}
	}
	if c.upstream != "" {
		return c.runGinkgo(ctx, g, results)
	}
	go c.compactPeriodically(ctx)
	run := c.runGinkgo
	if c.gateway() {
		run = c.runGateway
	}
	if err := run(ctx, g, results); err != nil {
		return err
	}
	if out, err := exec.Command(c.kuberow, "check", "--data-dir", c.data()).CombinedOutput(); err != nil {
		return fmt.Errorf("check %s: %w\n%s", c.data(), err, out)
	}
	return nil
}

func (c *cluster) runGinkgo(ctx context.Context, g group, results string) error {
	kubectl, err := exec.LookPath(c.kubectl)
	if err == nil {
		kubectl, err = filepath.Abs(kubectl) // Ginkgo changes the working directory
	}
	if err != nil {
		return err
	}
	log, err := os.Create(filepath.Join(c.dir, "tests.log"))
	if err != nil {
		return err
	}
	defer log.Close()
	cmd := c.command(ctx, filepath.Join(c.tools, "ginkgo"),
		"--procs", strconv.Itoa(min(g.workers, len(g.tests))), "--focus", g.focus(),
		"--seed=1", "--timeout=4h", "--no-color", "--silence-skips", c.tests, "--",
		"--kubeconfig", c.kubeconfig(), "--kubectl-path", kubectl, "--provider=local", "--disable-log-dump",
		"--results-dir", results, "--spec-timeout", c.timeout.String())
	cmd.Env = append(os.Environ(), "KUBECACHEDIR="+filepath.Join(c.dir, "cache"))
	cmd.Stdout = log
	cmd.Stderr = log
	runErr := cmd.Run()
	if cmd.ProcessState == nil { // failed tests are reported from their results
		return fmt.Errorf("run tests: %w", runErr)
	}
	return ctx.Err()
}

// compactPeriodically compacts as upstream's API server does, because one test waits for a list to expire. Five
// minutes is upstream's period; a shorter one shortens that test.
func (c *cluster) compactPeriodically(ctx context.Context) {
	for {
		if err := c.compactAfter(ctx, 2*time.Minute); err != nil {
			if ctx.Err() == nil {
				fmt.Fprintln(os.Stderr, "conformance: compact:", err)
			}
			return
		}
	}
}

// compactAfter waits, and then compacts up to the revision from before the wait.
func (c *cluster) compactAfter(ctx context.Context, delay time.Duration) error {
	get := c.command(ctx, c.kubectl, "--kubeconfig", c.kubeconfig(), "get", "--raw=/api/v1/nodes?limit=1")
	out, err := get.Output()
	if err != nil {
		return err
	}
	var list metav1.PartialObjectMetadataList
	if err := json.Unmarshal(out, &list); err != nil {
		return err
	}
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-time.After(delay):
	}
	compact := c.command(ctx, c.kuberow, "compact", list.ResourceVersion, "--data-dir", c.data())
	if out, err := compact.CombinedOutput(); err != nil {
		return fmt.Errorf("%w: %s", err, out)
	}
	return nil
}
