package optest

import (
	"cmp"
	"runtime"
	"time"
)

const (
	tick       = 25 * time.Millisecond
	busyFactor = 20 // how much less a busy tick counts; it must count, because a process may compute forever
)

// pause is the quiet time after which a run takes its next step. It exceeds the 100 ms for which client-go sleeps
// while caches fill. It is longer where runnable processes cannot be seen.
var pause = cmp.Or(map[string]time.Duration{"linux": 200 * time.Millisecond}[runtime.GOOS], 750*time.Millisecond)

// A clock is a run's own time, which it counts in ticks. A tick in which a process was waiting for a CPU hardly counts,
// so a busy machine makes a test slower without changing its result.
type clock struct {
	interval time.Duration // real time until the next tick
	elapsed  time.Duration
	// quiet is how long nothing has changed. Reads do not interrupt it, or an operator that polls would never be idle.
	quiet      time.Duration
	lastActive time.Duration // when the operator last did something new, or was kept from it
	lastFree   time.Duration // when it was last down, or its watches were not held
	lastInput  time.Duration // when it last got new work, from its own start or from the script
	lastWrite  time.Duration // when it last changed an object
	// longestWait is the longest quiet time that a write of the operator has ended.
	longestWait time.Duration
}

// An observation is what a run saw during one tick.
type observation struct {
	busy    bool // a process was runnable, or a request of the operator was under way
	changed bool // an object changed, or the built-in controllers have work left
	wrote   bool // the operator changed one
	input   bool // the script changed one
	active  bool // the operator did something new, or is about to
	up      bool // the operator has sent a request, serves its webhooks and is ready
	holding bool // its watches deliver nothing

	lacksWatch bool // it has not opened every watch that it has at the end of the clean runs
	exited     bool // its process has exited
	hot        bool // it is in a hot loop
	// dropDue means that its watches are to be dropped when it is next idle. missing means that they are dropped rather
	// than delayed while they are held, so the script continues.
	dropDue, missing bool
}

// advance counts one tick.
func (c *clock) advance(o observation) {
	passed := tick
	if o.busy {
		passed = c.interval / busyFactor
		c.interval = min(c.interval*5/4, 10*tick) // looking costs CPU time too
	} else {
		c.interval = tick
	}
	c.elapsed += passed
	c.quiet += passed
	if o.wrote {
		c.lastWrite = c.elapsed
		c.longestWait = max(c.longestWait, c.quiet)
	}
	if o.input || !o.up {
		c.lastInput = c.elapsed
	}
	active := o.active || !o.up
	if active || o.changed {
		c.quiet = 0
	}
	if active || o.holding {
		c.lastActive = c.elapsed
	}
	if !o.holding || !o.up {
		c.lastFree = c.elapsed
	}
}

// interrupt restarts the quiet time, because the run has just given the operator something to react to.
func (c *clock) interrupt() { c.quiet = 0 }

// cutShort reports whether a timeout says nothing about the operator. Either its last input left it less than half of
// the time, or it responded to that promptly and the state was about to settle.
func (c *clock) cutShort(timeout, idle time.Duration) bool {
	available := c.elapsed - c.lastInput
	used := available - c.quiet
	return available < timeout/2 || used < idle && c.quiet < idle
}
