//go:build linux && engine

package lifecycle

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"kuberow/test/e2e"
)

// privateEngine points DOCKER_HOST at a dockerd in its own namespaces, and returns a function that restarts it.
// The shell commands in setup run in those namespaces first.
func privateEngine(t *testing.T, setup ...string) (restart func()) {
	dir, err := os.MkdirTemp("", "engine") // t.TempDir is too long for a socket's path
	e2e.Must(t, err)
	host := "unix://" + dir + "/sock"
	t.Setenv("DOCKER_HOST", host)
	var daemon *process
	start := func() {
		script := strings.Join(append(setup, `exec "$@"`), " && ")
		daemon = spawn(t, "unshare", "--net", "--mount", "sh", "-c", script, "sh",
			"dockerd", "--host", host, "--bridge=none",
			"--data-root", dir+"/data", "--exec-root", dir+"/run", "--pidfile", dir+"/pid",
			"--containerd-namespace=kuberow-test")
		eventually(t, "Server Version", func() string { return run("docker", "info") })
	}
	t.Cleanup(func() {
		daemon.stop()
		e2e.Must(t, os.RemoveAll(dir))
	})
	start()
	setUp(t)
	return func() { daemon.stop(); start() }
}

func TestPodsReturnAfterEngineRestarts(t *testing.T) {
	restart := privateEngine(t)
	c := newCluster(t).serve()
	c.deploy()
	c.awaitStarts("1")
	for _, starts := range []string{"2", "3", "4"} { // repeated, because back-offs would add up
		restart()
		began := time.Now()
		c.awaitStarts(starts)
		took := time.Since(began)
		t.Logf("the Service was back after %s", took)
		if took > 15*time.Second {
			t.Error("want at most 15 s")
		}
	}
}

func TestExplicitSubnetWaitsUntilItIsFree(t *testing.T) {
	privateEngine(t)
	run("docker", "network", "create", "--subnet=10.50.0.0/24", "other")
	c := newCluster(t).serve("--cluster-subnet=10.50.0.0/16")
	c.deploy()
	c.await("overlaps the network other", "describe nodes")
	c.await("NotReady", "get nodes")
	run("docker", "network", "rm", "other")
	c.awaitStarts("1")
	c.stop()
	want(t, c.kuberow("serve", "--secure-port=0", "--cluster-subnet=10.60.0.0/16"), "remove the network first")
	want(t, c.serve().kubectl("get pods -o wide"), "10.50.128.")
	c.awaitStarts("1")
}

func TestAFinishedJobSurvivesEngineRestarts(t *testing.T) {
	restart := privateEngine(t)
	c := newCluster(t).serve()
	c.finishJobsUnseen()
	restart()
	c.serve().awaitResults()
	want(t, c.kubectl("delete jobs --all --cascade=foreground"), "deleted")

	c.finishJobsUnseen()
	restart()
	want(t, c.kuberow("down"), "Kept exit codes")
	restart()
	c.serve().awaitResults()
}

func TestEngineShutdownAllowsTheGracePeriod(t *testing.T) {
	restart := privateEngine(t)
	c := newCluster(t).serve()
	c.create("saving.yaml")
	c.await("trapped", "logs saving")
	id := c.containerID("saving", "main")
	c.stop()
	restart()
	want(t, run("docker", "logs", id), "saved")
}

func TestUnremovableContainersBlockNothing(t *testing.T) {
	privateEngine(t)
	c := newCluster(t).serve()
	c.deploy()
	c.awaitStarts("1")
	c.stop()
	// The engine cannot delete the directory of a container that has an immutable file in it.
	root := strings.TrimSpace(run("docker", "info", "--format", "{{.DockerRootDir}}"))
	var pins []string
	unpin := func() { run("chattr", append([]string{"-i"}, pins...)...) }
	t.Cleanup(unpin)
	for id := range strings.FieldsSeq(run("docker", "ps", "--quiet", "--no-trunc")) {
		pin := filepath.Join(root, "containers", id, "pin")
		pins = append(pins, pin)
		e2e.Must(t, os.WriteFile(pin, nil, 0o600))
		run("chattr", "+i", pin)
		run("docker", "kill", id)
	}
	c.serve().awaitStarts("2")
	want(t, c.kubectl("delete pod web --grace-period=1 --timeout=1m"), "deleted")
	c.await("No resources", "get pods")
	c.stop()
	want(t, c.kuberow("down"), "They do not affect the cluster")
	c.serve().deploy()
	c.awaitStarts("3")
	c.stop()
	unpin()
	c.kuberow("down")
	if left := run("docker", "ps", "--all", "--quiet"); strings.TrimSpace(left) != "" {
		t.Errorf("these containers are left: %s", left)
	}
}
