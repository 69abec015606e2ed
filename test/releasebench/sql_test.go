//go:build linux

package releasebench

import (
	"os/exec"
	"path/filepath"
	"testing"
	"time"
)

// BenchmarkFirstQuery measures the CPU time in which sqlite3 and kuberow sql open a new cluster's file and run a query.
func BenchmarkFirstQuery(b *testing.B) {
	const query = "SELECT count(*) FROM live"
	dirs := map[string]string{}
	reportRatios(b, func(b *testing.B, binary string) map[string]time.Duration {
		if dirs[binary] == "" {
			dirs[binary] = b.TempDir()
			whileServing(b, binary, dirs[binary], func(string) {})
		}
		times := map[string]time.Duration{}
		for range 10 {
			for name, cmd := range map[string]*exec.Cmd{
				"sqlite3-cpu": exec.Command("sqlite3", filepath.Join(dirs[binary], "cluster.db"), query),
				"sql-cpu":     exec.Command(binary, "sql", "--data-dir", dirs[binary], query),
			} {
				mustRun(b, cmd)
				times[name] += cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
			}
		}
		return times
	})
}
