//go:build unix

package lifecycle

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"kuberow/test/e2e"
)

// copyOf copies a stopped cluster's directory.
func copyOf(c *cluster) *cluster {
	other := &cluster{t: c.t, dir: filepath.Join(c.t.TempDir(), "copy")}
	e2e.Must(c.t, os.CopyFS(other.dir, os.DirFS(c.dir)))
	c.t.Cleanup(func() {
		if other.process != nil {
			other.stop()
		}
	})
	return other
}

func (c *cluster) wantRejected(part string, flags ...string) {
	c.t.Helper()
	eventually(c.t, "kuberow: ", c.serve(flags...).Output) // an error, or the ready line
	want(c.t, c.stop(), part)
}

const auto = "--container-runtime=auto"

func TestCopyLeavesTheOriginalAlone(t *testing.T) {
	setUp(t)
	c := newCluster(t).serve()
	c.deploy()
	c.awaitStarts("1")
	c.stop()

	t.Log("the original exists")
	copied := copyOf(c)
	copied.wantRejected("is a copy of")
	want(t, copied.kuberow("down", "--volumes"), "nothing was removed")

	t.Log("the original was moved, and has not run since")
	home := c.dir
	c.dir += "-moved"
	e2e.Must(t, os.Rename(home, c.dir))
	copied.wantRejected("may be a copy", auto)
	want(t, copied.kuberow("down", "--volumes"), "nothing was removed")
	c.serve(auto).awaitStarts("1")
	copied.wantRejected("is a copy of")
	c.stop()

	t.Log("a copy replaces the original, as after a move to another file system")
	e2e.Must(t, os.RemoveAll(c.dir))
	c.dir = copied.dir + "-kept"
	e2e.Must(t, os.Rename(copied.dir, c.dir))
	c.serve().awaitStarts("1")
	c.stop()

	t.Log("down works in a moved directory")
	e2e.Must(t, os.Rename(c.dir, home))
	c.dir = home
	if out := c.kuberow("down", "--volumes"); !strings.Contains(out, "Removing") || strings.Contains(out, "Kept") {
		t.Error(out)
	}
}

func TestServerWaitsForItsEngine(t *testing.T) {
	setUp(t)
	socket, local := strings.CutPrefix(cmp.Or(os.Getenv("DOCKER_HOST"), "unix:///var/run/docker.sock"), "unix://")
	if !local {
		t.Skip("needs an engine with a Unix socket")
	}
	dir, err := os.MkdirTemp("", "engine") // t.TempDir is too long for a socket's path
	e2e.Must(t, err)
	t.Cleanup(func() { e2e.Must(t, os.RemoveAll(dir)) })
	c := newCluster(t).serve()
	c.deploy()
	c.awaitStarts("1")
	c.stop()

	t.Setenv("DOCKER_HOST", "unix://"+dir+"/sock")
	c.serve(auto).await("container runtime is down", "describe nodes")
	eventually(t, "waiting for Docker", c.Output)
	const ready = `get pod web -o jsonpath={.status.conditions[?(@.type=="Ready")].status}`
	c.await("False", ready)
	want(t, c.kubectl("create job fails --image="+image+" -- false"), "created")
	c.await("Pending", "get pods -l job-name=fails")

	e2e.Must(t, os.Symlink(socket, dir+"/sock"))
	c.await("Error", "get pods -l job-name=fails")
	c.await("True", ready)
	c.awaitStarts("1")
}

func TestInheritedLabelsDoNotMakeAPod(t *testing.T) {
	setUp(t)
	c := newCluster(t).serve()
	c.deploy()
	c.awaitStarts("1")
	id := c.kubectl("get pod web -o jsonpath={.status.containerStatuses[0].containerID}")
	id = strings.TrimPrefix(id, "docker://")
	own := "users-own-" + id[:12]
	want(t, run("docker", "commit", id, own), "sha256:")
	t.Cleanup(func() { t.Log(run("docker", "rm", "-f", own), run("docker", "rmi", own)) })
	run("docker", "run", "-d", "--network=none", "--name", own, "--entrypoint=sleep", own, "9999")

	want(t, c.kubectl("delete pod web --grace-period=1"), "deleted")
	c.stop()
	want(t, c.kuberow("down", "--volumes"), "Removing")
	want(t, run("docker", "inspect", "--format={{.State.Status}}", own), "running")
}

func TestPodsShareAHostPort(t *testing.T) {
	setUp(t)
	c := newCluster(t).serve("--nodes=2", "--separate-nodes=false")
	c.await("serviceaccount/default", "get serviceaccounts -o name")
	port := 20000 + os.Getpid()%10000
	manifest := filepath.Join(t.TempDir(), "daemonset.yaml")
	e2e.Must(t, os.WriteFile(manifest, fmt.Appendf(nil, `apiVersion: apps/v1
kind: DaemonSet
metadata: {name: web}
spec:
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      terminationGracePeriodSeconds: 0
      containers:
      - name: web
        image: %s
        command: [sh, -c, 'cd /tmp; echo version=$VERSION >index.html; exec httpd -f']
        env: [{name: VERSION, value: "1"}]
        ports: [{containerPort: 80, hostPort: %d}]
`, image, port), 0o600))
	fetch := func() string {
		return run("docker", "run", "--rm", "--network=host", image,
			"busybox", "timeout", "3", "wget", "-qO-", fmt.Sprint("127.0.0.1:", port))
	}
	want(t, c.kubectl("create -f "+manifest), "created")
	want(t, c.kubectl("rollout status daemonset/web --timeout=3m"), "successfully")
	eventually(t, "version=1", fetch)
	wantNo(t, run("docker", "ps", "--format={{.Ports}}"), fmt.Sprint("0.0.0.0:", port))

	t.Log("the pod that waits takes over when the other stops")
	publisher := func() string {
		for line := range strings.Lines(run("docker", "ps", `--format={{.Label "kuberow.dev/node"}} {{.Names}} {{.Ports}}`)) {
			if strings.Contains(line, fmt.Sprint(":", port, "->")) {
				return line
			}
		}
		return ""
	}
	node, _, _ := strings.Cut(publisher(), " ")
	want(t, c.kubectl("taint node "+node+" drained:NoExecute"), "tainted")
	eventually(t, "-port-", publisher)
	eventually(t, "version=1", fetch)

	t.Log("a rollout replaces the forwarder")
	want(t, c.kubectl("set env daemonset/web VERSION=2"), "updated")
	want(t, c.kubectl("rollout status daemonset/web --timeout=3m"), "successfully")
	eventually(t, "version=2", fetch)
}
