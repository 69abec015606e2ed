package server

import (
	"context"
	"fmt"
	"log/slog"
	"time"

	"kuberow/controllers"
	"kuberow/server/clock"
	"kuberow/server/datadir"
	"kuberow/server/nodes"
	"kuberow/server/settings"
	"kuberow/sqlstore"
)

// Moving the cluster's clock: rows of the table clock_step (schema.sql), which any process may insert. The
// clock goes from one timer to the next, and before each step everything that is due is done: nodes renew their
// leases before anybody misses them, a CronJob makes each of its Jobs. Only a long move skips heartbeats (longjump.go).
//
// Each step is in the file before the clock makes it: time never goes back, also not after kill -9.

const (
	// longestStep bounds a step: not every timer is one of the runner's.
	longestStep = 10 * time.Second
	// settleTimeout is how long a step waits for a simulated cluster to settle. Only endless work should exceed it.
	settleTimeout = time.Minute
	// busyPatience replaces it for the rest of that move, and for real containers, which do not follow the clock.
	busyPatience = 250 * time.Millisecond
	// busyStep is how far the clock goes if the cluster has not settled.
	busyStep = 5 * time.Second
	// requestPatience is how long a step waits for the API requests of simulated pods.
	requestPatience = 5 * time.Second
)

// clockMover advances the cluster's clock.
type clockMover struct {
	log    *slog.Logger
	store  *sqlstore.Store
	moving *clock.Stepped
	member *member
	leader *nodes.Leader

	jump     longJump
	restless bool // a step of the current move exceeded settleTimeout
}

// watch carries out the moves that other processes ask for.
func (c *clockMover) watch() {
	move := c.makeMoves
	if c.member.config.Mode == settings.Replicated {
		move = c.agreeOnMoves
	}
	c.member.onChange(c.leader, func(ctx context.Context) error {
		c.restless = false
		c.jump = longJump{}
		err := move(ctx)
		c.leader.AnnounceJump(0)
		if err != nil && ctx.Err() == nil {
			c.log.Warn("failed to advance the clock; retrying", "error", err)
		}
		return err
	})
}

// nextStep is how many seconds the clock can go on, of those that are left, when all that is due by now is done.
func (c *clockMover) nextStep(ctx context.Context, runner *controllers.Runner, move, left int64) (seconds int64, err error) {
	c.leader.AnnounceJump(left)
	next, err := c.settle(ctx, runner)
	if err != nil {
		return 0, err
	}
	if !next.IsZero() && c.leader.Simulator.Load() != nil { // real containers may act at any time
		if leap, err := c.jump.leap(ctx, c.store, runner, move, c.moving.Now(), left); leap > 0 || err != nil {
			return leap, err
		}
	}
	step := busyStep
	if !next.IsZero() {
		step = min(next.Sub(c.moving.Now()), longestStep)
	}
	return min(left, max(1, int64((step+time.Second-1)/time.Second))), nil
}

// settle waits until all work that is due is done, and returns the time of the next timer. It returns the zero time
// if it gave up.
func (c *clockMover) settle(ctx context.Context, runner *controllers.Runner) (next time.Time, err error) {
	simulator := c.leader.Simulator.Load()
	if simulator == nil {
		return runner.Quiet(ctx, busyPatience)
	}
	patience := settleTimeout
	if c.restless {
		patience = busyPatience
	}
	for deadline := time.Now().Add(patience); time.Now().Before(deadline); {
		if next, err = runner.Quiet(ctx, time.Until(deadline)); err != nil {
			return next, err
		}
		revision := c.store.Revision()
		limited, cancel := context.WithTimeout(ctx, requestPatience)
		timedOut := simulator.AwaitRequests(limited) != nil
		cancel()
		if !next.IsZero() && (timedOut || c.store.Revision() == revision) {
			return next, nil //nolint:nilerr // A request that hangs needs the clock to go on.
		}
	}
	if !c.restless {
		c.log.Warn("the cluster does not settle, so the clock advances while work is pending", "waited", patience)
	}
	c.restless = true
	return time.Time{}, nil
}

// makeMoves moves the clock until no row asks for more.
func (c *clockMover) makeMoves(ctx context.Context) error {
	for {
		m, more, err := c.member.nextMove(ctx, c.store)
		if err != nil || !more {
			return err
		}
		if m.Began == 0 { // say at once that somebody listens
			m.Began = time.Now().Unix()
			if err := c.store.PutClockStep(ctx, m); err != nil {
				return err
			}
		}
		seconds, err := c.nextStep(ctx, c.leader.Runner.Load(), m.ID, m.Seconds-m.Gone)
		if err != nil {
			return err
		}
		m.Gone += seconds
		m.Ahead += seconds
		if err := c.store.PutClockStep(ctx, m); err != nil {
			return fmt.Errorf("move the clock: %w", err)
		}
		c.moving.Step(time.Duration(seconds)*time.Second, time.Unix(m.Began, 0))
	}
}

// nextMove returns the first move that is unfinished, and whose command has not been killed.
func (m *member) nextMove(ctx context.Context, store *sqlstore.Store) (sqlstore.ClockStep, bool, error) {
	for {
		move, found, err := store.NextClockStep(ctx)
		if err != nil || !found {
			return move, false, err
		}
		ended, err := datadir.EndAbandonedMove(ctx, m.config.DataDir, move.ID)
		if err != nil || !ended {
			return move, err == nil, err
		}
	}
}
