package optest

import "time"

const (
	maxExits    = 5                // after a fault, the operator is restarted this often, as its pod would be
	longestTurn = 10 * time.Second // that the script or a held watch waits for an operator that stays active
)

// A step is what a run does after a tick.
type step string

const (
	keepWaiting     step = "wait"
	reportHotLoop   step = "report the hot loop"
	restartOperator step = "restart the operator"
	reportExit      step = "report the exit"
	reportTimeout   step = "report the timeout"
	releaseWatches  step = "release the watches"
	dropWatches     step = "drop the watches"
	releaseScript   step = "release the script"
)

// A supervisor decides on each step of a run. It does no I/O and never reads the real time: supervise.go passes it the
// observations and carries out the steps.
type supervisor struct {
	clock
	timeout      time.Duration
	allowedExits int
	exits        int           // of the operator
	lastTurn     time.Duration // when the script was last released
	maxPatience  time.Duration // by which a hold of the watches may be extended
}

func newSupervisor(timeout time.Duration, allowedExits int) supervisor {
	return supervisor{clock: clock{interval: tick}, timeout: timeout, allowedExits: allowedExits}
}

// next counts one tick, and returns the step that follows it.
func (s *supervisor) next(o observation) step {
	s.advance(o)
	idle := s.quiet >= pause
	switch {
	case o.hot:
		return reportHotLoop
	case o.exited:
		s.exits++
		if s.exits > s.allowedExits {
			return reportExit
		}
		return restartOperator
	case s.elapsed > s.timeout:
		return reportTimeout
	// An operator may retry without end while its cache is held back, so the wait for quiet is limited. A dropped watch
	// misses as many commands as the script can run without the operator.
	case o.holding && (s.quiet >= 3*pause+s.patience(o) || s.elapsed-s.lastFree > longestTurn+s.patience(o)):
		return releaseWatches
	case o.holding && !o.missing:
		return keepWaiting
	case idle && o.dropDue:
		return dropWatches
	case idle || o.up && s.elapsed-s.lastTurn > longestTurn:
		return releaseScript
	}
	return keepWaiting
}

// allowForWaits lets the next hold last up to limit longer, so that stale caches do not catch up before the operator
// has acted on them.
func (s *supervisor) allowForWaits(limit time.Duration) {
	s.maxPatience = limit
	s.timeout += limit
}

// patience is how much of that the operator needs. It may still be starting, or have been seen to wait before it
// writes, as for a database. Other operators lose no time.
func (s *supervisor) patience(o observation) time.Duration {
	if o.lacksWatch {
		return s.maxPatience
	}
	return min(2*s.longestWait, s.maxPatience)
}

// scriptReleased notes that the script has started, or that one of its commands was waiting and now continues.
func (s *supervisor) scriptReleased() {
	s.interrupt()
	s.lastTurn = s.elapsed
}
