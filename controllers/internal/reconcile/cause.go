package reconcile

// How a write gets its cause. None of this affects what is written, or when.
//
//  1. A step that changes made due starts from the newest one, and a step that a timer made due from the change that
//     set the timer (delay.go).
//  2. A controller can narrow that to the kind of change that a write needs (trigger.go).
//  3. An edit is left out of both. It becomes the cause only if the write is not planned without it (edit.go).
//
// If the changes of several commands await one step, the newest is only a guess, and is marked as inferred.

import (
	"cmp"
	"time"

	"kuberow/sqlstore"
)

// candidates are the changes that may cause the next writes of one key.
type candidates struct {
	latest      sqlstore.Cause // the default
	significant sqlstore.Cause // until a step succeeds; see Controller.Significant
	edits       []edit         // oldest first
	delays      []delay        // that the last step asked for

	queuedBy int64     // the origin of the newest change, even if it causes nothing
	planned  int64     // the revision of the last step's view
	editedAt time.Time // when latest was read, if it is an edit that cannot be tested
	resumed  bool      // the key's triggers may precede the listing
	restored bool      // edits has those that precede the listing
	elapsed  bool      // a delay has ended since the last step
	tied     bool      // that coincided with another command's change or delay
}

func (l *loop) candidatesOf(k Key) *candidates {
	if l.causes[k] == nil {
		l.causes[k] = &candidates{}
	}
	return l.causes[k]
}

// guess marks a cause as inferred.
func guess(c sqlstore.Cause) sqlstore.Cause {
	c.Inferred = c.Revision != 0
	return c
}

// supersede returns the cause that takes the place of old. It is a guess if no step has seen another command's old.
func (c *candidates) supersede(old, cause sqlstore.Cause) sqlstore.Cause {
	if old.Revision > c.planned && (old.Inferred || originOf(old) != originOf(cause)) {
		return guess(cause)
	}
	return cause
}

// mark makes keys due because of a change.
func (l *loop) mark(keys []Key, o Object, own bool) {
	edited := len(keys) > 0 && !own && isEdit(o)
	leftOut := edited && (l.testsEdits() || l.c.IgnoresLabels && onlyMetadata(o))
	for _, k := range keys {
		if !leftOut && (l.c.Bystander == nil || !l.c.Bystander(k, o)) {
			l.noteLatest(k, o, own, edited)
		}
		if !own {
			l.candidatesOf(k).queuedBy = originOf(o.Cause)
		}
		l.again(k)
	}
}

// noteLatest makes a change the default cause. A controller that sees its own write is still working on what caused
// that, unless the write gave the key a new task: this is how a foreground deletion descends from owner to dependent.
func (l *loop) noteLatest(k Key, o Object, own, edited bool) {
	c := l.candidatesOf(k)
	isKnown := c.planned != 0 || c.latest.Revision != 0
	newTask := k.Resource == o.Resource && specChanged(k, o)
	if l.created[k] && o.Resource != l.c.For || own && isKnown && !newTask {
		return
	}
	interrupts := (l.isDue[k] || l.failures[k].count > 0) && originOf(c.latest) != originOf(o.Cause)
	c.latest = c.supersede(c.latest, o.Cause)
	c.editedAt = time.Time{}
	if edited {
		c.editedAt = l.r.cfg.Clock.Now()
		c.latest.Inferred = c.latest.Inferred || interrupts
	}
	// Otherwise the endpoints of a Service that is created during a rollout would be attributed to a pod.
	if l.created != nil && o.Prev == nil && o.Resource == l.c.For && k == NameKey(o.Now) {
		l.created[k] = true
	}
}

// specChanged reports whether a change gave the object that a key names a new generation.
func specChanged(k Key, o Object) bool {
	return o.Prev != nil && NewGeneration(o) && NameKey(o.Now) == Key{Namespace: k.Namespace, Name: k.Name}
}

// directReaction is how long an edit that cannot be tested explains the writes of a key that had been idle.
const directReaction = time.Second

// defaultCause returns the cause with which a key's step begins.
func (l *loop) defaultCause(v *storeView, k Key) sqlstore.Cause {
	c := l.candidatesOf(k)
	l.endDelays(v, k, c)
	if !c.editedAt.IsZero() && v.now.Sub(c.editedAt) >= directReaction {
		c.latest = guess(c.latest)
	}
	return c.latest
}

// attribute sets the cause of each write that a step has planned.
func (l *loop) attribute(v *storeView, keys []Key, out Outcome) error {
	if len(out.Writes)+len(out.delays) > 0 && (l.testsEdits() || len(l.c.Triggers) > 0 || l.c.Significant != nil) {
		if err := l.readAhead(v); err != nil {
			return err
		}
	}
	plans := map[Key][]*Write{}
	for i := range out.Writes {
		w := &out.Writes[i]
		w.Cause = l.causeOf(v, w)
		plans[w.Key] = append(plans[w.Key], w)
	}
	for _, k := range keys[:max(len(keys)-len(out.unplanned), 0)] {
		c := l.candidatesOf(k)
		if c.significant.Revision != 0 && originOf(c.significant) != originOf(c.latest) {
			c.latest = c.significant // for the steps that the plan's own writes bring
		}
		l.testEdits(v, k, plans[k])
		l.startDelays(v, k, out.delays[k], len(plans[k]) > 0)
		c.planned = v.rev
		c.elapsed = false
		c.tied = false
	}
	return cmp.Or(v.err, v.dropRelabelings(l.listedAt, out.Writes))
}

// causeOf returns the cause of a write, unless it depends on an edit.
func (l *loop) causeOf(v *storeView, w *Write) sqlstore.Cause {
	c := cmp.Or(l.causes[w.Key], &candidates{})
	cause := cmp.Or(w.Cause, v.causes[w.Key])
	if narrowed := cmp.Or(l.triggered[w.because], c.significant); narrowed.Revision > v.oldest {
		cause = narrowed
		if c.elapsed {
			cause.Reason = c.latest.Reason
		}
	}
	if c.tied || l.lostTrigger(w.because, v.oldest) {
		cause = guess(cause)
	}
	cause.Reason = cmp.Or(w.Reason, cause.Reason)
	return cause
}

// origins returns the ripples to which a key's pending work may belong.
func (l *loop) origins(k Key) []int64 {
	c := cmp.Or(l.causes[k], &candidates{})
	origins := []int64{originOf(c.latest), c.queuedBy}
	for _, d := range c.delays {
		origins = append(origins, originOf(d.cause))
	}
	return origins
}

// forget drops the candidates of idle keys, once there are many.
func (l *loop) forget(keys []Key) {
	if len(l.causes) < 10000 {
		return
	}
	for _, k := range keys {
		if _, waits := l.timers[k]; !waits && !l.isDue[k] {
			delete(l.causes, k)
			for _, t := range l.c.Triggers {
				delete(l.triggered, keyTrigger{k, t})
			}
		}
	}
}
