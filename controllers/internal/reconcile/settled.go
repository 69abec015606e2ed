package reconcile

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"math"
	"slices"
	"sync"
	"time"

	"kuberow/sqlstore"
)

// Settled is how tests, the terminal and lessons wait: until nothing is left to do that a command line began. What only
// time will bring is not waited for: a crash loop has settled between two restarts, a CronJob between two Jobs.
//
// All changes of one ripple have the same origin. Nothing is left when
//
//	every loop has acted on the ripple's newest change,
//	no key of it is postponed, is about to be tried again or is worked on outside of a Step (a container starts),
//	no event of it waits to be written,
//	and every failing key has been tried since then (retry.go).
//
// The loops are asked first and the newest change is looked up after them: a write that came
// in between is newer than what some loop has acted on.

// progress is what a loop has published of itself. It does so at the end of each pass.
type progress struct {
	mu    sync.Mutex
	acted int64          // all changes up to here were read, and what they wanted is written
	open  map[int64]bool // origins of keys that are not done; nil for none
	later []int64        // origins of postponed keys; Quiet ignores them, because they wait for the clock

	oldestFailure [retryScopes]int64 // see loop.oldestFailure

	schedule schedule

	turn  time.Time // when the last pass began that has ended
	until time.Time // the loop sleeps, and has something to do by itself then; zero while it is awake
}

// publish says how far the loop is, and wakes those who wait in Settled.
func (l *loop) publish() {
	var open map[int64]bool
	add := func(k Key) {
		if open == nil {
			open = map[int64]bool{}
		}
		for _, origin := range l.origins(k) {
			open[origin] = true
		}
	}
	for k, f := range l.failures {
		if f.awaitsBackoff() {
			add(k)
		}
	}
	for _, k := range l.backlog {
		add(k)
	}
	if l.c.Busy != nil {
		for _, k := range l.c.Busy() {
			add(k)
		}
	}
	var later []int64
	for k := range l.postponed {
		later = append(later, l.origins(k)...)
	}
	l.progress.mu.Lock()
	l.progress.acted, l.progress.open, l.progress.later = l.after, open, later
	l.progress.oldestFailure = l.oldestFailure()
	l.progress.schedule = l.schedule()
	l.progress.mu.Unlock()
	l.mu.Lock()
	l.waking = false
	l.mu.Unlock()
	l.r.moved.ring()
}

// originOf is the origin that a write with this cause gets.
func originOf(c sqlstore.Cause) int64 { return cmp.Or(c.Origin, c.Revision) }

// waker wakes all who wait for any progress.
type waker struct {
	mu   sync.Mutex
	next chan struct{} // nil while nobody waits
}

// wait gives a channel that is closed at the next ring.
func (w *waker) wait() <-chan struct{} {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.next == nil {
		w.next = make(chan struct{})
	}
	return w.next
}

func (w *waker) ring() {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.next != nil {
		close(w.next)
		w.next = nil
	}
}

// Settled returns when nothing is left to do that the command line of a revision began, except for timers.
// For any revision, it first waits until the controllers that were resumed have acted on what they missed.
func (r *Runner) Settled(ctx context.Context, revision int64) error {
	if err := r.caughtUp(ctx); err != nil {
		return err
	}
	var origin int64
	err := r.cfg.Store.Reader().GetContext(ctx, &origin, `SELECT origin FROM request WHERE revision = ?`, revision)
	if errors.Is(err, sql.ErrNoRows) { // compaction took it, or it never was
		return nil
	}
	if err != nil {
		return fmt.Errorf("wait for revision %d to settle: %w", revision, err)
	}
	var doneAt int64 // the store's revision when only failing keys were left
	var newest int64 // of the origin; it only grows, so it need not be read again until the loops have reached it
	for began := time.Now(); ; {
		moved := r.moved.wait()
		retried := r.retried(allFailures, doneAt) // first, so that the checks below see what a retry wrote
		acted, open := r.progress(origin)
		if !open && newest <= acted {
			err := r.cfg.Store.Reader().GetContext(ctx, &newest, `SELECT max(revision) FROM request WHERE origin = ?`, origin)
			if err != nil {
				return fmt.Errorf("wait for revision %d to settle: %w", revision, err)
			}
			if newest <= acted && newest > doneAt {
				doneAt = max(newest, r.cfg.Store.Revision())
				continue
			}
			if newest <= acted && retried {
				return nil
			}
		}
		select {
		case <-moved:
		case <-ctx.Done():
			return ctx.Err()
		}
		select {
		case <-time.After(settlePause(time.Since(began))):
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// caughtUp waits for resumed loops. Resuming writes no revision, so no origin stands for their work.
func (r *Runner) caughtUp(ctx context.Context) error {
	isBehind := func(l *loop) bool {
		l.progress.mu.Lock()
		defer l.progress.mu.Unlock()
		return !l.stopped.Load() && l.progress.acted < l.resumedAt.Load()
	}
	for {
		moved := r.moved.wait()
		if !slices.ContainsFunc(r.loops, isBehind) {
			return nil
		}
		select {
		case <-moved:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// settlePause spaces out the checks of a long wait. During a large rollout, many callers wait for minutes, and the
// loops make progress thousands of times per second.
func settlePause(waited time.Duration) time.Duration {
	if waited < time.Second {
		return 0
	}
	return min(waited/50, time.Second)
}

// progress says up to which change all loops have acted, and whether something of an origin is open.
func (r *Runner) progress(origin int64) (acted int64, open bool) {
	acted = math.MaxInt64
	for _, l := range r.loops {
		if l.stopped.Load() {
			continue
		}
		l.mu.Lock()                                 // held across both reads, or a key that moves from busy to woken could be missed
		open = open || len(l.woken) > 0 || l.waking // for whatever reason; the next pass tells
		l.progress.mu.Lock()
		acted = min(acted, l.progress.acted)
		open = open || l.progress.open[origin] || slices.Contains(l.progress.later, origin)
		l.progress.mu.Unlock()
		l.mu.Unlock()
	}
	return acted, open || r.recorder.waits(origin)
}
