package reconcile

import (
	"cmp"
	"sort"
	"time"
)

// untilNext is how long nothing is due by itself.
func (l *loop) untilNext() (time.Duration, bool) {
	next := l.next()
	return next.Sub(l.r.cfg.Clock.Now()), !next.IsZero()
}

// next is when something is due by itself; the zero Time for never.
func (l *loop) next() (next time.Time) {
	next = l.earliest
	if l.c.Every > 0 && (next.IsZero() || l.tick.Before(next)) {
		next = l.tick
	}
	if len(l.blocked.rows) > 0 && (next.IsZero() || l.blocked.recheckAt.Before(next)) {
		next = l.blocked.recheckAt
	}
	return next
}

// remind has a key come back at a time, unless it comes earlier.
func (l *loop) remind(k Key, t time.Time) {
	if old, ok := l.timers[k]; !ok || t.Before(old) {
		l.timers[k] = t
		l.noteTimer(t)
	}
}

func (l *loop) noteTimer(t time.Time) {
	at := cmp.Or(t, time.Unix(0, 0)) // a timer at the zero time is due
	if l.earliest.IsZero() || at.Before(l.earliest) {
		l.earliest = at
	}
}

// takeTimers makes keys due whose time has come, the earliest first.
func (l *loop) takeTimers() {
	now := l.r.cfg.Clock.Now()
	if l.c.Every > 0 && !l.tick.After(now) {
		l.tick = l.nextTick(now)
		if c := l.causes[Key{}]; c != nil && !l.isDue[Key{}] {
			c.latest = guess(c.latest) // the interval has no connection with the last change
		}
		l.again(Key{})
	}
	if l.earliest.After(now) {
		return
	}
	l.earliest = time.Time{}
	var ready []Key
	for k, t := range l.timers {
		if t.After(now) {
			l.noteTimer(t)
		} else {
			ready = append(ready, k)
		}
	}
	sort.Slice(ready, func(i, j int) bool {
		a := l.timers[ready[i]]
		b := l.timers[ready[j]]
		if !a.Equal(b) {
			return a.Before(b)
		}
		return ready[i].less(ready[j])
	})
	for _, k := range ready {
		delete(l.timers, k)
		l.again(k)
	}
}
