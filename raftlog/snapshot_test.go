package raftlog

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"kuberow/sqlstore"
)

// behind has one member miss so much that the others have deleted it, and gives that member.
func behind(t *testing.T, ms *members) uint64 {
	t.Helper()
	late := ms.follower()
	_, err := ms.nodes[late].Propose(t.Context(), put("old", "1"))
	must(t, err)
	ms.agree()
	ms.stop(late)
	leader := ms.nodes[ms.leader()]
	for i := 0; leader.Status().First <= ms.stores[late].Applied()+1; i++ {
		cmd := put(fmt.Sprint("k", i%500), fmt.Sprint(i))
		cmd.Txn.Then = append(cmd.Txn.Then, sqlstore.Op{Type: sqlstore.OpDelete, Key: "old"})
		_, err := leader.Propose(t.Context(), cmd)
		must(t, err)
	}
	return late
}

// A member that was away for too long gets the whole file. Who reads there meanwhile sees a commit like any other, and what is
// the member's own stays.
func TestAMemberThatIsFarBehindGetsTheFile(t *testing.T) {
	t.Parallel()
	ms := startMembers(t, 3, Options{RetainLog: 20})
	late := behind(t, ms)
	s := ms.stores[late]
	must(t, s.Write(t.Context(), func(db sqlstore.Execer) error {
		_, err := db.ExecContext(t.Context(), `INSERT INTO clock_pin VALUES (7); INSERT INTO proposal (key, value) VALUES ('mine', '{}')`)
		return err
	}))
	followed := map[string]int64{}
	must(t, s.Follow(t.Context(), "", func(kv *sqlstore.KV) { followed[kv.Key] = kv.Version }))
	watch := s.Watch("k", sqlstore.PrefixEnd("k"), s.Revision())
	defer watch.Stop()
	first := s.Revision() + 1
	seen := make(chan error, 1)
	go func() {
		changes, err := watch.Next(t.Context())
		if err == nil && changes[0].ModRevision != first {
			err = fmt.Errorf("the first change seen is that of revision %d, want %d", changes[0].ModRevision, first)
		}
		seen <- err
	}()
	ms.start(late)
	ms.agree()
	must(t, <-seen)
	if v, ok := followed["old"]; !ok || v != 0 || followed["k1"] == 0 {
		t.Errorf("a follower of the keys was told %v", followed)
	}
	if got := rows(t, s, `SELECT member_id || ' ' || now || ' ' || key FROM raft_state, clock_pin, proposal`); got != fmt.Sprint(late, " 7 mine") {
		t.Errorf("the member's own rows are %s", got)
	}
	if _, ok, err := s.Get(t.Context(), "old", 0); ok || err != nil {
		t.Errorf("a deleted key is still read (%v)", err)
	}
	if ms.nodes[late].Status().First == 2 {
		t.Error("the log was sent, not the file")
	}
	ms.stop(late)
	ms.start(late) // from what was installed
	ms.agree()
	if left, _ := filepath.Glob(filepath.Join(filepath.Dir(s.Path()), copies)); len(left) != 0 {
		t.Errorf("copies are left: %v", left)
	}
}

// A crash while a snapshot is installed leaves the state before, and the next try works.
func TestASnapshotIsInstalledWholeOrNotAtAll(t *testing.T) {
	var broken atomic.Bool
	var commits atomic.Int64
	ms := startMembers(t, 3, Options{Tick: 5 * electing, RetainLog: 20})
	late := behind(t, ms)
	was := ms.stores[late].Revision()
	ms.reopen(late, &sqlstore.Faults{BeforeCommit: func() error {
		if revision := rows(t, ms.stores[late], `SELECT CAST(current_revision AS TEXT) FROM store`); revision != fmt.Sprint(was) {
			return nil
		}
		commits.Add(1)
		if broken.Load() {
			return errors.New("the disk is on fire")
		}
		return nil
	}})
	broken.Store(true)
	ms.start(late)
	eventually(t, "tries", func() bool { return commits.Load() > 3 })
	if got := ms.stores[late].Revision(); got != was {
		t.Errorf("revision %d, want %d", got, was)
	}
	broken.Store(false)
	ms.agree()
}

// What does not arrive as it was sent, or is of another cluster, changes nothing.
func TestADamagedSnapshotIsRefused(t *testing.T) {
	t.Parallel()
	ms := startMembers(t, 3, Options{})
	leader, follower := ms.nodes[ms.leader()], ms.follower()
	s, done, err := leader.TakeSnapshot(t.Context())
	must(t, err)
	defer done()
	whole, err := io.ReadAll(s.File)
	must(t, err)
	s.Message.From, s.Message.To, s.Message.Term = new(leader.member), new(follower), new(leader.Status().Term)
	try := func(what string, file []byte, want string) {
		t.Helper()
		sent := *s
		sent.File = bytes.NewReader(file)
		if err := ms.nodes[follower].ReceiveSnapshot(t.Context(), &sent); (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", what, err, want)
		}
	}
	try("half a file", whole[:len(whole)/2], "damaged")
	try("a longer file", append(whole[:len(whole):len(whole)], 1), "damaged")
	changed := bytes.Clone(whole)
	changed[len(changed)/2]++
	try("another byte", changed, "damaged")
	try("the file, which is not needed", whole, "")
	_, err = os.Stat(ms.stores[follower].Path())
	must(t, err)
	ms.agree()
}

// A second snapshot must not replace the file of one that Raft has not looked at yet.
func TestOneOfTwoSimultaneousSnapshotsIsRefused(t *testing.T) {
	t.Parallel()
	ms := startMembers(t, 3, Options{})
	leader, follower := ms.nodes[ms.leader()], ms.nodes[ms.follower()]
	s, done, err := leader.TakeSnapshot(t.Context())
	must(t, err)
	defer done()
	s.Message.From, s.Message.To, s.Message.Term = new(leader.member), new(follower.member), new(leader.Status().Term)

	// The loop stays in this call until the second snapshot has its result, and runs the other calls from here.
	first := &incoming{done: make(chan error, 1)}
	holding, received, kept := make(chan struct{}), make(chan struct{}), make(chan bool, 1)
	follower.tell(func() {
		follower.incoming = first
		close(holding)
		for follower.incoming == first {
			select {
			case <-follower.calls.ready:
				for _, call := range follower.calls.take() {
					call()
				}
			case <-received:
				kept <- true
				return
			}
		}
		kept <- false
	})
	<-holding
	err = follower.ReceiveSnapshot(t.Context(), s)
	close(received)
	if !<-kept || err == nil {
		t.Errorf("the second snapshot was not refused: %v", err)
	}
}
