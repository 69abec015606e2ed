package webui

import (
	"testing"

	"kuberow/walkthrough/inspect/ripple"
)

// Of a browser that was away for longer than turns are kept nobody knows which ripples grew meanwhile: it begins anew. And what
// compaction has taken is in no feed.
func TestAFeedThatCannotGoOnBeginsAnew(t *testing.T) {
	f := feed{grown: make(chan struct{})}
	const last = 2*turnsKept + 1
	for revision := int64(2); revision <= last; revision++ {
		f.add([]ripple.Row{{Revision: revision, Origin: revision, Command: "kubectl apply"}})
	}
	for after, whole := range map[int64]bool{0: true, 50: true, last - turnsKept: false, last - 1: false, last + 1: true} {
		c, _ := f.since(after, stateCopy)
		if c.Whole != whole || !whole && int64(len(c.Origins)) != last-after {
			t.Errorf("after revision %d: whole %t with %d ripples, want %t", after, c.Whole, len(c.Origins), whole)
		}
	}
	defer f.forget(last + 10) // which is not here yet
	f.forget(last - 10)
	if c, _ := f.since(0, stateCopy); c.First != last-9 || len(c.Marks) != 10 || len(c.Commands) != 10 {
		t.Errorf("after a compaction %d marks and %d commands are left from revision %d on, want 10 from %d on", len(c.Marks), len(c.Commands), c.First, last-9)
	}
}
