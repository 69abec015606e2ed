package server

import (
	"context"
	"fmt"
	"time"

	"kuberow/controllers"
	"kuberow/internal/server/clock"
	"kuberow/sqlstore"
)

// Moving the cluster's clock: rows of the table clock_step (schema.sql), which any process may insert. A move is no leap. The
// clock goes from one timer to the next, and before each step everything that is due is done: nodes renew their
// leases before anybody misses them, a CronJob makes each of its Jobs. So an hour takes some seconds, and leaves what an hour leaves.
//
// Each step is in the file before the clock makes it: time never goes back, also not after kill -9.

const (
	// movesInterval is how often data_version is compared, as for the table proposal.
	movesInterval = 200 * time.Millisecond
	// longestStep bounds a step: not every timer is one of the runner's.
	longestStep = 10 * time.Second
	// stepPatience is how long a step waits in a cluster that always has something to do, and busyStep how far it then goes.
	stepPatience = 250 * time.Millisecond
	busyStep     = 5 * time.Second
)

// clockMover sets and advances the cluster's clock.
type clockMover struct {
	*shared
	member *member
	leader *leadership
	jump   sqlstore.ClockStep // to the time of --clock
}

// load resumes the stored clock, or sets it to --clock.
func (c *clockMover) load(context.Context) error {
	var moves []clock.Move
	for _, s := range c.stored.clockSteps {
		moves = append(moves, clock.Move{Began: time.Unix(s.Began, 0), Ahead: time.Duration(s.Ahead) * time.Second})
	}
	if !c.config.Clock.IsZero() {
		if err := c.config.notBack(clock.New(moves...).Now()); err != nil {
			return err
		}
		now := time.Now()
		ahead := c.config.Clock.Sub(now).Round(time.Second)
		c.jump = sqlstore.ClockStep{Began: now.Unix(), Ahead: int64(ahead / time.Second)}
		moves = append(moves, clock.Move{Began: now, Ahead: ahead})
	}
	c.moving = clock.New(moves...)
	c.clock = c.moving
	return nil
}

// save stores the starting time. This cannot be undone, because the clock never goes back.
func (c *clockMover) save(ctx context.Context) error {
	switch {
	case c.mode == deterministic:
		return c.store.PinClock(ctx, c.clock.Now().Unix())
	case !c.config.Clock.IsZero():
		return c.store.PutClockStep(ctx, c.jump)
	}
	return nil
}

// notBack refuses a --clock before the time that it is.
func (c *Config) notBack(now time.Time) error {
	if c.Clock.Sub(now) >= -time.Second {
		return nil
	}
	return wrongFlag("--clock=%s: the cluster's clock is at %s and cannot go back; use a later time",
		c.Clock.Format(time.RFC3339), now.UTC().Format(time.RFC3339))
}

// watch carries out the moves that other processes ask for.
func (c *clockMover) watch(context.Context) error {
	if c.realNodes { // their certificates and tokens would be issued for the future
		return nil
	}
	move := c.makeMoves
	if c.mode == replicated {
		move = c.agreeOnMoves
	}
	c.onChange(c.leader, func(ctx context.Context) error {
		err := move(ctx)
		c.leader.announceJump(0)
		if err != nil && ctx.Err() == nil {
			c.log.Warn("failed to advance the clock; retrying", "error", err)
		}
		return err
	})
	return nil
}

// nextStep is how many seconds the clock can go on, of those that are left, when all that is due by now is done.
func (c *clockMover) nextStep(ctx context.Context, runner *controllers.Runner, left int64) (seconds int64, err error) {
	c.leader.announceJump(left)
	next, err := runner.Quiet(ctx, stepPatience)
	if err != nil {
		return 0, err
	}
	step := busyStep
	if !next.IsZero() {
		step = min(next.Sub(c.clock.Now()), longestStep)
	}
	return min(left, max(1, int64((step+time.Second-1)/time.Second))), nil
}

// makeMoves moves the clock until no row asks for more.
func (c *clockMover) makeMoves(ctx context.Context) error {
	for {
		m, more, err := c.store.NextClockStep(ctx)
		if err != nil || !more {
			return err
		}
		if m.Began == 0 { // say at once that somebody listens
			m.Began = time.Now().Unix()
			if err := c.store.PutClockStep(ctx, m); err != nil {
				return err
			}
		}
		seconds, err := c.nextStep(ctx, c.leader.runner.Load(), m.Seconds-m.Gone)
		if err != nil {
			return err
		}
		m.Gone, m.Ahead = m.Gone+seconds, m.Ahead+seconds
		if err := c.store.PutClockStep(ctx, m); err != nil {
			return fmt.Errorf("move the clock: %w", err)
		}
		c.moving.Step(time.Duration(seconds)*time.Second, time.Unix(m.Began, 0))
	}
}
