package pods

import (
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"kuberow/test/e2e"
)

var idle = flag.Duration("idle", time.Minute, "how long the servers of BenchmarkStartup idle")

// BenchmarkStartup starts new clusters in pairs, one of each with --system-pods. It reports the medians of the time
// until the ready line and of the resident and private memory after both have idled.
func BenchmarkStartup(b *testing.B) {
	samples := map[string][]float64{}
	prefixes := []string{"", "system-"}
	for b.Loop() {
		pids := map[string]int{}
		stops := []func(){}
		for _, prefix := range prefixes {
			pid, took, stop := startAndTime(b, prefix != "")
			samples[prefix+"ready-ms"] = append(samples[prefix+"ready-ms"], took.Seconds()*1000)
			pids[prefix] = pid
			stops = append(stops, stop)
			time.Sleep(time.Second) // work that follows the ready line must not slow the next start
		}
		time.Sleep(*idle)
		for prefix, pid := range pids {
			samples[prefix+"idle-MiB"] = append(samples[prefix+"idle-MiB"], e2e.MemoryMiB(b, pid, "VmRSS"))
			samples[prefix+"private-MiB"] = append(samples[prefix+"private-MiB"], e2e.MemoryMiB(b, pid, "RssAnon"))
		}
		for _, stop := range stops {
			stop()
		}
		slices.Reverse(prefixes)
	}
	medians := map[string]float64{}
	for unit, values := range samples {
		medians[unit] = slices.Sorted(slices.Values(values))[len(values)/2]
		b.ReportMetric(medians[unit], unit)
	}
	b.ReportMetric(medians["system-ready-ms"]/medians["ready-ms"], "time-ratio")
	b.ReportMetric(medians["system-idle-MiB"]/medians["idle-MiB"], "memory-ratio")
}

func startAndTime(b *testing.B, systemPods bool) (pid int, took time.Duration, stop func()) {
	cmd := exec.Command(e2e.Kuberow(b), "serve", "--data-dir", filepath.Join(b.TempDir(), "data"),
		"--secure-port=0", "--container-runtime=simulated", fmt.Sprint("--system-pods=", systemPods))
	start := time.Now()
	server := e2e.Serve(b, cmd)
	return server.PID(), time.Since(start), func() { e2e.Must(b, server.Stop(os.Interrupt)) }
}
