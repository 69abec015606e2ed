package fields

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
)

// The times in managedFields are the cluster's, whose clock may be ahead of this machine's. apimachinery's manager looks at
// the machine's, and compares: it sorts entries by time, and joins the oldest when there are many. So
// the entries that it gets are moved to its clock, and those that it gives are moved back. What it wrote anew
// gets the request's time, so that a run can be repeated exactly.

// entryTimes is what toLibrary remembers for fromLibrary.
type entryTimes struct {
	known map[string]bool // entries that were there, with their times as the library saw them
	moved time.Duration
	asked int64 // when it was asked, in unix seconds of this machine's clock
}

// toLibrary moves the entries of objects that the caller owns.
func (o Tracker) toLibrary(objects ...runtime.Object) entryTimes {
	now := time.Now().Truncate(time.Second)
	t := entryTimes{known: map[string]bool{}, moved: now.Sub(o.Now), asked: now.Unix()}
	if t.moved.Abs() < time.Minute { // the request took as long
		t.moved = 0
	}
	for _, obj := range objects {
		eachEntry(obj, func(e *metav1.ManagedFieldsEntry) {
			moveEntry(e, t.moved)
			t.known[entryTime(e)] = true
		})
	}
	return t
}

// fromLibrary moves entries back. One that joins older ones has their time; an apply that changes only who owns what leaves
// its entry without a time.
func (o Tracker) fromLibrary(t entryTimes, obj runtime.Object) {
	now := metav1.NewTime(o.Now.UTC())
	eachEntry(obj, func(e *metav1.ManagedFieldsEntry) {
		if e.Time != nil && e.Time.Unix() >= t.asked && !t.known[entryTime(e)] {
			e.Time = &now
		} else {
			moveEntry(e, -t.moved)
		}
	})
	if m, err := meta.Accessor(obj); err == nil && t.moved != 0 { // where the cluster's clock stood still, the machine's did not
		slices.SortStableFunc(m.GetManagedFields(), entryOrder)
	}
}

// entryOrder is the library's: by operation, time and manager.
func entryOrder(a, b metav1.ManagedFieldsEntry) int {
	return cmp.Or(cmp.Compare(a.Operation, b.Operation), cmp.Compare(second(a), second(b)), cmp.Compare(a.Manager, b.Manager),
		cmp.Compare(a.APIVersion, b.APIVersion), cmp.Compare(a.Subresource, b.Subresource))
}

// eachEntry changes the entries of an object, in a slice of its own.
func eachEntry(obj runtime.Object, change func(*metav1.ManagedFieldsEntry)) {
	m, err := meta.Accessor(obj)
	if err != nil || len(m.GetManagedFields()) == 0 {
		return
	}
	entries := slices.Clone(m.GetManagedFields())
	for i := range entries {
		change(&entries[i])
	}
	m.SetManagedFields(entries)
}

func moveEntry(e *metav1.ManagedFieldsEntry, by time.Duration) {
	if e.Time != nil && by != 0 {
		at := metav1.NewTime(e.Time.Add(by))
		e.Time = &at
	}
}

// entryTime names an entry and its time.
func entryTime(e *metav1.ManagedFieldsEntry) string {
	return fmt.Sprint(e.Manager, "\x00", e.Operation, "\x00", e.APIVersion, "\x00", e.Subresource, "\x00", second(*e))
}

func second(e metav1.ManagedFieldsEntry) int64 {
	if e.Time == nil {
		return 0
	}
	return e.Time.Unix()
}
