package pods

import (
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"kuberow/test/e2e"
)

var (
	idlePods = flag.Int("idle-pods", 10_000, "number of nginx pods in BenchmarkPods")
	observe  = flag.Duration("observe", 3*time.Minute, "how long BenchmarkPods measures after a rollout")
)

// BenchmarkPods rolls out a Deployment on a new server, then averages the server's CPU use and memory.
func BenchmarkPods(b *testing.B) {
	measure := func(name string, replicas int, args ...string) {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				s := startTimedServer(b, replicas/100+1)
				b.ReportMetric(s.rollOut(replicas, args...), "rollout-s")
				const samples = 60
				before, _ := processUsage(b, s.pid)
				var cpu, megabytes, sum float64
				for range samples {
					time.Sleep(*observe / samples)
					cpu, megabytes = processUsage(b, s.pid)
					sum += megabytes
				}
				b.ReportMetric(100*(cpu-before)/observe.Seconds(), "%core")
				b.ReportMetric(sum/samples, "MB")
				s.stop()
			}
		})
	}
	measure("nginx", *idlePods, "--image=nginx:1")
	measure("sleeping", 1000, "--image=busybox:1", "--", "sh", "-c", "exec sleep 9999")
	measure("logging", 1000, "--image=busybox:1", "--", "sh", "-c", "while true; do date; sleep 1; done")
}

// BenchmarkKubectl reports the median times of three commands on new servers, including kubectl's own work.
func BenchmarkKubectl(b *testing.B) {
	const count = 1000
	var configMaps []byte
	for i := range count {
		configMaps = fmt.Appendf(configMaps, `{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"c%d"}}`, i)
	}
	file := filepath.Join(b.TempDir(), "configmaps.json")
	if err := os.WriteFile(file, configMaps, 0o600); err != nil {
		b.Fatal(err)
	}
	times := map[string][]float64{}
	for b.Loop() {
		s := startTimedServer(b, 10)
		times["create-s"] = append(times["create-s"], s.kubectl("create", "--validate=false", "-f", file))
		times["rollout-s"] = append(times["rollout-s"], s.rollOut(count, "--image=nginx:1"))
		times["list-s"] = append(times["list-s"], s.kubectl("get", "pods"))
		s.stop()
	}
	for unit, seconds := range times {
		b.ReportMetric(slices.Sorted(slices.Values(seconds))[len(seconds)/2], unit)
	}
}

// A timedServer is a simulated cluster whose methods return how many seconds they took.
type timedServer struct {
	b    *testing.B
	env  map[string]string
	pid  int
	stop func()
}

func startTimedServer(b *testing.B, nodes int) timedServer {
	dir := b.TempDir()
	cmd := exec.Command(e2e.Kuberow(b), "serve", "--data-dir", filepath.Join(dir, "data"), "--secure-port=0",
		"--container-runtime=simulated", fmt.Sprint("--nodes=", nodes))
	server := e2e.Serve(b, cmd)
	env := map[string]string{"HOME": dir, "KUBECONFIG": filepath.Join(dir, "data", "kubeconfig")}
	return timedServer{b, env, server.PID(), server.Kill}
}

func (s timedServer) kubectl(args ...string) float64 {
	start := time.Now()
	if err := run(kubectl(func(name string) string { return s.env[name] }, args...)); err != nil {
		s.b.Fatal(err)
	}
	return time.Since(start).Seconds()
}

func (s timedServer) rollOut(replicas int, args ...string) float64 {
	return s.kubectl(append([]string{"create", "deployment", "d", fmt.Sprint("--replicas=", replicas)}, args...)...) +
		s.kubectl("rollout", "status", "deployment/d", "--timeout=30m")
}

// processUsage returns a process's CPU seconds and anonymous resident memory. See proc(5).
func processUsage(b *testing.B, pid int) (cpu, megabytes float64) {
	field := func(file string, n int) float64 {
		text, err := os.ReadFile(fmt.Sprintf("/proc/%d/%s", pid, file))
		if err != nil {
			b.Fatal(err)
		}
		value, err := strconv.ParseFloat(strings.Fields(string(text))[n-1], 64)
		if err != nil {
			b.Fatal(err)
		}
		return value
	}
	const ticksPerSecond = 100
	pages := field("statm", 2) - field("statm", 3)
	return (field("stat", 14) + field("stat", 15)) / ticksPerSecond, pages * float64(os.Getpagesize()) / 1e6
}
