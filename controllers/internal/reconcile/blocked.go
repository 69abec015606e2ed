package reconcile

import (
	"context"
	"fmt"
	"maps"
	"path"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"kuberow/api/encryption"
)

// What a loop does about unreadable rows. A key whose step read one is blocked: its plan is discarded, and an event
// names the row. When a row changes or becomes readable, the loop resyncs: it repeats the blocked keys, and maps all
// objects to keys as at start, because the Keys functions also did without the row.

const (
	// UnreadableReason is the reason of the Warning event about an object that waits for an unreadable row.
	UnreadableReason = "UnreadableObject"

	// recheckPeriod is how often the loop looks for a recovery that no write announces: a reloaded encryption
	// configuration, or a conversion webhook that responds again.
	recheckPeriod = 10 * time.Second

	// remindPeriod is how often the events are repeated, so that they do not expire.
	remindPeriod = 30 * time.Minute
)

// wait is an object whose plan needs a row.
type wait struct {
	about Key
	row   *Unreadable
}

// blockage is a loop's memory of unreadable rows. It is empty while all rows are readable.
type blockage struct {
	rows   map[string]*Unreadable // by storage key
	keys   map[Key]bool           // to repeat on recovery; true if the whole plan was discarded
	warned map[string]bool        // the events since remindAt was set

	recheckAt, remindAt time.Time
	encryption          *encryption.Config // with which the rows were read
	resync              bool               // a row may have recovered
}

func newBlockage() blockage {
	return blockage{rows: map[string]*Unreadable{}, keys: map[Key]bool{}, warned: map[string]bool{}}
}

// watch remembers rows until the next resync.
func (l *loop) watch(rows ...*Unreadable) {
	b := &l.blocked
	if len(rows) > 0 && len(b.rows) == 0 {
		now := l.r.cfg.Clock.Now()
		b.recheckAt = now.Add(recheckPeriod)
		b.remindAt = now.Add(remindPeriod)
	}
	for _, row := range rows {
		b.rows[row.Key] = row
	}
}

// batches separates the keys whose last plan was discarded, so that they do not spoil the plan of the others again.
func (l *loop) batches(keys []Key) [][]Key {
	if len(l.blocked.keys) == 0 {
		return [][]Key{keys}
	}
	var batches [][]Key
	var others []Key
	for _, k := range keys {
		if l.blocked.keys[k] {
			batches = append(batches, []Key{k})
		} else {
			others = append(others, k)
		}
	}
	if len(others) > 0 {
		batches = slices.Insert(batches, 0, others)
	}
	return batches
}

// noteBlocked records the unreadable rows of a step, and returns its plan with the events about them. If the step is
// blocked, the events are all that remains.
func (l *loop) noteBlocked(v *storeView, keys []Key, out Outcome) Outcome {
	if v.blocker != nil {
		out = Outcome{panicked: out.panicked, err: out.err}
		v.waits = []wait{{l.subject(v, keys[0]), v.blocker}}
	}
	for _, k := range keys {
		if len(v.waits) > 0 {
			l.blocked.keys[k] = v.blocker != nil
		} else {
			delete(l.blocked.keys, k)
		}
	}
	var events []Write
	for _, w := range v.waits {
		if event, isNew := l.warning(v, keys[0], w); isNew {
			events = append(events, event)
		}
	}
	if len(events) > 0 {
		out.Writes = append(events, out.Writes...) // first, because a failed write ends its key's lane
	}
	return out
}

// subject adds the resource of the object that a key names, if that is known.
func (l *loop) subject(v *storeView, k Key) Key {
	if k.Resource.Empty() {
		k.Resource = l.c.For
	}
	if k.Resource.Empty() && v.firstGet.Namespace == k.Namespace && v.firstGet.Name == k.Name {
		k.Resource = v.firstGet.Resource
	}
	return k
}

// warning returns the event about a wait. It regards the waiting object, or the row if there is none.
func (l *loop) warning(v *storeView, k Key, w wait) (event Write, isNew bool) {
	regarding, found := v.reference(w.about)
	if !found {
		regarding, found = v.reference(Key{Resource: w.row.Resource, Namespace: w.row.Namespace, Name: w.row.Name})
	}
	message := fmt.Sprintf("Waiting until %s %s can be read or is deleted: %v",
		w.row.Resource, path.Join(w.row.Namespace, w.row.Name), w.row.Err)
	id := path.Join(regarding.Kind, regarding.Namespace, regarding.Name, w.row.Key)
	if !found || l.blocked.warned[id] {
		return event, false
	}
	l.blocked.warned[id] = true
	event = NewEvent(k, l.c.Name, regarding, corev1.EventTypeWarning, UnreadableReason, message)
	event.User = UserOf(&Controller{User: ServerUser}) // not every controller's role allows events
	return event, true
}

// reference names an existing object without decoding it.
func (v *storeView) reference(k Key) (ref corev1.ObjectReference, found bool) {
	res := v.Registry().Get(k.Resource)
	if res == nil {
		return ref, false
	}
	ref = corev1.ObjectReference{Namespace: k.Namespace, Name: k.Name}
	ref.APIVersion, ref.Kind = res.Hub.GVK.ToAPIVersionAndKind()
	err := v.tx.Get(&ref.UID, `SELECT uid FROM live WHERE key = ?`, res.Key(k.Namespace, k.Name))
	return ref, err == nil
}

// recheck looks for recoveries that no write announces.
func (l *loop) recheck(ctx context.Context) error {
	b := &l.blocked
	if keys := l.r.cfg.Cluster.Encryption.Config(); keys != b.encryption {
		b.encryption = keys
		b.resync = b.resync || len(b.rows) > 0 || l.c.Keys[Secrets] != nil
	}
	now := l.r.cfg.Clock.Now()
	if len(b.rows) == 0 || now.Before(b.recheckAt) {
		return nil
	}
	b.recheckAt = now.Add(recheckPeriod)
	if !now.Before(b.remindAt) {
		b.remindAt = now.Add(remindPeriod)
		clear(b.warned)
		l.repeatBlocked()
	}
	v, err := l.r.view(ctx, nil)
	if err != nil {
		return err
	}
	defer v.close()
	b.resync = b.resync || anyConverts(v, b.rows)
	return v.err
}

// anyConverts reports whether one of the custom resources among rows has become readable.
func anyConverts(v *storeView, rows map[string]*Unreadable) bool {
	for _, key := range SortedKeys(rows) {
		row := rows[key]
		res := v.Registry().Get(row.Resource)
		if res != nil && res.Custom && len(v.read(row.Resource, []position{row.position}).unreadable) == 0 {
			return true
		}
	}
	return false
}

// forgetBlocked starts a resync. The rows that are still unreadable will be met again.
func (l *loop) forgetBlocked() {
	l.repeatBlocked()
	clear(l.blocked.rows)
	clear(l.blocked.warned)
}

func (l *loop) repeatBlocked() {
	for _, k := range slices.SortedFunc(maps.Keys(l.blocked.keys), compareKeys) {
		l.again(k)
	}
}
