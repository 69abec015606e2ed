package datapath

import (
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"testing"

	"kuberow/test/e2e"
)

// BenchmarkSeparateNodeMemory adds 20 idle nodes to a cluster. It sums the proportional memory of all processes, which
// under .ci/isolate are the engine with its shims, the server, the agent and the nodes. The target is 10 MiB per node.
func BenchmarkSeparateNodeMemory(b *testing.B) {
	const added = 20
	c := newClusterOf(b, e2e.Kuberow(b), []string{"--separate-nodes", "--nodes=1"})
	c.runUntilReady("before")
	before := memoryOfAllProcesses(b)
	c.kill()
	c.flags = []string{"--nodes=" + strconv.Itoa(1+added)}
	c.start()
	c.runUntilReady("after") // a pod starts only once all nodes have
	c.kubectl("delete pod after --grace-period=1")
	var after float64
	for b.Loop() {
		after = memoryOfAllProcesses(b)
	}
	b.ReportMetric(0, "ns/op")
	b.ReportMetric((after-before)/added, "MiB/node")
}

func memoryOfAllProcesses(b *testing.B) (mebibytes float64) {
	files, err := filepath.Glob("/proc/[0-9]*/smaps_rollup")
	e2e.Must(b, err)
	pss := regexp.MustCompile(`(?m)^Pss: +(\d+) kB`)
	for _, file := range files {
		text, _ := os.ReadFile(file) // the process may have exited
		if match := pss.FindSubmatch(text); match != nil {
			kibibytes, err := strconv.ParseFloat(string(match[1]), 64)
			e2e.Must(b, err)
			mebibytes += kibibytes / 1024
		}
	}
	return mebibytes
}
