//go:build linux

package releasebench

import (
	"os"
	"path/filepath"
	"testing"

	"kuberow/test/e2e"
)

// BenchmarkSkipADay measures the server's CPU time for kuberow clock +24h.
func BenchmarkSkipADay(b *testing.B) {
	const workloads = `set -e
		kuberow kubectl create cronjob daily --image=busybox --schedule='0 3 * * *' -- true
		kuberow kubectl create deployment web --image=nginx --replicas=3
		kuberow kubectl rollout status deployment web`
	for _, each := range []struct{ name, setup, check string }{
		{"empty", `true`, `sqlite "SELECT status FROM nodes" >out && has 3 '^Ready'`},
		{"workloads", workloads, `sqlite "SELECT status FROM pods" >out && has 1 Completed && has 3 Running`},
	} {
		b.Run(each.name, func(b *testing.B) {
			current := reportRatios(b, func(b *testing.B, binary string) map[string]float64 {
				w := workspace{b: b, binary: binary, size: sizes[0], home: b.TempDir()}
				server := w.serve()
				defer server.Kill()
				mustRun(b, w.shell(each.setup))
				w.settle(server)
				before := cpuTime(b, server.PID())
				mustRun(b, w.shell(`kuberow clock +24h`))
				w.settle(server)
				used := cpuTime(b, server.PID()) - before
				w.verify(each.check)
				return map[string]float64{"cpu": used.Seconds()}
			})
			b.ReportMetric(current["cpu"], "cpu-s")
		})
	}
}

// BenchmarkIdleWeek reports the size of the database after a week of heartbeats. Only a jump of up to ten minutes
// writes them all.
func BenchmarkIdleWeek(b *testing.B) {
	for b.Loop() {
		w := workspace{b: b, binary: *currentBinary, size: sizes[0], home: b.TempDir()}
		server := w.serve()
		mustRun(b, w.shell(`set -e
			kuberow kubectl create configmap notes
			sqlite "SELECT current_revision FROM store" >before
			kuberow kubectl delete configmap notes`))
		for range 7 * 24 {
			mustRun(b, w.shell(`set -e; for i in 1 2 3 4 5 6; do kuberow clock +10m; done`))
		}
		w.verify(`[ $(sqlite "SELECT current_revision FROM store") -gt 200000 ] && kuberow check >out &&
			kuberow at $(cat before) -- kuberow kubectl get configmap notes >out`)
		e2e.Must(b, server.Stop(os.Interrupt))
		info, err := os.Stat(filepath.Join(w.home, ".kuberow", "cluster.db"))
		e2e.Must(b, err)
		b.ReportMetric(float64(info.Size())/1e6, "MB")
	}
}
