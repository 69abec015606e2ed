package reconcile

import (
	"sync/atomic"
	"time"
)

const (
	// unpacedWakes is more commits than a person's command makes.
	unpacedWakes = 32
	pacedWait    = 5 * time.Millisecond
	// streakGap is the time without a commit that ends a streak.
	streakGap = 50 * time.Millisecond
)

// A pace spaces out the wake-ups of the loops while a client writes in bulk and no controller reacts. Waking every
// loop costs more than the commit itself, and about as much for one change as for many. A controller's write ends the
// streak, so a chain of reactions, such as a rollout, never waits.
type pace struct {
	reacted atomic.Bool // a controller has written since the last wake-up

	// These belong to the feed.
	streak int
	last   time.Time
}

// wait returns how long to postpone a wake-up that is due now. It uses real time, because it only saves CPU time.
func (p *pace) wait(now time.Time) time.Duration {
	if p.reacted.Swap(false) || now.Sub(p.last) > streakGap {
		p.streak = 0
	}
	p.streak++
	since := now.Sub(p.last)
	p.last = now
	if p.streak <= unpacedWakes || since >= pacedWait {
		return 0
	}
	p.last = now.Add(pacedWait - since)
	return pacedWait - since
}
