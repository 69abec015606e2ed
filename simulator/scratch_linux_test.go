package simulator

import (
	"fmt"
	"os"
	"strings"
	"testing"
)

// bytesWritten returns how much this process has passed to write calls.
func bytesWritten(t *testing.T) (n int) {
	text, err := os.ReadFile("/proc/self/io")
	must(t, err)
	_, rest, _ := strings.Cut(string(text), "wchar:")
	_, err = fmt.Sscan(rest, &n)
	must(t, err)
	return n
}

func TestSavingWritesOnlyTheChangedVolume(t *testing.T) {
	const small = 256 << 10
	s := besideLargeVolumes(t, 8)
	for _, c := range []struct {
		name  string
		act   func()
		limit int
	}{
		{"another pod's file", func() { s.exec("small", "echo a >>/tmp/note") }, small},
		{"the same pod's emptyDir", func() { s.exec("large-1", "echo a >>/work/note") }, small},
		{"a restart", func() { s.restart(); s.exec("small", "echo a >>/tmp/note") }, small},
		{"a volume of 2 MiB", func() { s.exec("large-1", "echo a >>/tmp/note") }, 3 * 2 << 20},
	} {
		before := bytesWritten(t)
		c.act()
		if n := bytesWritten(t) - before; n > c.limit {
			t.Errorf("%s: wrote %d bytes, want at most %d", c.name, n, c.limit)
		}
	}
}
