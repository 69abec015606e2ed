package webui

import (
	"testing"
	"time"
)

// A browser asks ten times a second for ten minutes, and every time there is a new write.
func TestDiagnosesArePaced(t *testing.T) {
	for name, c := range map[string]struct {
		took         time.Duration
		changed      bool
		fewest, most int
	}{
		"a small, busy cluster": {50 * time.Millisecond, true, 600, 1200},
		"a large, busy cluster": {6 * time.Second, true, 15, 20},
		"only leases":           {50 * time.Millisecond, false, 20, 40},
	} {
		var p pace
		runs := 0
		start := time.Unix(1e9, 0)
		for now := start; now.Sub(start) < 10*time.Minute; now = now.Add(100 * time.Millisecond) {
			changed := c.changed || runs == 0
			if p.isDue(now, changed) {
				runs++
				p.ran(int64(runs), now, now.Add(c.took), changed)
				now = now.Add(c.took)
			}
		}
		if runs < c.fewest || runs > c.most {
			t.Errorf("%s: %d diagnoses, want %d to %d", name, runs, c.fewest, c.most)
		}
	}
}
