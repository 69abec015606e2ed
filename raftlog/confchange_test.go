package raftlog

import (
	"testing"

	"kuberow/sqlstore"
)

func TestLastVoterIsNotRemoved(t *testing.T) {
	t.Parallel()
	ms := startMembers(t, 2, Options{})
	leader := ms.leader()
	n := ms.nodes[leader]
	_, err := n.AddMember(t.Context(), "learner", "")
	must(t, err)
	for _, other := range []uint64{3 - leader, 0} { // first with a learner left, then as the only member
		if other == 0 {
			other = n.Status().Learners[0]
		}
		must(t, n.RemoveMember(t.Context(), other))
		ms.stop(other)
		// change skips the check in RemoveMember, as a request does that overlaps with another removal.
		wantCode(t, n.change(t.Context(), sqlstore.Member{ID: leader, Removed: true}, 0), sqlstore.CodeInvalid)
		wantCode(t, n.change(t.Context(), sqlstore.Member{ID: leader, Learner: true}, 0), sqlstore.CodeInvalid)
	}
	ms.stop(leader)
	ms.start(leader)
	ms.agree()
	if got := rows(t, ms.stores[leader], `SELECT count(*) FROM raft_member WHERE NOT learner`); got != "1" {
		t.Errorf("%s voters, want 1", got)
	}
}
