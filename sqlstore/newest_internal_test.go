package sqlstore

import "testing"

// TestNewestRefusesOldRows: a read that began before a commit of its key and ends in it or behind it leaves nothing.
func TestNewestRefusesOldRows(t *testing.T) {
	n := newNewest(rowsBytes)
	old, change := &current{live: true}, &Change{KV: KV{Key: "a", Version: 2}}
	_, commits := n.get("a")
	n.before([]*Change{change})
	n.keep("a", old, commits)
	if cur, _ := n.get("a"); cur != nil {
		t.Error("the old row came back before the commit ended")
	}
	n.after([]*Change{change}, map[string]*current{"a": change.current()})
	n.keep("a", old, commits)
	if cur, _ := n.get("a"); cur == nil || cur.Version != 2 {
		t.Errorf("after the commit there is %+v", cur)
	}
}
