package reconcile

// Most edits have nothing to do with what a controller writes next: a lower history limit does not start a CronJob's
// next Job. No list of fields says which ones matter. A step is a function of its view, so the loop runs it again
// with the edit undone (trial.go), and the edit is the cause of the writes that are then missing.

import (
	"maps"
	"reflect"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/runtime"

	"kuberow/api/simulate"
	"kuberow/sqlstore"
)

// mostEdits limits the edits that are remembered for a key, and with that the trials of a step.
const mostEdits = 8

// An edit is an update by another writer that neither reports a status nor requests a deletion.
type edit struct {
	cause    sqlstore.Cause
	object   Key   // with its resource and UID
	prevID   int64 // kv.id of the version before it
	triggers []*Trigger

	// applied means that the edit has caused more than a status update. A trial cannot undo those effects, so its
	// later results are guesses.
	applied bool
}

func isEdit(o Object) bool {
	return o.Prev != nil && o.Now != nil &&
		Meta(o.Prev).GetDeletionTimestamp().Equal(Meta(o.Now).GetDeletionTimestamp()) &&
		reflect.DeepEqual(statusOf(o.Prev), statusOf(o.Now))
}

func statusOf(obj runtime.Object) any {
	if custom, ok := obj.(runtime.Unstructured); ok {
		return custom.UnstructuredContent()["status"]
	}
	if status := statusField(obj); status.IsValid() {
		return status.Addr().Interface()
	}
	return nil
}

// onlyMetadata reports whether an edit changed nothing but metadata. The annotations that control a simulation are in
// effect a part of the spec.
func onlyMetadata(o Object) bool {
	if !maps.Equal(simulationOf(o.Prev), simulationOf(o.Now)) {
		return false
	}
	isContent := func(field string) bool { return !strings.HasPrefix(field, "metadata.") }
	return !slices.ContainsFunc(changedFields(o.Prev, o.Now), isContent)
}

func simulationOf(obj runtime.Object) map[string]string {
	annotations := maps.Clone(Meta(obj).GetAnnotations())
	maps.DeleteFunc(annotations, func(name, _ string) bool { return !strings.HasPrefix(name, simulate.Prefix) })
	return annotations
}

// testsEdits reports whether the controller's steps can be run as trials.
func (l *loop) testsEdits() bool { return !l.c.For.Empty() }

func (c *candidates) hasNewEdit() bool {
	return len(c.edits) > 0 && c.edits[len(c.edits)-1].cause.Revision > c.planned
}

// noteEdit remembers an edit that matches some triggers.
func (l *loop) noteEdit(k Key, o Object, triggers []*Trigger) {
	c := l.candidatesOf(k)
	if len(c.edits) == mostEdits {
		l.dropEdit(k, c.edits[0])
		c.edits = slices.Delete(c.edits, 0, 1)
	}
	e := edit{cause: o.Cause, object: ObjectKey(o.Resource, o.Now), prevID: o.prevID, triggers: triggers}
	e.object.UID = Meta(o.Now).GetUID()
	c.edits = append(c.edits, e)
}

// dropEdit keeps an edit as a guess if it was never tested.
func (l *loop) dropEdit(k Key, e edit) {
	if e.cause.Revision > l.causes[k].planned {
		l.adopt(k, guess(e.cause), e.triggers)
	}
}

// adopt makes an edit the cause of the steps that continue its work.
func (l *loop) adopt(k Key, cause sqlstore.Cause, triggers []*Trigger) {
	c := l.causes[k]
	if cause.Revision > c.latest.Revision {
		c.latest = cause
		c.significant = sqlstore.Cause{}
	}
	for _, t := range triggers {
		if cause.Revision > l.triggered[keyTrigger{k, t}].Revision {
			l.triggered[keyTrigger{k, t}] = cause
		}
	}
}

// testEdits undoes a key's edits one after another, newest first, and gives each the writes that disappear with it.
func (l *loop) testEdits(v *storeView, k Key, plan []*Write) {
	c := l.causes[k]
	if len(c.edits) == 0 {
		return
	}
	t := trial{loop: l, actual: v, key: k, undone: map[string]undoneRow{}}
	unexplained := slices.Clone(plan)
	for i := range slices.Backward(c.edits) {
		e := &c.edits[i]
		isNew := e.cause.Revision > c.planned
		isOpen := func(w *Write) bool { return e.mayExplain(w, isNew) }
		if !slices.ContainsFunc(unexplained, isOpen) {
			continue
		}
		missing, err := t.without(e, unexplained)
		cause := e.cause
		cause.Inferred = e.applied || err != nil
		if err != nil && isNew {
			missing = slices.Clone(unexplained)
		}
		explained := map[*Write]bool{}
		// Choose them all first: explaining one marks the edit as applied, which would close the rest of its batch.
		for _, w := range slices.DeleteFunc(missing, func(w *Write) bool { return !isOpen(w) }) {
			explained[w] = true
			e.explain(w, cause, isNew)
		}
		unexplained = slices.DeleteFunc(unexplained, func(w *Write) bool { return explained[w] })
		if len(explained) > 0 && e.applied {
			l.adopt(k, cause, e.triggers)
		} else if len(unexplained) == 0 {
			l.adopt(k, cause, nil)
		}
	}
	// Only an edit of the key's own object is tested again in later steps.
	c.edits = slices.DeleteFunc(c.edits, func(e edit) bool {
		return e.object.Resource != l.c.For || e.cause.Revision <= v.oldest
	})
}

// mayExplain reports whether an edit would be a better cause than the one that a write has, if the write needs both.
func (e *edit) mayExplain(w *Write, isNew bool) bool {
	trigger := w.because.trigger
	isNewer := e.cause.Revision > w.Cause.Revision
	switch {
	case originOf(e.cause) == originOf(w.Cause):
		return isNewer && !e.applied && (trigger == nil || slices.Contains(e.triggers, trigger))
	case isNew || isNewer:
		return true
	}
	// The later command wins: when a Job finishes, an older one is deleted because the history limit was lowered.
	isLaterCommand := originOf(e.cause) > originOf(w.Cause)
	return isLaterCommand && (w.Verb == Create || w.Verb == Delete) && (trigger == nil || !e.applied)
}

// explain makes the edit the cause of a write. Unless the write follows it directly, a timer still prompted it.
func (e *edit) explain(w *Write, cause sqlstore.Cause, isNew bool) {
	if !isNew {
		cause.Reason = w.Cause.Reason
	}
	w.Cause = cause
	e.applied = e.applied || w.Verb != Record && w.Subresource != "status"
}
