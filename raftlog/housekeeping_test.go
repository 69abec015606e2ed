package raftlog

import (
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"kuberow/sqlstore"
	"kuberow/sqlstore/storetest"
)

// clock is moved by the test.
type clock struct{ now time.Time }

func (c *clock) Now() time.Time { return c.now }

func TestLeasesExpireThroughTheLog(t *testing.T) {
	s, c := storetest.Open(t), &clock{time.Unix(100, 0)}
	n := start(t, s, Options{Clock: c})
	must(t, n.ExpireLeases(t.Context())) // with which the leader's reign begins
	_, err := n.Propose(t.Context(), &sqlstore.Command{LeaseGrant: &sqlstore.LeaseGrant{ID: 7, TTL: 10, At: c.now.UnixNano()}})
	must(t, err)
	cmd := put("event", "x")
	cmd.Txn.Then[0].Lease = 7
	_, err = n.Propose(t.Context(), cmd)
	must(t, err)
	c.now = c.now.Add(9 * time.Second)
	must(t, n.ExpireLeases(t.Context()))
	if _, ok, _ := s.Get(t.Context(), "event", 0); !ok {
		t.Error("the key is gone before its time")
	}
	c.now = c.now.Add(time.Second)
	must(t, n.ExpireLeases(t.Context()))
	if _, ok, _ := s.Get(t.Context(), "event", 0); ok {
		t.Error("the key outlives its lease")
	}
	if got := rows(t, s, `SELECT op FROM raft_log ORDER BY idx DESC LIMIT 1`); got != "lease expire" {
		t.Errorf("the log ends with %s", got)
	}
	if got := rows(t, s, `SELECT user || ' ' || agent || ' ' || verb FROM request ORDER BY id DESC LIMIT 1`); got != "system:apiserver lease expire" {
		t.Errorf("the deletion was asked for by %s", got)
	}
	must(t, n.ExpireLeases(t.Context())) // nothing is due any more
}

// A lease of a busy minute holds thousands of events: other writes come in between.
func TestALargeLeaseEndsInSteps(t *testing.T) {
	s, c := storetest.Open(t), &clock{time.Unix(100, 0)}
	n := start(t, s, Options{Clock: c})
	must(t, n.ExpireLeases(t.Context())) // with which the leader's reign begins
	_, err := n.Propose(t.Context(), &sqlstore.Command{LeaseGrant: &sqlstore.LeaseGrant{ID: 7, TTL: 10, At: c.now.UnixNano()}})
	must(t, err)
	events := &sqlstore.Command{Txn: &sqlstore.Txn{}}
	for i := range 2*revokeKeys + 1 {
		events.Txn.Then = append(events.Txn.Then, sqlstore.Op{Type: sqlstore.OpPut, Key: fmt.Sprint("event", i), Lease: 7})
	}
	_, err = n.Propose(t.Context(), events)
	must(t, err)
	c.now = c.now.Add(time.Minute)
	must(t, n.ExpireLeases(t.Context()))
	if got, want := rows(t, s, `SELECT count(*) FROM kv WHERE version = 0 GROUP BY mod_revision`), fmt.Sprintf("%d\n%[1]d\n1", revokeKeys); got != want {
		t.Errorf("keys deleted at each revision:\n%s\nwant:\n%s", got, want)
	}
	if left := rows(t, s, `SELECT (SELECT count(*) FROM live) + (SELECT count(*) FROM lease)`); left != "0" {
		t.Errorf("%s keys and leases are left", left)
	}
}

// Nobody can renew a lease while there is no server, or the machine sleeps. A clock that is moved on purpose is another thing.
func TestLeasesDoNotRunOutWhileNobodyCanRenewThem(t *testing.T) {
	var asleep time.Duration
	c := &clock{time.Unix(100, 0)}
	o := Options{Clock: c, Asleep: func() time.Duration { return asleep }}
	for name, test := range map[string]struct {
		happens func(t *testing.T, s *sqlstore.Store, n *Node) *Node
		lives   bool
	}{
		"the machine sleeps": {func(_ *testing.T, _ *sqlstore.Store, n *Node) *Node { asleep += time.Hour; return n }, true},
		"the server starts again": {func(t *testing.T, s *sqlstore.Store, n *Node) *Node {
			must(t, n.Stop())
			return start(t, s, o)
		}, true},
		"the clock is moved": {func(_ *testing.T, _ *sqlstore.Store, n *Node) *Node { return n }, false},
	} {
		t.Run(name, func(t *testing.T) {
			s := storetest.Open(t)
			n := start(t, s, o)
			must(t, n.ExpireLeases(t.Context()))
			_, err := n.Propose(t.Context(), &sqlstore.Command{LeaseGrant: &sqlstore.LeaseGrant{ID: 7, TTL: 10, At: c.now.UnixNano()}})
			must(t, err)
			cmd := put("event", "x")
			cmd.Txn.Then[0].Lease = 7
			_, err = n.Propose(t.Context(), cmd)
			must(t, err)
			n = test.happens(t, s, n)
			for _, later := range []struct {
				by    time.Duration
				lives bool
			}{{time.Hour, test.lives}, {9 * time.Second, test.lives}, {time.Second, false}} {
				c.now = c.now.Add(later.by)
				must(t, n.ExpireLeases(t.Context()))
				if _, ok, err := s.Get(t.Context(), "event", 0); err != nil || ok != later.lives {
					t.Errorf("%s later the key lives: %v (%v), want %v", later.by, ok, err, later.lives)
				}
			}
		})
	}
}

// sharedClock is one that several members look at.
type sharedClock struct{ atomic.Int64 }

func (c *sharedClock) Now() time.Time { return time.Unix(0, c.Load()) }

// A lease lasts as long as the leader's clock says, also when it was asked for at a member whose clock is an hour behind, or ahead.
func TestALeaseOfAMemberWithAnotherClock(t *testing.T) {
	t.Parallel()
	begun := time.Unix(10_000, 0)
	c := &sharedClock{}
	c.Store(begun.UnixNano())
	ms := startMembers(t, 3, Options{Clock: c})
	leader, other := ms.nodes[ms.leader()], ms.nodes[ms.follower()]
	must(t, leader.ExpireLeases(t.Context())) // with which its reign begins
	for id, off := range map[int64]time.Duration{7: -time.Hour, 8: time.Hour} {
		_, err := other.Propose(t.Context(), &sqlstore.Command{LeaseGrant: &sqlstore.LeaseGrant{ID: id, TTL: 10, At: begun.Add(off).UnixNano()}})
		must(t, err)
		lock := put(off.String(), "mine")
		lock.Txn.Then[0].Lease = id
		_, err = other.Propose(t.Context(), lock)
		must(t, err)
	}
	for _, later := range []struct {
		by    time.Duration
		lives bool
	}{{0, true}, {9 * time.Second, true}, {11 * time.Second, false}} {
		must(t, leader.ReadIndex(t.Context()))
		c.Store(begun.Add(later.by).UnixNano())
		must(t, leader.ExpireLeases(t.Context()))
		must(t, leader.ReadIndex(t.Context()))
		for _, key := range []string{"-1h0m0s", "1h0m0s"} {
			if _, there, err := leader.store.Get(t.Context(), key, 0); err != nil || there != later.lives {
				t.Errorf("%s later the lock of the clock that is off by %s is there: %v (%v), want %v", later.by, key, there, err, later.lives)
			}
		}
	}
}

// What a member remembers of leases is bounded, also while another one leads and ends them.
func TestAFollowerForgetsLeasesThatAreOver(t *testing.T) {
	t.Parallel()
	c := &sharedClock{}
	c.Store(1e13)
	ms := startMembers(t, 3, Options{Clock: c})
	leader, other := ms.nodes[ms.leader()], ms.nodes[ms.follower()]
	_, err := leader.Propose(t.Context(), &sqlstore.Command{LeaseGrant: &sqlstore.LeaseGrant{ID: 7, TTL: 10, At: 1e12}})
	must(t, err)
	ends := func() int64 {
		must(t, other.ReadIndex(t.Context()))
		l, _, err := other.store.Lease(t.Context(), 7)
		must(t, err)
		return l.ExpiresAt
	}
	must(t, other.ExpireLeases(t.Context()))
	if got := ends(); got != 1e13+10e9 {
		t.Errorf("the lease ends at %d by the follower, whose clock says %d and 10 s", got, int64(1e13))
	}
	c.Add(71e9)
	must(t, other.ExpireLeases(t.Context()))
	if got := ends(); got != 1e12+10e9 {
		t.Errorf("a minute after its end the follower still remembers that the lease lasted until %d", got)
	}
}

func TestHistoryIsCompactedByItself(t *testing.T) {
	const size = 50_000
	for name, o := range map[string]Options{"by revisions": {RetainRevisions: 50}, "by bytes": {RetainBytes: 50 * size}} {
		t.Run(name, func(t *testing.T) {
			s := storetest.Open(t)
			o.HouseInterval = time.Millisecond
			n := start(t, s, o)
			for i := range 200 {
				_, err := n.Propose(t.Context(), put("a", fmt.Sprintf("%*d", size, i)))
				must(t, err)
			}
			// One statement reads all three, because another compaction may follow at any time.
			var seen struct {
				Done            bool
				Compacted, Kept int64
			}
			swept := func() bool {
				must(t, s.Reader().Get(&seen, `SELECT compact_revision >= 145 AND revision = compact_revision AS done,
					compact_revision AS compacted, (SELECT count(*) FROM kv) AS kept FROM store, sweep`))
				return seen.Done
			}
			for deadline := time.Now().Add(5 * time.Minute); !swept(); {
				if time.Now().After(deadline) {
					t.Fatalf("not compacted: compact_revision %d, revision %d", s.CompactRevision(), s.Revision())
				}
			}
			must(t, n.Stop())
			if want := s.Revision() - seen.Compacted + 1; seen.Kept != want {
				t.Errorf("%d rows are left, want %d", seen.Kept, want)
			}
		})
	}
}
