package test

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"kuberow/test/e2e"
)

// commandCPU runs a command, and returns its CPU time and that of its children.
func commandCPU(b *testing.B, program string, args ...string) time.Duration {
	b.Helper()
	cmd := exec.Command(program, args...)
	if out, err := cmd.CombinedOutput(); err != nil {
		b.Fatalf("%s: %v\n%s", cmd, err, out)
	}
	return cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
}

// BenchmarkReplayApply replays one kubectl apply, with the start and stop of its cluster.
func BenchmarkReplayApply(b *testing.B) {
	manifest, err := os.ReadFile("../examples/web.yaml")
	e2e.Must(b, err)
	file := filepath.Join(b.TempDir(), "apply.txt")
	text := "$ " + e2e.Kubectl(b) + " apply -f web.yaml\n-- web.yaml --\n" + string(manifest)
	e2e.Must(b, os.WriteFile(file, []byte(text), 0o600))
	kuberow := e2e.Kuberow(b)
	commandCPU(b, kuberow, "replay", "--update", file)
	var cpu time.Duration
	for b.Loop() {
		cpu += commandCPU(b, kuberow, "replay", file)
	}
	b.ReportMetric(cpu.Seconds()/float64(b.N), "cpu-s/op")
}

// BenchmarkRecordHelm divides the CPU time of helm install under wire --record by that of Helm alone.
// HELM names the program, and CHART the chart.
func BenchmarkRecordHelm(b *testing.B) {
	helm := e2e.Optional(b, "HELM")
	chart := os.Getenv("CHART")
	if helm == "" || chart == "" {
		b.Skip("HELM or CHART is not set")
	}
	kuberow := e2e.Kuberow(b)
	dir := b.TempDir()
	b.Setenv("KUBECONFIG", filepath.Join(dir, "kubeconfig"))
	b.Setenv("KUBECACHEDIR", b.TempDir())
	e2e.Serve(b, exec.Command(kuberow, "serve", "--data-dir", dir, "--container-runtime=simulated", "--secure-port=0"))
	var alone, recorded time.Duration
	for b.Loop() {
		alone += commandCPU(b, helm, "install", "r", chart)
		commandCPU(b, helm, "uninstall", "r")
		file := filepath.Join(b.TempDir(), "helm.txt")
		recorded += commandCPU(b, kuberow, "wire", "--record", file, "--", helm, "install", "r", chart)
		commandCPU(b, helm, "uninstall", "r")
	}
	b.ReportMetric(alone.Seconds()/float64(b.N), "helm-cpu-s/op")
	b.ReportMetric(recorded.Seconds()/alone.Seconds(), "cpu-ratio")
}
