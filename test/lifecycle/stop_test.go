//go:build unix

package lifecycle

import (
	"os"
	"strings"
	"testing"

	"kuberow/test/e2e"
)

func wantNo(t *testing.T, got, part string) {
	t.Helper()
	if strings.Contains(got, part) {
		t.Fatalf("want no %q in:\n%s", part, got)
	}
}

func (c *cluster) create(file string) {
	c.await("serviceaccount/default", "get serviceaccounts -o name")
	wantNo(c.t, c.kubectl("create -f testdata/"+file), "exit status")
}

func TestDownStopsContainersInOrder(t *testing.T) {
	setUp(t)
	c := newCluster(t).serve()
	c.create("stopping.yaml")
	c.await("trapped", "logs db -c main")
	c.await("trapped", "logs db -c second")
	c.await("main\n", "exec db -c first -- busybox timeout 3 wget -qO- db.default.svc.cluster.local.")
	c.await("Running", "get pod deaf")
	c.stop()

	out := c.kuberow("down")
	want(t, out, "for default/db/first, default/db/main, default/db/second and 1 more to stop")
	want(t, out, "Killed default/deaf/main, which did not stop within 3s")
	wantNo(t, out, "Killed default/db")
	wantNo(t, out, "exit status")
	c.serve().await("trapped", "logs db -c main")
	want(t, c.kubectl("logs db -c main"), "found: main second first.")
	wantNo(t, c.kubectl("get events"), "VolumeLost")
	c.stop()
	wantNo(t, c.purge(), "exit status")
}

func TestInterruptedDownKillsNothing(t *testing.T) {
	setUp(t)
	c := newCluster(t).serve()
	c.create("slow.yaml")
	c.await("trapped", "logs slow")
	c.await("Running", "get pod slow")
	id := c.kubectl("get pod slow -o jsonpath={.status.containerStatuses[0].containerID}")
	id = strings.TrimPrefix(id, "docker://")
	c.stop()

	down := spawn(t, e2e.Kuberow(t), "down", "--data-dir", c.dir)
	defer down.stop()
	eventually(t, "signaled", func() string { return run("docker", "logs", id) })
	if down.Stop(os.Interrupt) == nil {
		t.Error("an interrupted down reported success")
	}
	want(t, down.Output(), "kuberow: interrupted")
	want(t, run("docker", "inspect", "--format={{.State.Status}}", id), "running")

	t.Log("a pod whose data is deleted anyway gets the minimum grace period")
	want(t, c.kuberow("down", "--volumes"), "Killed default/slow/main, which did not stop within 2s")
}

func TestALostVolumeIsReported(t *testing.T) {
	setUp(t)
	const warned = "get events --field-selector=reason=VolumeLost,type=Warning"
	c := newCluster(t).serve()
	c.create("claims.yaml")
	c.deploy()
	c.awaitStarts("1")
	c.await("Bound", "get pvc unused")
	c.await("kuberow.dev/volume-created", "get pv -o yaml")
	want(t, c.kubectl("delete pod web"), "deleted")
	want(t, c.kubectl(warned), "No resources")
	c.stop()
	wantNo(t, c.purge(), "exit status")

	c.serve().await("persistentvolumeclaim/data", warned)
	c.deploy()
	c.await("pod/web", warned)
	c.awaitStarts("1")
	wantNo(t, c.kubectl(warned), "unused")
}

func TestStopKeepsLogsAndFiles(t *testing.T) {
	setUp(t)
	c := newCluster(t).serve()
	c.create("scratch.yaml")
	c.await("found: .", "logs scratch")
	id := c.containerID("scratch", "main")
	want(t, c.kuberow("stop"), "stop it first")
	want(t, c.stop(), "kuberow stop --data-dir "+c.dir)
	want(t, copyOf(c).kuberow("stop"), "nothing was stopped")

	want(t, c.kuberow("stop"), "is stopped")
	wantNo(t, run("docker", "ps", owned(id)), "kuberow-")
	want(t, run("docker", "logs", id), "saved")
	c.serve().await("found: saved.", "logs scratch")
	c.await("code=0", "get pod scratch -o jsonpath=code={..lastState.terminated.exitCode}")

	t.Log("down keeps nothing of a pod that always restarts")
	c.stop()
	want(t, c.kuberow("down"), "Kept persistent volumes: 1. ") // the node's disk
	wantNo(t, c.purge(), "exit status")
	want(t, c.kuberow("stop"), "Nothing to stop")
}

func TestStopNeedsAnEngineUnlessPodsAreSimulated(t *testing.T) {
	setUp(t)
	c := newCluster(t)
	t.Setenv("DOCKER_HOST", "unix:///no/such/engine.sock")
	want(t, c.kuberow("stop"), "exit status 1")
	c.serve("--container-runtime=simulated").await(" Ready", "get nodes")
	eventually(t, "are simulated", func() string { return c.kuberow("stop") })
}
