package reconcile

import "time"

// All loops wake together, and each concurrent view needs a connection, which holds megabytes of parsed schema. Most
// views last microseconds, so they take turns. After turnPatience, a view no longer waits for a slow one.
const turnPatience = 10 * time.Millisecond

// awaitTurn returns the function that ends the turn.
func (r *Runner) awaitTurn() (end func()) {
	select {
	case r.turn <- struct{}{}:
		return func() { <-r.turn }
	case <-time.After(turnPatience):
		return func() {}
	}
}
