//go:build unix

package lifecycle

import (
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"kuberow/test/e2e"
)

// startWriter returns the ID of a container that writes to a claim and to its node's disk.
func (c *cluster) startWriter() string {
	c.create("writer.yaml")
	c.await("/disk/count", "exec writer -- ls /disk/count")
	c.await("1/1", "get pod writer")
	return c.containerID("writer", "main")
}

func (c *cluster) inWriter(script string) string {
	return run(e2e.Kubectl(c.t), "--kubeconfig", filepath.Join(c.dir, "kubeconfig"), "--cache-dir", c.dir+"-cache",
		"exec", "writer", "--", "sh", "-ec", script)
}

func TestSnapshotHasTheVolumes(t *testing.T) {
	setUp(t)
	const describe = `busybox stat -c '%n %u:%g %a' /data /data/own /disk/own; cat /data/own /disk/own`
	c := newCluster(t).serve()
	c.startWriter()
	c.inWriter(`echo claim >/data/own; echo disk >/disk/own; busybox chown 70:71 /data /data/own; busybox chmod 600 /disk/own`)
	saved := c.inWriter(describe)
	want(t, saved, "/data/own 70:71 644")
	first := filepath.Join(t.TempDir(), "first.db")
	wantNo(t, c.kuberow("snapshot", "save", first), "exit status")
	wantNo(t, c.inWriter("echo later >/data/own"), "exit status")
	c.await("kuberow.dev/volume-created", "get pv -o yaml")
	c.stop()

	t.Log("a volume that cannot be copied is named")
	wantNo(t, c.purge(), "exit status")
	partial := filepath.Join(t.TempDir(), "partial.db")
	out := c.kuberow("snapshot", "save", partial)
	want(t, out, "claim default/data: its Docker volume is missing\nexit status 1")
	wantNo(t, run(e2e.Kuberow(t), "snapshot", "status", partial), "exit status")

	t.Log("a restored cluster can be saved again before it has run")
	between := newCluster(t)
	wantNo(t, between.kuberow("snapshot", "restore", first), "exit status")
	second := filepath.Join(t.TempDir(), "second.db")
	wantNo(t, between.kuberow("snapshot", "save", second), "exit status")

	restored := newCluster(t)
	wantNo(t, restored.kuberow("snapshot", "restore", second), "exit status")
	restored.serve().await("behind=", "logs writer")
	want(t, restored.kubectl("logs writer"), "behind=0")
	want(t, restored.inWriter(describe), saved)
	wantNo(t, restored.kubectl("get events"), "VolumeLost")
	wantNo(t, restored.stop(), "disk of a node is missing")
}

func TestSnapshotLeavesNothingPaused(t *testing.T) {
	setUp(t)
	c := newCluster(t).serve()
	id := c.startWriter()
	state := func() string { return run("docker", "inspect", "--format={{.State.Status}}", id) }
	// A sparse file takes long to copy, but no space.
	wantNo(t, c.inWriter("busybox truncate -s 1000G /data/large"), "exit status")
	file := filepath.Join(t.TempDir(), "snapshot.db")
	startSaving := func() *process {
		save := spawn(t, e2e.Kuberow(t), "snapshot", "save", file, "--data-dir", c.dir)
		t.Cleanup(save.Kill)
		eventually(t, "paused", state)
		return save
	}

	t.Log("a probe that fails during the pause does not count, and an interrupt ends the pause")
	save := startSaving()
	c.await("paused for a snapshot", "get events")
	if save.Stop(os.Interrupt) == nil {
		t.Error("an interrupted snapshot reported success")
	}
	want(t, state(), "running")

	t.Log("the server resumes it if both of the snapshot's processes are killed")
	save = startSaving()
	child, err := strconv.Atoi(strings.TrimSpace(run("pgrep", "-P", strconv.Itoa(save.PID()))))
	e2e.Must(t, err)
	e2e.Must(t, syscall.Kill(child, syscall.SIGKILL))
	save.Kill()
	eventually(t, "running", state)
	wantNo(t, c.kubectl("get events"), "Killing")

	t.Log("kill -9 without a server")
	c.stop()
	startSaving().Kill()
	eventually(t, "running", state)
	if _, err := os.Stat(file); err == nil {
		t.Error("an unfinished snapshot has its name")
	}
}
