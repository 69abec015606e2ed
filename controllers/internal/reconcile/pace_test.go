package reconcile

import (
	"testing"
	"time"
)

// waited returns the number of wake-ups for commits that come at an interval, and their longest delay.
func waited(p *pace, commits int, interval time.Duration, react bool) (wakes int, longest time.Duration) {
	var awake time.Time
	now := time.Unix(1, 0)
	for range commits {
		now = now.Add(interval)
		if now.Before(awake) {
			continue
		}
		p.reacted.Store(react)
		wait := p.wait(now)
		awake = now.Add(wait)
		longest = max(longest, wait)
		wakes++
	}
	return wakes, longest
}

func TestPaceDelaysOnlyBulkWrites(t *testing.T) {
	const fast = pacedWait / 10
	for name, c := range map[string]struct {
		commits  int
		interval time.Duration
		react    bool
	}{
		"a command":            {unpacedWakes, fast, false},
		"a chain of reactions": {1000, fast, true},
		"a slow client":        {1000, pacedWait, false},
	} {
		if _, longest := waited(&pace{}, c.commits, c.interval, c.react); longest != 0 {
			t.Errorf("%s waited for %v", name, longest)
		}
	}
	wakes, longest := waited(&pace{}, 1000, fast, false)
	if wakes > unpacedWakes+100 || longest > pacedWait {
		t.Errorf("1,000 bulk writes caused %d wake-ups, which waited for up to %v", wakes, longest)
	}
}
