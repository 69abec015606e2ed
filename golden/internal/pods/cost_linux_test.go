package pods

import (
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"
)

var (
	baseline = flag.String("baseline", "", "kuberow binary that BenchmarkIdlePods compares $KUBEROW with")
	idlePods = flag.Int("idle-pods", 10_000, "number of pods in BenchmarkIdlePods")
	observe  = flag.Duration("observe", 3*time.Minute, "how long the benchmarks measure after a rollout")
)

// BenchmarkIdlePods compares the cost of simulated nginx pods with that in another release.
func BenchmarkIdlePods(b *testing.B) {
	if *baseline == "" {
		b.Fatal("pass -baseline=PATH")
	}
	for b.Loop() {
		before := measure(b, *baseline, *idlePods, "--image=nginx:1")
		after := measure(b, os.Getenv("KUBEROW"), *idlePods, "--image=nginx:1")
		b.ReportMetric(after.rollout/before.rollout, "time-ratio")
		b.ReportMetric(after.rolloutCPU/before.rolloutCPU, "cpu-ratio")
		b.ReportMetric(after.megabytes/before.megabytes, "memory-ratio")
	}
}

// BenchmarkLoggingPods reports what 1,000 pods that log once a second add to as many that sleep.
func BenchmarkLoggingPods(b *testing.B) {
	run := func(script string) cost {
		return measure(b, os.Getenv("KUBEROW"), 1000, "--image=busybox:1", "--", "sh", "-c", script)
	}
	for b.Loop() {
		quiet, logging := run("exec sleep 9999"), run("while true; do date; sleep 1; done")
		b.ReportMetric(logging.megabytes-quiet.megabytes, "added-MB")
		b.ReportMetric(100*(logging.cores-quiet.cores), "added-%core")
	}
}

type cost struct {
	rollout, rolloutCPU float64 // seconds
	megabytes, cores    float64 // averages after the rollout
}

// measure rolls out a Deployment on a new server.
func measure(b *testing.B, binary string, replicas int, args ...string) (c cost) {
	dir := b.TempDir()
	server := exec.Command(binary, "serve", "--data-dir", filepath.Join(dir, "data"), "--secure-port=0",
		"--container-runtime=simulated", fmt.Sprint("--nodes=", replicas/100+1))
	_, stop, err := startUntil(server, filepath.Join(dir, "log"), "kuberow: ready")
	if err != nil {
		b.Fatal(err)
	}
	defer stop()
	env := map[string]string{"HOME": dir, "KUBECONFIG": filepath.Join(dir, "data", "kubeconfig")}
	start := time.Now()
	for _, command := range [][]string{
		append([]string{"create", "deployment", "d", fmt.Sprint("--replicas=", replicas)}, args...),
		{"rollout", "status", "deployment/d", "--timeout=30m"},
	} {
		if err := run(kubectl(func(name string) string { return env[name] }, command...)); err != nil {
			b.Fatal(err)
		}
	}
	c.rollout = time.Since(start).Seconds()
	c.rolloutCPU, _ = processUsage(b, server.Process.Pid)
	const samples = 60
	for range samples {
		time.Sleep(*observe / samples)
		cpu, megabytes := processUsage(b, server.Process.Pid)
		c.cores, c.megabytes = (cpu-c.rolloutCPU)/observe.Seconds(), c.megabytes+megabytes/samples
	}
	b.Logf("%s %q: %+.3v", filepath.Base(binary), args, c)
	return c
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
