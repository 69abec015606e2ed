//go:build linux

package releasebench

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"kuberow/test/e2e"
)

// BenchmarkTenRecordings measures the CPU time, including Helm's, of one replay that installs the chart of
// helm create on ten clusters.
func BenchmarkTenRecordings(b *testing.B) {
	helm := e2e.Optional(b, "HELM")
	if helm == "" {
		b.Skip("HELM is not set")
	}
	home := b.TempDir()
	mustRun(b, inHome(home, helm, "create", "chart"))
	file := filepath.Join(home, "install.txt")
	e2e.Must(b, os.WriteFile(file, []byte("$ "+helm+" install shop ./chart\n"), 0o600))
	mustRun(b, inHome(home, *releaseBinary, "replay", "--update", file))
	args := append([]string{"replay"}, slices.Repeat([]string{file}, 10)...)
	reportRatios(b, func(b *testing.B, binary string) map[string]time.Duration {
		cmd := inHome(home, binary, args...)
		mustRun(b, cmd)
		return map[string]time.Duration{"replay-cpu": cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()}
	})
}

// timeReplay writes a draft, and returns the times of its update and of its replay.
func timeReplay(b *testing.B, home, binary, draft string) map[string]time.Duration {
	file := filepath.Join(home, "draft.txt")
	e2e.Must(b, os.WriteFile(file, []byte(draft), 0o600))
	began := time.Now()
	mustRun(b, inHome(home, binary, "replay", "--update", file))
	updated := time.Now()
	mustRun(b, inHome(home, binary, "replay", file))
	return map[string]time.Duration{"update": updated.Sub(began), "replay": time.Since(updated)}
}

// BenchmarkBackgroundCommand measures ten commands, after each of which replay waits for a background command.
func BenchmarkBackgroundCommand(b *testing.B) {
	draft := "$ kubectl get configmaps --watch &\n"
	for i := range 10 {
		draft += fmt.Sprintf("$ kubectl create configmap c%d\n", i)
	}
	reportRatios(b, func(b *testing.B, binary string) map[string]time.Duration {
		return timeReplay(b, b.TempDir(), binary, draft)
	})
}

// BenchmarkHelmWait lets each build record helm install --wait with its own default simulation.
func BenchmarkHelmWait(b *testing.B) {
	helm := e2e.Optional(b, "HELM")
	if helm == "" {
		b.Skip("HELM is not set")
	}
	home := b.TempDir()
	mustRun(b, inHome(home, helm, "create", "chart"))
	reportRatios(b, func(b *testing.B, binary string) map[string]time.Duration {
		return timeReplay(b, home, binary, "$ "+helm+" install shop ./chart --wait\n")
	})
}
