package server

import (
	"errors"
	"time"
)

// Advance moves the clock of a deterministic cluster, as kuberow clock does from another process.
func Advance(c *Cluster, by time.Duration) error {
	if c.turns == nil {
		return errors.New("advance the clock: the cluster is not deterministic")
	}
	c.turns.take(func(pass func(time.Duration)) {
		c.leader.AnnounceJump(int64(by / time.Second))
		defer c.leader.AnnounceJump(0)
		pass(by)
	})
	return c.turns.ctx.Err()
}

// RestsFor reports whether only periodic work, such as heartbeats, is scheduled in a deterministic cluster for some
// time. Unless a client acts, no program in a pod runs then, and no controller returns to an object.
func RestsFor(c *Cluster, d time.Duration) bool {
	if c.turns == nil {
		return false
	}
	c.turns.lock("")
	defer c.turns.mu.Unlock()
	simulator := c.leader.Simulator.Load()
	if simulator == nil || simulator.AwaitsAPI() {
		return false
	}
	return !c.leader.Runner.Load().HasTimerUntil(c.turns.fake.Now().Add(d))
}
