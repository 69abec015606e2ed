package node

import (
	"slices"
	"time"
)

// outages are the periods in which the store could not be written. A node's silence in them says nothing about it.
// They stop the grace period instead of restarting it, so that frequent locks cannot keep a failed node ready.
type outages struct {
	blocked int64    // reconcile.BlockedWrites at the last look
	periods []outage // oldest first
}

type outage struct{ from, to time.Time }

// note records the time between two looks if writes were blocked in it.
func (o *outages) note(from, to time.Time, blocked int64) {
	if blocked == o.blocked {
		return
	}
	o.blocked = blocked
	if last := len(o.periods) - 1; last >= 0 && o.periods[last].to.Equal(from) {
		o.periods[last].to = to
		return
	}
	o.periods = append(o.periods, outage{from, to})
}

// graceStart returns the time since which the store was writable for the length of grace, and forgets earlier outages.
func (o *outages) graceStart(now time.Time, grace time.Duration) time.Time {
	start := now.Add(-grace)
	for i, period := range slices.Backward(o.periods) {
		if period.to.Before(start) {
			o.periods = o.periods[i+1:]
			break
		}
		start = start.Add(-period.to.Sub(period.from))
	}
	return start
}
