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
