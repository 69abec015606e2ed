//go:build unix

package lifecycle

import (
	"fmt"
	"strconv"
	"strings"
	"syscall"
	"testing"
)

func TestSeparateNodesKeepDataAndLogs(t *testing.T) {
	setUp(t)
	c := newCluster(t).serve("--nodes=3")
	c.await("serviceaccount/default", "get serviceaccounts -o name")
	want(t, c.kubectl("create -f testdata/separate.yaml"), "pod/counter created")
	c.awaitOwnData(1)
	copied := c.awaitCopiedLog(1)

	// The nodes stay separate, and the log continues without a gap or a repeated line.
	_ = c.Stop(syscall.SIGKILL)
	c.serve("--nodes=3")
	c.awaitCopiedLog(copied + 100)
	c.awaitOwnData(1)

	// A node's container returns, and its hostNetwork pod moves to the new network namespace.
	id := strings.TrimSpace(c.kubectl("get pod counter -o jsonpath={.status.containerStatuses[0].containerID}"))
	name := run("docker", "inspect", "-f", "{{.Name}}", strings.TrimPrefix(id, "docker://"))
	network, _, _ := strings.Cut(name, "_")
	want(t, run("docker", "rm", "-f", network+"-node-1"), "node-1")
	c.await("restarts=1", "get pod counter -o jsonpath=restarts={.status.containerStatuses[0].restartCount}")
	c.await("eth0", "exec counter -- busybox ip -4 address")

	c.stop()
	want(t, c.kuberow("stop"), "is stopped")
	c.serve("--nodes=3")
	c.awaitOwnData(2)

	c.stop()
	want(t, c.kuberow("down"), "Kept persistent volumes: 3")
	c.serve("--nodes=3")
	c.awaitOwnData(3)
	if log := c.stop(); strings.Contains(log, "disk of a node is missing") {
		t.Errorf("a false warning:\n%s", log)
	}

	c.kuberow("down", "--volumes")
	c.serve("--nodes=3")
	c.awaitOwnData(1)
	want(t, c.stop(), "disk of a node is missing")
	want(t, c.kuberow("serve", "--secure-port=0", "--separate-nodes=false"), "cannot be turned off")
}

// awaitOwnData waits until each replica has found its own earlier starts, and no other's.
func (c *cluster) awaitOwnData(starts int) {
	c.t.Helper()
	for i := range 3 {
		name := fmt.Sprint("db-", i)
		eventually(c.t, "<"+strings.Repeat(name+",", starts)+">", func() string {
			return "<" + c.kubectl("exec "+name+" -- cat /data/starts") + ">"
		})
	}
}

// awaitCopiedLog waits for some lines in the counter's log on its node, checks that they count from 1, and returns how
// many there are.
func (c *cluster) awaitCopiedLog(least int) int {
	c.t.Helper()
	uid := c.kubectl("get pod counter -o jsonpath={.metadata.uid}")
	var log string
	eventually(c.t, fmt.Sprintf(" F %d\n", least), func() string {
		log = c.kubectl("exec counter -- cat /var/log/pods/default_counter_" + uid + "/main/0.log")
		return log
	})
	lines := strings.Split(log, "\n")
	lines = lines[:len(lines)-1]
	for i, line := range lines {
		if !strings.HasSuffix(line, " stdout F "+strconv.Itoa(i+1)) {
			c.t.Fatalf("line %d is %q", i+1, line)
		}
	}
	return len(lines)
}
