//go:build linux

package releasebench

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"kuberow/test/e2e"
)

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
