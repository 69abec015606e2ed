package nodeshell

import (
	"os"
	"os/exec"
	"slices"
	"syscall"
	"testing"
	"time"

	"kuberow/test/e2e"
)

// BenchmarkKubectlOnNode compares the medians of kubectl get pods on a node and on the host. The node's time includes
// opening the session. The target is a ratio of at most 1.5.
func BenchmarkKubectlOnNode(b *testing.B) {
	c := startCluster(b)
	c.check(b, kubectlExamples[:1])
	env := append(os.Environ(), "KUBEROW_DATA_DIR="+c.data, "HOME="+b.TempDir())
	var host, node []time.Duration
	for b.Loop() {
		start := time.Now()
		kubectl := exec.Command(e2e.Kuberow(b), "kubectl", "get", "pods")
		kubectl.Env = env
		kubectl.SysProcAttr = &syscall.SysProcAttr{Setsid: true} // as on a node: Linux shares the CPU by session
		e2e.Must(b, kubectl.Run())
		host = append(host, time.Since(start))

		start = time.Now()
		c.check(b, []example{{"kubectl get pods", "site-control-plane"}})
		node = append(node, time.Since(start))
	}
	b.ReportMetric(medianMilliseconds(host), "host-ms")
	b.ReportMetric(medianMilliseconds(node), "node-ms")
	b.ReportMetric(medianMilliseconds(node)/medianMilliseconds(host), "ratio")
}

func medianMilliseconds(times []time.Duration) float64 {
	slices.Sort(times)
	return times[len(times)/2].Seconds() * 1000
}
