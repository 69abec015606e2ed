//go:build linux

package releasebench

import (
	"strings"
	"testing"
	"time"

	"kuberow/test/e2e"
)

// BenchmarkRollout measures the server's CPU time for replacing 500 pods, which includes finding each write's cause.
func BenchmarkRollout(b *testing.B) {
	reportRatios(b, func(b *testing.B, binary string) map[string]time.Duration {
		home := b.TempDir()
		server := e2e.Serve(b, inHome(home, binary, "serve", "--secure-port=0", "--container-runtime=simulated",
			"--nodes=10"))
		defer server.Kill()
		rollOut := func(change string) time.Duration {
			before := cpuTime(b, server.PID())
			for _, command := range []string{change, "rollout status deployment/web"} {
				mustRun(b, inHome(home, binary, strings.Fields("kubectl "+command)...))
			}
			return cpuTime(b, server.PID()) - before
		}
		rollOut("create deployment web --image=nginx:1.27 --replicas=500")
		return map[string]time.Duration{"rollout-cpu": rollOut("set image deployment/web nginx=nginx:1.28")}
	})
}

// BenchmarkManyPods measures the server's CPU time for starting 15,000 pods on 150 nodes.
func BenchmarkManyPods(b *testing.B) {
	reportRatios(b, func(b *testing.B, binary string) map[string]time.Duration {
		home := b.TempDir()
		server := e2e.Serve(b, inHome(home, binary, "serve", "--secure-port=0", "--container-runtime=simulated",
			"--nodes=150"))
		defer server.Kill()
		for _, command := range []string{
			"create deployment web --image=nginx:1.27 --replicas=15000", "rollout status deployment/web",
		} {
			mustRun(b, inHome(home, binary, strings.Fields("kubectl "+command)...))
		}
		return map[string]time.Duration{"pods-cpu": cpuTime(b, server.PID())}
	})
}
