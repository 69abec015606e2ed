package reconcile

import (
	"fmt"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/sets"

	"kuberow/sqlstore"
)

// An Index summarizes all objects of a resource by group, such as pods by node. It is for a step that would otherwise
// list them all: the loop remembers the summaries, and repeats only those whose objects have changed.
//
// Both functions must depend on their argument alone. Rows must not change their meaning, so the resource cannot be
// Secrets or a custom resource. Like Readable, an Index omits unreadable rows.
type Index[Item, Summary any] struct {
	Resource Resource
	// Extract returns an object's group, and what Summarize needs of the object.
	Extract func(runtime.Object) (group string, item Item)
	// Summarize gets the items of one group, in key order.
	Summarize func([]Item) Summary
}

// Read returns the summary of each group that has an object. The caller must not change or keep the result.
func (ix *Index[Item, Summary]) Read(v View) map[string]Summary {
	view := storeViewOf(v)
	if view == nil || view.indexes == nil {
		return ix.compute(v)
	}
	state, _ := view.indexes[ix].(*indexState[Item, Summary])
	if state == nil {
		state = &indexState[Item, Summary]{
			Index: ix, rows: map[string]indexRow{}, groups: map[string]map[string]Item{}, summaries: map[string]Summary{},
		}
	}
	delete(view.indexes, ix) // after a failed read or a panic, the state is incomplete
	state.update(view)
	if view.err == nil {
		view.indexes[ix] = state
	}
	return state.summaries
}

// compute is Read without a memory.
func (ix *Index[Item, Summary]) compute(v View) map[string]Summary {
	groups := map[string][]Item{}
	for _, obj := range Readable[runtime.Object](v, ix.Resource, "") {
		group, item := ix.Extract(obj)
		groups[group] = append(groups[group], item)
	}
	summaries := map[string]Summary{}
	for group, items := range groups {
		summaries[group] = ix.Summarize(items)
	}
	return summaries
}

// indexState is the contents of an Index at a revision.
type indexState[Item, Summary any] struct {
	*Index[Item, Summary]
	revision  int64
	rows      map[string]indexRow        // by storage key
	groups    map[string]map[string]Item // by group, then by storage key
	summaries map[string]Summary
}

type indexRow struct {
	id    int64
	group string
}

// changedInRange returns the keys of a range that were written after a revision. A deleted key has the id 0.
const changedInRange = `SELECT c.key, coalesce(l.id, 0) AS id
	FROM (SELECT DISTINCT key FROM kv INDEXED BY kv_revision WHERE mod_revision > ? AND key >= ? AND key < ?) c
	LEFT JOIN live l ON l.key = c.key`

// update brings the state to the view's revision.
func (s *indexState[Item, Summary]) update(v *storeView) {
	changed := s.changes(v)
	outdated := sets.New[string]()
	for _, p := range changed {
		if old, ok := s.rows[p.Key]; ok {
			delete(s.rows, p.Key)
			delete(s.groups[old.group], p.Key)
			outdated.Insert(old.group)
		}
	}
	present := slices.DeleteFunc(changed, func(p position) bool { return p.ID == 0 })
	objs, _ := v.decoded(s.Resource, present)
	for i, obj := range objs {
		if obj != nil {
			outdated.Insert(s.add(present[i], obj))
		}
	}
	for group := range outdated {
		s.summarize(group)
	}
	s.revision = v.rev
}

// changes returns the rows that differ from those in the state.
func (s *indexState[Item, Summary]) changes(v *storeView) (changed []position) {
	prefix := v.Registry().Get(s.Resource).Range("")
	if s.revision > max(v.compact, v.rev-int64(max(mostCatchUp, len(s.rows)))) {
		//nolint:sqlclosecheck // the transaction closes its statements
		if err := v.hot(changedInRange).Select(&changed, s.revision, prefix, sqlstore.PrefixEnd(prefix)); err != nil {
			v.fail(fmt.Errorf("find changed %s: %w", s.Resource, err))
		}
		return changed
	}
	deleted := maps.Clone(s.rows)
	for _, p := range v.inRange(prefix) {
		delete(deleted, p.Key)
		if s.rows[p.Key].id != p.ID {
			changed = append(changed, p)
		}
	}
	for key := range deleted {
		changed = append(changed, position{Key: key})
	}
	return changed
}

func (s *indexState[Item, Summary]) add(p position, obj runtime.Object) (group string) {
	group, item := s.Extract(obj)
	if s.groups[group] == nil {
		s.groups[group] = map[string]Item{}
	}
	s.groups[group][p.Key] = item
	s.rows[p.Key] = indexRow{p.ID, group}
	return group
}

func (s *indexState[Item, Summary]) summarize(group string) {
	members := s.groups[group]
	if len(members) == 0 {
		delete(s.groups, group)
		delete(s.summaries, group)
		return
	}
	items := make([]Item, 0, len(members))
	for _, key := range SortedKeys(members) {
		items = append(items, members[key])
	}
	s.summaries[group] = s.Summarize(items)
}
