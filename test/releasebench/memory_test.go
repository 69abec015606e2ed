//go:build linux

package releasebench

import (
	"os"
	"os/exec"
	"testing"
	"time"

	"kuberow/test/e2e"
)

// BenchmarkIdleMemory reports the private memory of a new cluster after an idle minute, divided by the last release's.
// That leaves out the mapped executable, which the clusters of a class share.
func BenchmarkIdleMemory(b *testing.B) {
	sums := map[string]float64{}
	for b.Loop() {
		servers := map[string]*e2e.Process{}
		for _, binary := range []string{*releaseBinary, *currentBinary} {
			servers[binary] = e2e.Serve(b, exec.Command(binary, "serve", "--data-dir", b.TempDir(),
				"--secure-port=0", "--container-runtime=simulated"))
		}
		time.Sleep(time.Minute)
		for binary, server := range servers {
			sums[binary] += e2e.MemoryMiB(b, server.PID(), "RssAnon")
			e2e.Must(b, server.Stop(os.Interrupt))
		}
	}
	b.ReportMetric(sums[*currentBinary]/float64(b.N), "private-MiB")
	b.ReportMetric(sums[*currentBinary]/sums[*releaseBinary], "private-ratio")
}
