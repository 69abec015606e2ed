//go:build linux

package releasebench

import (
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
