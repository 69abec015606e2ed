package reconcile

// By default, the cause of a write is the newest change that queued its key. That is often a bystander: a Deployment
// is queued by every status of its ReplicaSets, but scales down only because a pod became available. A controller
// names the kind of change that a write depends on with a Trigger, and the loop remembers the newest one for each key.

import (
	"fmt"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"kuberow/sqlstore"
)

// Trigger is a kind of change that makes a write necessary or possible. It affects only the recorded cause, never
// what is written or when. It must be listed in Controller.Triggers.
type Trigger struct {
	// Matches must accept every change that can lead to the write, or an older one is blamed.
	Matches func(Object) bool
	// Own also counts the controller's own writes.
	Own bool
}

// keyTrigger selects the changes that queued a key and match a trigger.
type keyTrigger struct {
	key     Key
	trigger *Trigger
}

// Because returns the write with the newest change that queued k and matched t as its cause. If there is none, as
// after a restart or a compaction, the write keeps its default cause, which is then marked as inferred.
func Because(t *Trigger, k Key, w Write) Write {
	w.because = keyTrigger{k, t}
	return w
}

// Because applies a trigger to the writes and timers that plan adds. Of nested calls, the outermost trigger wins.
func (s *Step) Because(t *Trigger, plan func()) {
	first := len(s.out.Writes)
	firstDelay := len(s.out.delays[s.Key])
	plan()
	for i := firstDelay; t != nil && i < len(s.out.delays[s.Key]); i++ {
		s.out.delays[s.Key][i].trigger = t
	}
	for i := first; t != nil && i < len(s.out.Writes); i++ {
		s.out.Writes[i].because = keyTrigger{s.Key, t}
	}
}

// Versions returns an object before and after a change. Either is nil if the object did not exist or is not a T.
func Versions[T runtime.Object](c Object) (prev, now T) {
	prev, _ = c.Prev.(T)
	now, _ = c.Now.(T)
	return prev, now
}

// NewGeneration reports whether a change created an object or altered its spec.
func NewGeneration(c Object) bool {
	return c.Now != nil && (c.Prev == nil || Meta(c.Prev).GetGeneration() != Meta(c.Now).GetGeneration())
}

// noteTriggers remembers a change for the keys that it queues.
func (l *loop) noteTriggers(keys []Key, o Object, own bool) {
	if len(keys) == 0 {
		return
	}
	var matched []*Trigger
	for _, t := range l.c.Triggers {
		if (!own || t.Own) && t.Matches(o) {
			matched = append(matched, t)
		}
	}
	if !own && l.testsEdits() && isEdit(o) {
		for _, k := range keys {
			l.noteEdit(k, o, matched)
		}
		return
	}
	significant := !own && l.c.Significant != nil && l.c.Significant(o)
	for _, k := range keys {
		if significant && (!l.created[k] || o.Resource == l.c.For) { // see noteLatest
			c := l.candidatesOf(k)
			c.significant = c.supersede(c.significant, o.Cause)
		}
		for _, t := range matched {
			l.triggered[keyTrigger{k, t}] = l.candidatesOf(k).supersede(l.triggered[keyTrigger{k, t}], o.Cause)
		}
	}
}

// lostTrigger reports whether the change that a write depends on precedes a restart or a compaction.
func (l *loop) lostTrigger(because keyTrigger, compacted int64) bool {
	if cause, ok := l.triggered[because]; ok {
		return cause.Revision <= compacted
	}
	return because.trigger != nil && l.causes[because.key] != nil && l.causes[because.key].resumed
}

// readAhead notes the triggers and edits in a view. A step's view can be newer than the changes that the loop has read,
// so the step may have reacted to a change that will only queue its key in the next pass.
func (l *loop) readAhead(v *storeView) error {
	revision := v.rev
	l.readAheadTo = max(l.readAheadTo, l.after)
	for l.readAheadTo < revision {
		changes, err := l.r.cfg.Store.Changes(v.ctx, l.readAheadTo, changesAtOnce)
		if err != nil && sqlstore.CodeOf(err) != sqlstore.CodeCompacted {
			return fmt.Errorf("read changes after %d: %w", l.readAheadTo, err)
		}
		if len(changes) == 0 {
			break
		}
		for _, c := range changes {
			gr := l.resourceOf(c)
			keysOf := l.keysOf(gr)
			if keysOf == nil || c.ModRevision > revision {
				continue
			}
			if o, ok := l.object(v, gr, c); ok {
				l.noteTriggers(l.ask(keysOf, v, o), o, l.own[c.ModRevision])
			}
		}
		l.readAheadTo = changes[len(changes)-1].ModRevision
	}
	l.readAheadTo = revision
	return v.err
}

// resourceOf returns the resource of a change, even if its value is unreadable.
func (l *loop) resourceOf(c *sqlstore.Change) schema.GroupResource {
	gr := schema.GroupResource{Group: c.Object.Group, Resource: c.Object.Resource}
	if gr.Empty() {
		return resourceOfKey(l.r.cfg.Registry, c.Key)
	}
	return gr
}
