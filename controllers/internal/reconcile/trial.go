package reconcile

// A trial runs a step on a view in which some edits are undone. Its plan is compared with the actual one, and discarded.

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"slices"

	jsonpatch "gopkg.in/evanphx/json-patch.v4"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/sets"

	"kuberow/internal/base/fielddiff"
)

type trial struct {
	loop   *loop
	actual *storeView
	key    Key
	undone map[string]undoneRow // by storage key
}

// undoneRow is what a trial's view returns in place of a stored object.
type undoneRow struct {
	position
	object runtime.Object
}

// IsTrial reports whether a step's plan is only used to find a cause. Such a step must have no side effects.
// Its objects may have an earlier spec than their generation suggests.
func IsTrial(v View) bool {
	view := storeViewOf(v)
	return view != nil && view.undone != nil
}

// view returns a view in the transaction of the actual one, with its own errors and lists.
func (t *trial) view(undone map[string]undoneRow) *storeView {
	a := t.actual
	v := &storeView{
		tx: a.tx, rev: a.rev, compact: a.compact, oldest: a.oldest,
		now: a.now, runner: a.runner, causes: a.causes, known: a.known,
		heartbeats: a.heartbeats, memo: map[string]reading{}, got: map[string]reading{}, undone: undone,
	}
	v.ctx = context.WithValue(a.ctx, storeViewKey{}, v)
	return v
}

// without undoes one more edit, and returns the writes that the controller then does not plan.
func (t *trial) without(e *edit, writes []*Write) (missing []*Write, err error) {
	defer func() {
		if p := recover(); p != nil { // an object with an edit undone has not been validated
			err = fmt.Errorf("%w: %v", errPanicked, p)
		}
	}()
	if err := t.undo(e); err != nil {
		return nil, err
	}
	v := t.view(t.undone)
	out := t.loop.c.Step(v, []Key{t.key})
	if v.blocker != nil {
		return nil, errBlocked
	}
	planned := map[target][]*Write{}
	for i := range out.Writes {
		w := &out.Writes[i]
		planned[targetOf(w)] = append(planned[targetOf(w)], w)
	}
	for _, w := range writes {
		others := planned[targetOf(w)]
		includes := func(other *Write) bool { return sets.New(effectOf(v, other)...).HasAll(effectOf(t.actual, w)...) }
		if i := slices.IndexFunc(others, includes); i >= 0 {
			planned[targetOf(w)] = slices.Delete(others, i, i+1)
		} else {
			missing = append(missing, w)
		}
	}
	if err := cmp.Or(v.err, out.err); err != nil {
		return nil, err
	}
	return missing, nil
}

// undo restores the fields that an edit changed, and keeps what has been written to the object since.
func (t *trial) undo(e *edit) (err error) {
	gr := e.object.Resource
	current, err := Lookup(t.view(t.undone), gr, e.object.Namespace, e.object.Name)
	if err != nil || current == nil || Meta(current).GetUID() != e.object.UID {
		return err
	}
	key := t.actual.Registry().Get(gr).Key(e.object.Namespace, e.object.Name)
	row := undoneRow{position: position{key, e.cause.ID}}
	versions := t.view(nil).read(gr, []position{{key, e.prevID}, row.position}).objs
	if len(versions) < 2 {
		return errors.New("the edit is compacted or unreadable")
	}
	row.object = versions[0]
	if revisionOf(current) != e.cause.Revision {
		if row.object, err = revert(current, versions[0], versions[1]); err != nil {
			return err
		}
	}
	t.undone[key] = row
	return nil
}

// revert returns a copy of current without the change from before to after.
func revert(current, before, after runtime.Object) (runtime.Object, error) {
	patch, err := jsonpatch.CreateMergePatch(encode(after), encode(before))
	if err != nil {
		return nil, err
	}
	text, err := jsonpatch.MergePatch(encode(current), patch)
	if err != nil {
		return nil, err
	}
	reverted := reflect.New(reflect.TypeOf(current).Elem()).Interface().(runtime.Object)
	err = json.Unmarshal(text, reverted)
	Meta(reverted).SetGeneration(Meta(current).GetGeneration()) // which the status may already report
	Meta(reverted).SetResourceVersion(Meta(current).GetResourceVersion())
	return reverted, err
}

func encode(obj runtime.Object) []byte {
	text, _ := json.Marshal(obj) // an API object can always be encoded
	return text
}

// target identifies a write across plans. What a new object contains does not explain why it is created.
type target struct {
	verb                         Verb
	resource                     Resource
	subresource, namespace, name string
}

func targetOf(w *Write) target {
	if w.Verb == Record {
		return target{verb: Record, name: w.Event.Message}
	}
	return target{w.Verb, w.Resource, w.Subresource, w.Namespace, w.Name}
}

// effectOf returns the fields that an update would change in a view.
func effectOf(v View, w *Write) []string {
	if w.Verb != Update && w.Verb != Mutate {
		return nil
	}
	before, _ := Lookup(v, w.Resource, w.Namespace, w.Name)
	if before == nil { // the plan creates it first
		return nil
	}
	after := w.Object
	if w.Verb == Mutate {
		after = before.DeepCopyObject()
		if err := w.Mutate(after); err != nil {
			return []string{err.Error()}
		}
	}
	return changedFields(before, after)
}

// changedFields returns each path with its new value. Of a number, only the direction counts: a limit that makes a
// scale-up smaller does not cause it.
func changedFields(before, after runtime.Object) (fields []string) {
	was := fielddiff.Decode(encode(before))
	now := fielddiff.Decode(encode(after))
	for _, c := range fielddiff.Compare(was, now, fielddiff.Options{Leaves: true}) {
		value := c.Now
		if direction := cmp.Compare(number(c.Now), number(c.Was)); direction != 0 {
			value = direction
		}
		fields = append(fields, fmt.Sprintf("%s %v", c.Path, value))
	}
	return fields
}

// number returns 0 for anything but a number, since a zero is usually omitted.
func number(value any) float64 {
	text, _ := value.(json.Number)
	n, _ := text.Float64()
	return n
}
