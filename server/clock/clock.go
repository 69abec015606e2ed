// Package clock is the cluster's clock: this machine's, and some seconds ahead of it. Everything that is about the cluster's
// time asks it: creation times, leases, schedules, back-offs, the ends of tokens. What is about this machine
// asks time.Now: how long a request took, when a silent connection is given up.
//
// It goes on by itself, and by Step. A timer is one of this machine, set to ring when the cluster's
// clock will be there; a step sets all of them anew, and those that it passes over ring.
package clock

import (
	"slices"
	"sync"
	"time"

	"k8s.io/utils/clock"
)

// Stepped implements controllers.Clock and docker.Clock.
type Stepped struct {
	mu sync.Mutex
	// guarded by mu
	ahead  time.Duration
	moves  []Move              // the last is how ahead came about
	timers map[*timer]struct{} // that wait
}

// Move is since when, by this machine's clock, the cluster's has been ahead by how much.
type Move struct {
	Began time.Time
	Ahead time.Duration
}

// New is where the moves have brought it.
func New(moves ...Move) *Stepped {
	c := &Stepped{moves: moves, timers: map[*timer]struct{}{}}
	if n := len(moves); n > 0 {
		c.ahead = moves[n-1].Ahead
	}
	return c
}

// Now implements clock.PassiveClock. It is the time of day, as rows have it, without Go's monotonic reading: that one stands still while
// the machine sleeps, and who compares two moments must see that an hour has passed.
func (c *Stepped) Now() time.Time {
	c.mu.Lock()
	defer c.mu.Unlock()
	return time.Now().Round(0).Add(c.ahead)
}

// Since implements clock.PassiveClock.
func (c *Stepped) Since(t time.Time) time.Duration { return c.Now().Sub(t) }

// ClusterTime implements docker.Clock: what the cluster's clock showed when this machine's showed t.
func (c *Stepped) ClusterTime(t time.Time) time.Time {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, m := range slices.Backward(c.moves) {
		if !t.Before(m.Began) {
			return t.Add(m.Ahead)
		}
	}
	return t
}

// MachineTime implements docker.Clock: what this machine's clock showed when the cluster's showed t, or went past it.
func (c *Stepped) MachineTime(t time.Time) time.Time {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, m := range slices.Backward(c.moves) {
		if at := t.Add(-m.Ahead); !at.Before(m.Began) {
			return at
		}
	}
	return t
}

// Ahead is how far the clock is ahead of this machine's.
func (c *Stepped) Ahead() time.Duration {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.ahead
}

// Step moves the clock forward, as a part of the move that began then.
func (c *Stepped) Step(d time.Duration, began time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.ahead += d
	if n := len(c.moves); n == 0 || !c.moves[n-1].Began.Equal(began) {
		c.moves = append(c.moves, Move{Began: began})
	}
	c.moves[len(c.moves)-1].Ahead = c.ahead
	for t := range c.timers {
		t.due = t.due.Add(-d)
		t.machine.Reset(time.Until(t.due))
	}
}

// NewTimer implements controllers.Clock.
func (c *Stepped) NewTimer(d time.Duration) clock.Timer {
	t := &timer{clock: c, rings: make(chan time.Time, 1)}
	c.mu.Lock()
	defer c.mu.Unlock()
	t.start(d)
	return t
}

// timer implements clock.Timer.
type timer struct {
	clock *Stepped
	rings chan time.Time
	// guarded by clock.mu
	machine *time.Timer
	due     time.Time // by this machine's clock
}

// start makes the timer wait. Its clock is locked.
func (t *timer) start(d time.Duration) {
	t.due = time.Now().Add(d)
	t.clock.timers[t] = struct{}{}
	if t.machine == nil {
		t.machine = time.AfterFunc(d, t.ring)
	} else {
		t.machine.Reset(d)
	}
}

// ring is what the machine's timer calls, perhaps for a time that was changed a moment ago.
func (t *timer) ring() {
	t.clock.mu.Lock()
	defer t.clock.mu.Unlock()
	now := time.Now()
	if _, waits := t.clock.timers[t]; !waits || now.Before(t.due) {
		return
	}
	delete(t.clock.timers, t)
	t.rings <- now.Round(0).Add(t.clock.ahead) // there is room: stop empties it
}

// C implements clock.Timer.
func (t *timer) C() <-chan time.Time { return t.rings }

// Stop implements clock.Timer.
func (t *timer) Stop() bool {
	t.clock.mu.Lock()
	defer t.clock.mu.Unlock()
	return t.stop()
}

// stop ends the waiting, and forgets a ring that nobody heard. Its clock is locked.
func (t *timer) stop() bool {
	_, waited := t.clock.timers[t]
	delete(t.clock.timers, t)
	t.machine.Stop()
	select {
	case <-t.rings:
	default:
	}
	return waited
}

// Reset implements clock.Timer.
func (t *timer) Reset(d time.Duration) bool {
	t.clock.mu.Lock()
	defer t.clock.mu.Unlock()
	waited := t.stop()
	t.start(d)
	return waited
}
