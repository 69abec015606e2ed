package reconcile

import "time"

// A long move of the clock may leap over periodic steps that would do nothing.

// longestIdlePeriod bounds Controller.Every for a step that depends only on the objects. A longer period is for work
// that the passing of time makes due.
const longestIdlePeriod = time.Hour

// A schedule is what a loop has to do by itself, as it last published it.
type schedule struct {
	timer time.Time // the earliest, or the zero time
	tick  time.Time // when Every is up
}

func (l *loop) schedule() schedule {
	s := schedule{timer: l.earliest, tick: l.tick}
	if len(l.blocked.rows) > 0 && (s.timer.IsZero() || l.blocked.recheckAt.Before(s.timer)) {
		s.timer = l.blocked.recheckAt
	}
	return s
}

// NextTimer returns when a controller next has work, or limit if that is earlier. It leaves out the periodic steps that
// have run since quietSince, from when on no step has written anything but heartbeats.
func (r *Runner) NextTimer(quietSince, limit time.Time) time.Time {
	for _, l := range r.loops {
		l.progress.mu.Lock()
		s := l.progress.schedule
		l.progress.mu.Unlock()
		if l.stopped.Load() {
			continue
		}
		if !s.timer.IsZero() && s.timer.Before(limit) {
			limit = s.timer
		}
		isIdle := l.c.Every <= longestIdlePeriod && s.tick.Add(-l.c.Every).After(quietSince)
		if l.c.Every > 0 && !isIdle && s.tick.Before(limit) {
			limit = s.tick
		}
	}
	return limit
}

// KeepPhases precedes a leap. After it, each periodic step returns to the times that it would have had.
func (r *Runner) KeepPhases() {
	for _, l := range r.loops {
		l.keepsPhase.Store(true)
	}
}

// nextTick is for a periodic step that is due.
func (l *loop) nextTick(now time.Time) time.Time {
	if l.keepsPhase.Swap(false) && !l.tick.IsZero() {
		return now.Add(l.c.Every - now.Sub(l.tick)%l.c.Every)
	}
	return now.Add(l.c.Every)
}
