package machine

import (
	"strings"
	"testing"
)

// The machine's clock stands at midnight on January 1, so all lines but the last are from the year before.
func TestJournalSince(t *testing.T) {
	m := boot(t, nil)
	m.run(t, `printf '%s\n' 'Dec 30 12:00:00 a' 'Dec 31 23:00:00 b' 'Dec 31 23:55:00 c' 'Jan 01 00:00:00 d' >`+
		journalFile)
	for arguments, want := range map[string]string{
		"--since '5 min ago'":           "c d",
		"--since '299 seconds ago'":     "d",
		"--since=-1h":                   "b c d",
		"-S '2 days ago' -r":            "d c b a",
		"--since today":                 "d",
		"--since yesterday -n 2":        "c d",
		"--since 2025-12-31":            "b c d",
		"--since '2025-12-31 23:00:01'": "c d",
		"--since 00:00":                 "d",
		"--since 00:01":                 "--", // No entries
	} {
		out := m.run(t, "journalctl -u kubelet "+arguments+" | cut -d' ' -f4")
		if strings.Join(strings.Fields(out), " ") != want {
			t.Errorf("%s: got %q, want %q", arguments, out, want)
		}
	}
	for _, since := range []string{"5m", "'1 month ago'", "''"} {
		out := m.run(t, "journalctl --since "+since)
		if !strings.Contains(out, "not simulated") {
			t.Errorf("%s: got %q", since, out)
		}
	}
}
