//go:build linux && engine

package lifecycle

import (
	"path/filepath"
	"strings"
	"testing"
)

const bridgeFilter = "/proc/sys/net/bridge/bridge-nf-call-iptables"

// With bridge filtering, the firewall rules of the network that owns a range also see other networks' packets.
func TestClustersShareAServiceRange(t *testing.T) {
	for name, setting := range map[string]string{"filtered": "1", "unfiltered": "0"} {
		t.Run(name, func(t *testing.T) {
			privateEngine(t, "echo "+setting+" >"+bridgeFilter)
			owner := newCluster(t).serve("--service-cluster-ip-range=10.96.0.0/16")
			owner.create("exposed.yaml")
			owner.awaitExposed()
			want(t, run("docker", "run", "--rm", "--network=host", image, "cat", bridgeFilter), setting)

			t.Log("a switch from simulated pods")
			switched := newCluster(t).serve("--container-runtime=simulated")
			switched.create("exposed.yaml")
			switched.await("Running", "get pod web")
			switched.stop()
			switched.serve().awaitExposed()
			want(t, switched.fetch("ingress/blocked"), "NetworkPolicy default/web blocks")

			t.Log("a fork")
			fork := newCluster(t)
			t.Log(owner.kuberow("fork", fork.dir))
			fork.serve().awaitExposed()
			fork.stop()

			t.Log("a restored snapshot")
			snapshot := filepath.Join(t.TempDir(), "snapshot.db")
			t.Log(owner.kuberow("snapshot", "save", snapshot))
			restored := newCluster(t)
			t.Log(restored.kuberow("snapshot", "restore", snapshot))
			restored.serve().awaitExposed()
			restored.stop()
			owner.awaitExposed()

			t.Log("down of the range's owner")
			owner.stop()
			wantNo(t, owner.kuberow("down"), "exit status")
			switched.awaitExposed()

			t.Log("containers of another network have the addresses of the host, the Ingress proxy and DNS")
			wantNo(t, run("docker", "network", "create", "--subnet=10.96.0.0/16", "other"), "exit status")
			for _, addr := range []string{"10.96.0.8", "10.96.0.9", "10.96.0.10"} {
				wantNo(t, run("docker", "run", "--detach", "--stop-timeout=0", "--network=other", "--ip="+addr, image,
					"sleep", "3600"), "exit status")
			}
			switched.awaitExposed()

			t.Log("a new agent adopts the pod")
			agent := switched.agentName()
			want(t, run("docker", "rm", "--force", agent), agent)
			switched.awaitExposed()
		})
	}
}

// awaitExposed checks that this cluster's pod, and not another's, answers on each path and sees the right client.
func (c *cluster) awaitExposed() {
	c.t.Helper()
	c.await("docker://", "get pod web -o jsonpath={.status.containerStatuses[0].containerID}")
	// The status may still be that of the cluster from which this one was copied.
	c.await("10.", "exec web -- hostname -i")
	pod := strings.TrimSpace(c.kubectl("exec web -- hostname -i"))
	for object, client := range map[string]string{
		"service/node-port": "10.96.0.8", "service/balanced": "10.96.0.8", "ingress/open": "10.96.0.9",
	} {
		eventually(c.t, pod+" saw "+client+".", func() string { return c.fetch(object) })
	}
	c.await(pod+" saw "+pod+".", "exec web -- busybox timeout 3 wget -qO- node-port.default.svc.cluster.local.")
	c.await(pod+" saw 10.96.0.9.", "exec web -- busybox timeout 3 wget -qO- --header=Host:open.test 10.96.0.9")
}

func (c *cluster) agentName() string {
	name := run("docker", "inspect", "-f", "{{.Name}}", c.containerID("web", "web"))
	network, _, _ := strings.Cut(name, "_")
	return network + "-agent"
}
