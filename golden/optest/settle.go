package optest

import (
	"context"
	"time"
)

// A settling waits until a state without differences has lasted long enough, or any state for --idle. A write that only
// refreshes a timestamp does not end a state.
type settling struct {
	enough time.Duration
	scope  string // to which the state is confined, if any
	check  func(state) []string

	state       state
	differences []string
	checked     int64 // revision
	since       time.Duration
}

// settled is called once per tick. If pending is set, not even a state without differences ends the wait early.
func (r *run) settled(ctx context.Context, s *settling, pending bool) bool {
	if r.quiet < pause {
		return false
	}
	if s.state == nil || s.checked != r.lastChange {
		next, err := r.snapshot(ctx)
		if err != nil {
			r.fail(err)
			return false
		}
		if s.scope != "" {
			next = next.Within(s.scope)
		}
		if s.state == nil || len(r.relevant(compare(s.state, next))) > 0 {
			s.since = r.elapsed - r.quiet
		}
		s.state = next
		s.checked = r.lastChange
		s.differences = s.check(next)
	}
	lasted := r.elapsed - max(s.since, r.lastActive)
	converged := len(s.differences) == 0 && !pending
	return lasted >= r.Idle || converged && lasted >= s.enough
}

// settle waits for the whole cluster to settle, and returns its state and the differences.
func (r *run) settle(ctx context.Context, enough time.Duration, check func(state) []difference,
) (state, []string, error) {
	s := &settling{enough: enough, check: func(now state) []string { return r.relevant(check(now)) }}
	err := r.until(ctx, func() bool { return r.settled(ctx, s, r.pending() || len(r.abandonedWatches()) > 0) })
	return s.state, s.differences, err
}
