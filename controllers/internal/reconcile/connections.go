package reconcile

import (
	"runtime"
	"time"
)

// All loops wake together, and each concurrent view needs a connection, which holds a megabyte or more. Most
// views last microseconds, so they take turns.

// turnPatience is how long a view waits for a slow one.
func turnPatience() time.Duration {
	if runtime.GOMAXPROCS(0) == 1 { // a second view helps only if the first is blocked
		return 250 * time.Millisecond
	}
	return 10 * time.Millisecond
}

// awaitTurn returns the function that ends the turn.
func (r *Runner) awaitTurn() (end func()) {
	select {
	case r.turn <- struct{}{}:
		return func() { <-r.turn }
	case <-time.After(turnPatience()):
		return func() {}
	}
}
