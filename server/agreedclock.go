package server

import (
	"context"
	"encoding/json"
	"errors"
	"time"

	"kuberow/sqlstore"
)

// Moving the clock of several members. Any of them hears a wish (clockmoves.go) and sets the goal; the leader goes there from timer to timer, and says so before
// each step; all clocks follow in the commit that applies it. So a leader that is killed on the way has an heir who goes on from there.

// agreedClock is what clockKey holds, in seconds.
type agreedClock struct {
	Ahead int64  `json:"ahead"` // that the cluster's clock is ahead of the members' machines
	Goal  int64  `json:"goal"`  // what Ahead shall become
	Began int64  `json:"began"` // when the goal was set, as unix time of the machine that did
	By    uint64 `json:"by"`    // the member that set it, and may take it back
}

// followClock has this member's clock go with those of the others.
func (c *clockMover) followClock(ctx context.Context) error {
	return c.store.Follow(ctx, clockKey, func(kv *sqlstore.KV) {
		var agreed agreedClock
		if json.Unmarshal(kv.Value, &agreed) != nil { // a tombstone, or not ours
			return
		}
		if step := time.Duration(agreed.Ahead)*time.Second - c.moving.Ahead(); step > 0 {
			c.moving.Step(step, time.Unix(agreed.Began, 0))
		}
	})
}

// agreeOnMoves is makeMoves of one of several members.
func (c *clockMover) agreeOnMoves(ctx context.Context) error {
	for {
		var agreed agreedClock
		revision, err := c.member.readAgreed(ctx, clockKey, &agreed)
		if err != nil {
			return err
		}
		ahead, now := int64(c.moving.Ahead()/time.Second), time.Now().Unix()
		if ahead > agreed.Ahead { // by --clock, or from when this member was alone
			next := agreedClock{Ahead: ahead, Goal: max(ahead, agreed.Goal), Began: now, By: c.member.id}
			if err := c.member.agree(ctx, clockKey, next, revision); err != nil && !errors.Is(err, errOvertaken) {
				return err
			}
			continue
		}
		left, err := c.noteMoves(ctx, &agreed, now)
		if err != nil {
			return err
		}
		next, goal, runner := agreed, agreed.Ahead+left, c.leader.Runner.Load()
		switch {
		case goal > agreed.Goal, goal < agreed.Goal && agreed.By == c.member.id:
			// A new request, or its sender has stopped waiting.
			next.Goal, next.Began, next.By = goal, now, c.member.id
		case agreed.Goal == agreed.Ahead || runner == nil:
			return nil
		default:
			step, err := c.nextStep(ctx, runner, agreed.Goal, agreed.Goal-agreed.Ahead)
			if err != nil {
				return err
			}
			next.Ahead += step
		}
		if err := c.member.agree(ctx, clockKey, next, revision); err != nil && !errors.Is(err, errOvertaken) {
			return err
		}
	}
}

// noteMoves writes into this member's rows how far the clock is, and says how much further they want it.
func (c *clockMover) noteMoves(ctx context.Context, agreed *agreedClock, now int64) (left int64, err error) {
	move, open, err := c.member.nextMove(ctx, c.store)
	if err != nil {
		return 0, err
	}
	if !open { // another member's wish may have moved it: one row for each
		moves, err := c.store.ClockSteps(ctx)
		if err != nil {
			return 0, err
		}
		if n := len(moves); n > 0 {
			move = moves[n-1]
		}
		if agreed.Ahead == move.Ahead {
			return 0, nil
		}
		if move.Began != agreed.Began {
			move = sqlstore.ClockStep{Began: agreed.Began}
		}
		move.Ahead = agreed.Ahead
		return 0, c.store.PutClockStep(ctx, move)
	}
	switch gone := agreed.Ahead - move.Ahead; {
	case move.Began == 0:
		move.Began = now
	case gone == 0:
		return move.Seconds - move.Gone, nil
	default:
		move.Gone = min(move.Seconds, move.Gone+gone)
	}
	move.Ahead = agreed.Ahead
	return move.Seconds - move.Gone, c.store.PutClockStep(ctx, move)
}
