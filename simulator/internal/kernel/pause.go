package kernel

import "time"

// While the machine sleeps, the time of day advances and no program runs. As on Linux, there are therefore two clocks.
// Now is for dates. Monotonic leaves out the pauses, and is for deadlines and durations.

// An Instant is a reading of the monotonic clock. As a deadline, the zero value means none.
type Instant struct{ t time.Time }

// Add returns the instant d after i.
func (i Instant) Add(d time.Duration) Instant { return Instant{i.t.Add(d)} }

// Sub returns the time from earlier to i.
func (i Instant) Sub(earlier Instant) time.Duration { return i.t.Sub(earlier.t) }

// Before reports whether i precedes other.
func (i Instant) Before(other Instant) bool { return i.t.Before(other.t) }

// IsZero reports whether i is the zero value.
func (i Instant) IsZero() bool { return i.t.IsZero() }

// Monotonic reads the clock that stands still during a pause.
func (k *Kernel) Monotonic() Instant { return Instant{k.now.Add(-k.paused)} }

// Monotonic is short for Kernel().Monotonic().
func (p *Process) Monotonic() Instant { return p.Kernel().Monotonic() }

// applyPause moves the time of day and all timers past the machine's sleep. No program has run since k.now, so it
// makes no difference to them that the pause is placed there.
func (k *Kernel) applyPause() {
	if k.config.Slept == nil {
		return
	}
	d := k.config.Slept()
	if d <= 0 {
		return
	}
	from := k.now
	k.now = from.Add(d)
	k.paused += d
	for _, t := range k.timers { // their order does not change
		t.at = t.at.Add(d)
	}
	if k.config.OnPause != nil {
		k.config.OnPause(from, k.now)
	}
}
