package e2e

import (
	"fmt"
	"os"
	"strings"
	"testing"
)

// MemoryMiB returns a field of a process's status on Linux, such as VmRSS.
func MemoryMiB(tb testing.TB, pid int, field string) float64 {
	tb.Helper()
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
	Must(tb, err)
	_, rest, _ := strings.Cut(string(status), field+":")
	var kiB float64
	_, err = fmt.Sscan(rest, &kiB)
	Must(tb, err)
	return kiB / 1024
}
