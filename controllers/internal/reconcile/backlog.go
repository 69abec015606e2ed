package reconcile

import (
	"context"
	"errors"
	"iter"
	"slices"
)

// A loop reads no changes while it submits a plan. If 1,500 ReplicaSets created their pods in one plan, it would hold
// them all in memory, and report no status for minutes. So Admit limits the size of a step, and the remaining keys
// wait in a backlog. RunUntilQuiet has no limit, which keeps the order of a deterministic cluster's rows.

// A step starts no further key once it has reached one of these.
const (
	mostWrites = 128
	mostKeys   = 1000
)

// workOnDue gives one step to the backlog and one to the keys that have just become due, so that neither starves.
func (l *loop) workOnDue(ctx context.Context) error {
	fresh := l.due
	l.due = nil
	n := min(len(l.backlog), mostKeys)
	oldLeft, oldErr := l.workOn(ctx, slices.Clone(l.backlog[:n]))
	freshLeft, freshErr := l.workOn(ctx, fresh)

	l.backlog = l.backlog[n-len(oldLeft):]
	copy(l.backlog, oldLeft) // they stay first
	l.backlog = append(l.backlog, freshLeft...)
	if len(l.backlog) == 0 { // frees their memory
		l.backlog = nil
		l.isDue = map[Key]bool{}
	}
	return errors.Join(oldErr, freshErr)
}

// workOn acts on keys, and returns those for which the plan had no room. They stay due.
func (l *loop) workOn(ctx context.Context, keys []Key) (left []Key, err error) {
	if len(keys) == 0 {
		return nil, nil
	}
	for _, k := range keys {
		delete(l.isDue, k)
		delete(l.postponed, k)
	}
	for _, batch := range l.batches(keys) {
		err = errors.Join(err, l.act(ctx, batch))
	}
	for _, k := range keys {
		if l.isDue[k] {
			left = append(left, k)
		} else {
			delete(l.created, k)
		}
	}
	l.forget(keys)
	return left, err
}

// Admit iterates over the keys of a step while its plan has room, and leaves the others to later steps.
func (o *Outcome) Admit(v View, keys []Key) iter.Seq[Key] {
	return func(yield func(Key) bool) {
		view := storeViewOf(v)
		limited := view != nil && view.limitsPlan
		for i, k := range keys {
			if limited && (i >= mostKeys || len(o.Writes) >= mostWrites) {
				o.unplanned = keys[i:]
				return
			}
			if !yield(k) {
				return
			}
		}
	}
}
