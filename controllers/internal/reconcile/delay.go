package reconcile

// What a timer brings is caused by the change that set the timer, whatever has happened to the key since. A pod that
// becomes available after minReadySeconds therefore still belongs to its rollout.

import (
	"cmp"
	"time"

	"kuberow/sqlstore"
)

// The reasons for a write that no change prompted.
const (
	Schedule        = "schedule"
	Metrics         = "metrics"
	Deadline        = "deadline"
	ContainerExited = "container exited"
	Probe           = "probe"
	Retry           = "retry" // of a write that the server rejected
)

// A delay is one call of RequeueAt. Later steps that ask for the same time leave its cause alone.
type delay struct {
	at      time.Time
	reason  string
	trigger *Trigger
	cause   sqlstore.Cause
}

// recurs reports whether each end of the delay starts the next. Its cause is then the creation of the key's object.
func (d delay) recurs() bool { return d.reason == Schedule || d.reason == Metrics }

// RequeueFor is RequeueAt with the reason for what will be written at that time.
func (s *Step) RequeueFor(reason string, at time.Time) {
	s.RequeueAt(at)
	delays := s.out.delays[s.Key]
	delays[len(delays)-1].reason = reason
}

// startDelays replaces a key's delays with those that its step asked for.
func (l *loop) startDelays(v *storeView, k Key, delays []delay, wrote bool) {
	if l.c.Busy != nil && !l.testsEdits() {
		return // its timers only poll work that continues outside of Step
	}
	c := l.causes[k]
	if !c.editedAt.IsZero() && len(c.delays) > 0 && len(delays) > 0 && !wrote { // the edit has not ended the wait
		c.latest = c.delays[0].cause
		c.editedAt = time.Time{}
	}
	started := map[int64]sqlstore.Cause{}
	for _, d := range c.delays {
		started[d.at.UnixNano()] = d.cause
		if d.reason == Deadline { // later steps read the countdown's start from a status, which has whole seconds
			started[d.at.Truncate(time.Second).UnixNano()] = d.cause
		}
	}
	for i, d := range delays {
		cause, ok := started[d.at.UnixNano()]
		switch {
		case ok:
		case d.reason == Deadline && c.hasNewEdit() && c.edits[len(c.edits)-1].applied: // as when a rollout begins
			cause = c.edits[len(c.edits)-1].cause
		default:
			cause = l.causeOf(v, &Write{Key: k, because: keyTrigger{k, d.trigger}})
		}
		delays[i].cause = cause
	}
	c.delays = delays
}

// endDelays gives a key the cause of a delay whose time has come. An edit may bring a recurring one forward.
func (l *loop) endDelays(v *storeView, k Key, c *candidates) {
	changed := c.latest.Revision > c.planned
	for _, d := range c.delays {
		if d.at.After(v.now) && (!d.recurs() || changed || !c.hasNewEdit()) {
			continue
		}
		cause := l.delayCause(v, k, d)
		c.tied = c.tied || (changed || c.elapsed) && originOf(cause) != originOf(cmp.Or(c.significant, c.latest))
		c.elapsed = true
		if !changed || d.reason != "" {
			c.latest = cause
			c.latest.Reason = d.reason
			c.editedAt = time.Time{}
		}
	}
}

func (l *loop) delayCause(v *storeView, k Key, d delay) sqlstore.Cause {
	lost := d.cause.Revision <= v.oldest || d.cause.Revision <= l.listedAt && d.cause.Inferred
	if l.c.For.Empty() || !d.recurs() && !lost {
		return d.cause
	}
	if d.recurs() {
		l.restoreEdits(v, k)
		return v.creation(l.c.For, k)
	}
	if obj, _ := Lookup(v, l.c.For, k.Namespace, k.Name); obj != nil && Meta(obj).GetGeneration() <= 1 {
		return guess(v.creation(l.c.For, k))
	}
	return guess(LastSpecChange(v, l.c.For, k))
}
