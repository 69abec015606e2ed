package raftlog

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"kuberow/sqlstore"
	"kuberow/sqlstore/storetest"
)

// join adds a member to a running cluster, as a new process with an empty directory would come.
func (ms *members) join(name string) uint64 {
	ms.t.Helper()
	leader := ms.nodes[ms.leader()]
	id, err := leader.AddMember(ms.t.Context(), name, "http://"+name)
	must(ms.t, err)
	snapshot, done, err := leader.TakeSnapshot(ms.t.Context())
	must(ms.t, err)
	defer done()
	s := storetest.OpenWith(ms.t, sqlstore.Options{ClusterID: 99})
	must(ms.t, Join(ms.t.Context(), s, id, snapshot))
	ms.stores[id] = s
	ms.start(id)
	return id
}

// promote waits until the leader has given all their vote.
func (ms *members) promote() {
	ms.t.Helper()
	eventually(ms.t, "no learners", func() bool {
		leader := ms.nodes[ms.leader()]
		must(ms.t, leader.PromoteLearners(ms.t.Context()))
		return leader.Leader() && len(leader.Status().Learners) == 0
	})
}

// One member becomes three, while it is written to, and then does without the first.
func TestAClusterGrowsAndShrinks(t *testing.T) {
	ms := startMembers(t, 1, Options{Tick: 2 * electing})
	ms.leader()
	l := ms.crowd(1)
	second := ms.join("second")
	third := ms.join("third")
	ms.promote()
	if got := rows(t, ms.stores[1], `SELECT name || ' ' || learner FROM raft_member ORDER BY id`); got != "a 0\nsecond 0\nthird 0" {
		t.Errorf("members\n%s", got)
	}
	// A member is promoted when it has caught up, so that the later one may be first.
	if got := rows(t, ms.stores[1], `SELECT op || ' ' || key FROM raft_log WHERE type <> 'normal' ORDER BY op, key`); got != "member add second\nmember add third\nmember promote second\nmember promote third" {
		t.Errorf("the log says\n%s", got)
	}
	at := l.count()
	eventually(t, "writes with three", func() bool { return l.count() > at+20 })
	l.end(ms)

	_, err := ms.nodes[second].AddMember(t.Context(), "third", "")
	wantCode(t, err, sqlstore.CodeExists)
	if want := fmt.Sprintf("remove member %d first", third); !strings.HasSuffix(err.Error(), want) { // whose token was used in vain
		t.Errorf("%v, want %s", err, want)
	}
	ms.stop(1)
	must(t, ms.nodes[second].RemoveMember(t.Context(), 1))
	ms.agree()
	must(t, ms.nodes[third].RemoveMember(t.Context(), second)) // be it the leader or not
	ms.stop(second)
	eventually(t, "the last decides alone", func() bool { return ms.nodes[third].Leader() && len(ms.nodes[third].Status().Voters) == 1 })
	_, err = ms.nodes[third].Propose(t.Context(), put("alone", ""))
	must(t, err)
	wantCode(t, ms.nodes[third].RemoveMember(t.Context(), third), sqlstore.CodeInvalid)
	ms.stop(third)
	ms.start(third)
	ms.agree()
}

// A learner may have applied what the only voter has not. Who was told so by the learner, and then reads at the voter, sees it there, too.
func TestTheOnlyVoterAsksBeforeItReads(t *testing.T) {
	t.Parallel()
	ms := startMembers(t, 1, Options{})
	var armed atomic.Bool
	var before uint64
	gate := make(chan struct{})
	ms.stop(1)
	ms.reopen(1, &sqlstore.Faults{BeforeCommit: func() error { // by the writer, which may look at what it has applied
		if armed.Load() && ms.nodes[1].storage.applied > before {
			<-gate
		}
		return nil
	}})
	ms.start(1)
	learner := ms.join("second")
	ms.agree()
	before = ms.stores[1].Applied()
	armed.Store(true)
	res, err := ms.nodes[learner].Propose(t.Context(), put("a", ""))
	must(t, err)
	ctx, cancel := context.WithTimeout(t.Context(), 3*ms.options.Tick)
	defer cancel()
	if ms.nodes[1].ReadIndex(ctx) == nil {
		t.Errorf("a read may begin at revision %d, and %d was answered", ms.stores[1].Revision(), res.Revision)
	}
	close(gate)
	must(t, ms.nodes[1].ReadIndex(t.Context()))
	if got := ms.stores[1].Revision(); got < res.Revision {
		t.Errorf("revision %d, and %d was answered", got, res.Revision)
	}
}

// Who was removed may come back under its name, with an empty directory: to the others it is somebody else.
func TestAMemberComesBackUnderItsName(t *testing.T) {
	t.Parallel()
	ms := startMembers(t, 3, Options{RetainLog: 20})
	gone := ms.follower()
	must(t, ms.nodes[ms.leader()].RemoveMember(t.Context(), gone))
	ms.stop(gone)
	again := ms.join(string(rune('a' + gone - 1)))
	ms.promote()
	if again == gone {
		t.Errorf("it has the number %d again", gone)
	}
	ms.stop(ms.leader()) // so that the one that came back is needed
	ms.agree()
}

// Several members are added at once, through all that there are: each is told that it was.
func TestMembersAreAddedAtOnce(t *testing.T) {
	t.Parallel()
	ms := startMembers(t, 3, Options{})
	ms.leader()
	var adding sync.WaitGroup
	for id, n := range ms.nodes {
		for i := range 3 {
			adding.Go(func() {
				name := fmt.Sprintf("%d of %d", i, id)
				err := error(&sqlstore.Error{Code: sqlstore.CodeExists})
				for sqlstore.CodeOf(err) == sqlstore.CodeExists { // two had the same number
					_, err = n.AddMember(t.Context(), name, "")
				}
				if err != nil {
					t.Errorf("add %s: %v", name, err)
				}
			})
		}
	}
	adding.Wait()
	leader := ms.leader()
	must(t, ms.nodes[leader].ReadIndex(t.Context())) // a follower may apply an entry before the leader does
	if got := rows(t, ms.stores[leader], `SELECT count(*) FROM raft_member`); got != "12" {
		t.Errorf("%s members, want 12", got)
	}
}
