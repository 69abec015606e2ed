package raftlog

import (
	"context"
	"database/sql"
	"fmt"
	"maps"
	"runtime"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	pb "go.etcd.io/raft/v3/raftpb"

	"kuberow/sqlstore"
)

// electing is a Tick for tests that wait for elections.
const electing = 20 * time.Millisecond

// crowd writes through all members until it is ended, and remembers what was acknowledged.
type crowd struct {
	cancel context.CancelFunc
	done   sync.WaitGroup

	mu    sync.Mutex
	acked map[string]int64 // key -> revision
	codes map[sqlstore.Code]int
}

func (ms *members) crowd(ids ...uint64) *crowd {
	ctx, cancel := context.WithCancel(ms.t.Context())
	l := &crowd{cancel: cancel, acked: map[string]int64{}, codes: map[sqlstore.Code]int{}}
	for _, id := range ids {
		for w := range 2 {
			l.done.Go(func() {
				for i := 0; ctx.Err() == nil; i++ {
					n := ms.net.get(id)
					if n == nil { // it will be back
						runtime.Gosched()
						continue
					}
					key := fmt.Sprintf("m%d-%d-%d", id, w, i)
					res, err := n.Propose(ctx, put(key, key))
					l.mu.Lock()
					if err == nil && ms.net.get(id) == n { // who had its power cut says nothing
						l.acked[key] = res.Rows[0].ModRevision
					} else if err != nil && ctx.Err() == nil {
						l.codes[sqlstore.CodeOf(err)]++
					}
					l.mu.Unlock()
				}
			})
		}
	}
	return l
}

func (l *crowd) count() int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return len(l.acked)
}

// end stops writing and looks for all that was acknowledged.
func (l *crowd) end(ms *members) {
	ms.t.Helper()
	l.cancel()
	l.done.Wait()
	ms.agree()
	ms.t.Logf("%d acknowledged, errors %v", len(l.acked), l.codes)
	kept := maps.Clone(l.acked)
	var there []struct {
		Key      string `db:"key"`
		Revision int64  `db:"mod_revision"`
	}
	must(ms.t, ms.stores[ms.leader()].Reader().Select(&there, `SELECT key, mod_revision FROM kv`))
	for _, kv := range there {
		if kept[kv.Key] == kv.Revision {
			delete(kept, kv.Key)
		}
	}
	if len(kept) > 0 {
		ms.t.Errorf("%d acknowledged writes are lost: %v", len(kept), kept)
	}
}

func TestThreeMembersHaveTheSameRows(t *testing.T) {
	t.Parallel()
	ms := startMembers(t, 3, Options{})
	ms.leader()
	var callers sync.WaitGroup
	for id, n := range ms.nodes {
		for w := range 5 {
			callers.Go(func() {
				for i := range 20 {
					key := fmt.Sprintf("m%d-%d-%d", id, w, i)
					if res, err := n.Propose(t.Context(), put(key, key)); err != nil || res.Rows[0].Key != key {
						t.Errorf("put %s answered %+v, %v", key, res, err)
					}
				}
			})
		}
	}
	callers.Wait()
	for _, s := range ms.stores {
		eventually(t, "301 revisions", func() bool { return s.Revision() == 301 })
	}
	ms.agree()
	for id, n := range ms.nodes {
		if left := n.waiting.takeAll(func(*proposal) bool { return true }); len(left) != 0 {
			t.Errorf("%d proposals of member %d still wait", len(left), id)
		}
	}
}

// Nothing that was acknowledged goes with a leader, and what is proposed while there is none waits for the next one.
func TestTheLossOfALeader(t *testing.T) {
	ms := startMembers(t, 3, Options{Tick: electing})
	old := ms.leader()
	var others []uint64
	for id := range ms.nodes {
		if id != old {
			others = append(others, id)
		}
	}
	l := ms.crowd(others...)
	eventually(t, "writes", func() bool { return l.count() > 50 })
	ms.stop(old)
	begun := time.Now()
	ms.leader()
	at := l.count()
	eventually(t, "writes under the new leader", func() bool { return l.count() > at+50 })
	t.Logf("written again after %s of %s a tick", time.Since(begun), ms.options.Tick)
	ms.start(old)
	l.end(ms)
}

// A leader that hears nobody any more steps down; what it accepted and could not give away is not acknowledged.
func TestALeaderThatIsCutOff(t *testing.T) {
	ms := startMembers(t, 3, Options{Tick: electing})
	old := ms.leader()
	l := ms.crowd(1, 2, 3)
	eventually(t, "writes", func() bool { return l.count() > 50 })
	ms.net.part(map[uint64]int{old: 1})
	ms.leader(old)
	eventually(t, "the old leader steps down", func() bool { return !ms.nodes[old].Leader() })
	ctx, cancel := context.WithTimeout(t.Context(), 5*ms.options.Tick)
	defer cancel()
	if err := ms.nodes[old].ReadIndex(ctx); err == nil {
		t.Error("a member that hears nobody says that it is up to date")
	}
	at := l.count()
	eventually(t, "writes under the new leader", func() bool { return l.count() > at+50 })
	ms.net.part(nil)
	l.end(ms)
}

// What was acknowledged by one member is there for who asks another one.
func TestAReadOnAFollowerSeesWhatWasAcknowledged(t *testing.T) {
	t.Parallel()
	ms := startMembers(t, 3, Options{})
	leader, follower := ms.leader(), ms.follower()
	ms.net.bad(0, 2*time.Millisecond)
	for i := range 100 {
		res, err := ms.nodes[leader].Propose(t.Context(), put("k", fmt.Sprint(i)))
		must(t, err)
		must(t, ms.nodes[follower].ReadIndex(t.Context()))
		kv, _, err := ms.stores[follower].Get(t.Context(), "k", 0)
		must(t, err)
		if kv.ModRevision < res.Revision {
			t.Fatalf("revision %d was acknowledged, and %d is read after it", res.Revision, kv.ModRevision)
		}
	}
}

// A controller of a deposed leader goes on for a moment. What it writes is forwarded to the new leader, and refused by everybody.
func TestADeposedLeaderWritesNothing(t *testing.T) {
	t.Parallel()
	ms := startMembers(t, 3, Options{})
	old := ms.leader()
	term := ms.nodes[old].Status().Term
	of := func(term uint64, key string) *sqlstore.Command {
		c := put(key, "")
		c.Term = term
		return c
	}
	_, err := ms.nodes[old].Propose(t.Context(), of(term, "a"))
	must(t, err)
	ms.nodes[old].HandOver()
	now := ms.leader(old)
	_, err = ms.nodes[old].Propose(t.Context(), of(term, "b"))
	wantCode(t, err, sqlstore.CodeNoLeader)
	_, err = ms.nodes[now].Propose(t.Context(), of(ms.nodes[now].Status().Term, "c"))
	must(t, err)
	ms.agree()
	if got := rows(t, ms.stores[old], `SELECT key FROM live ORDER BY key`); got != "a\nagree\nc" {
		t.Errorf("keys %q", got)
	}
}

// A forgotten BEGIN IMMEDIATE on the leader's file costs the cluster no writes: another member leads.
func TestAForeignTransactionOnTheLeadersFile(t *testing.T) {
	t.Parallel()
	ms := startMembers(t, 3, Options{})
	old := ms.leader()
	term := ms.nodes[old].Status().Term
	other, err := sql.Open("sqlite", "file:"+ms.stores[old].Path()+"?_pragma=busy_timeout(300000)")
	must(t, err)
	defer other.Close()
	other.SetMaxOpenConns(1)
	_, err = other.Exec(`BEGIN IMMEDIATE`)
	must(t, err)
	stuck := make(chan error, 1)
	go func() { _, err := ms.nodes[old].Propose(t.Context(), put("stuck", "")); stuck <- err }()
	now := ms.leader(old)
	if got := ms.nodes[now].Status().Term; got != term+1 {
		t.Errorf("term %d after %d: the leadership was lost, not handed over", got, term)
	}
	_, err = ms.nodes[now].Propose(t.Context(), put("a", ""))
	must(t, err)
	_, err = ms.nodes[old].Propose(t.Context(), put("b", ""))
	wantCode(t, err, sqlstore.CodeBusy)
	_, err = other.Exec(`ROLLBACK`)
	must(t, err)
	must(t, <-stuck) // Raft had it before the file was found locked
	ms.agree()
}

// The writer is ahead of Raft: what it has applied it may not delete yet, as Raft reads that when it is told to lead.
func TestTheLogIsKeptUntilRaftHasHeardThatItIsApplied(t *testing.T) {
	t.Parallel()
	ms := startMembers(t, 3, Options{RetainLog: 1, RetainLogBytes: 1})
	late := ms.follower()
	_, err := ms.nodes[late].Propose(t.Context(), put("a", ""))
	must(t, err)
	var n *Node
	var armed atomic.Bool
	var before uint64
	reached, gate := make(chan struct{}), make(chan struct{})
	ms.stop(late)
	ms.reopen(late, &sqlstore.Faults{BeforeCommit: func() error { // by the writer, which may look at what it has applied
		if armed.Load() && n.storage.applied > before && armed.CompareAndSwap(true, false) {
			close(reached)
			<-gate
		}
		return nil
	}})
	ms.start(late)
	n = ms.nodes[late]
	ms.agree()

	before = ms.stores[late].Applied()
	armed.Store(true)
	_, err = ms.nodes[ms.leader()].Propose(t.Context(), put("a", ""))
	must(t, err)
	<-reached
	asleep, morning, awake := make(chan struct{}), make(chan struct{}), make(chan struct{})
	n.tell(func() {
		close(asleep)
		<-morning
		_ = n.raw.Step(&pb.Message{Type: pb.MsgTimeoutNow.Enum(), From: new(n.Status().Leader), To: new(late), Term: new(n.Status().Term)})
		close(awake)
	})
	<-asleep
	close(gate)
	for ms.stores[late].Applied() == before { // it waits for the transaction
		runtime.Gosched()
	}
	close(morning)
	<-awake
	ms.agree()
}
