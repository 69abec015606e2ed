package raftlog

import (
	"path/filepath"
	"testing"

	"google.golang.org/protobuf/proto"

	"kuberow/sqlstore"
	"kuberow/sqlstore/storetest"
)

// Two of three are gone, just after one of them was about to be joined by a fourth. What was acknowledged is on the third's disk, whether it
// knows so or not.
func TestTheLastMemberGoesOnAlone(t *testing.T) {
	t.Parallel()
	ms := startMembers(t, 3, Options{})
	_, err := ms.nodes[ms.leader()].Propose(t.Context(), put("kept", "1"))
	must(t, err)
	ms.agree()
	last := ms.follower()
	s := ms.stores[last]
	for id := range ms.stores {
		if id != last {
			ms.stop(id)
		}
	}
	ms.stop(last)

	// What a follower has that has not heard yet how far the others were.
	data, err := encode(put("acknowledged", "1"))
	must(t, err)
	joining, err := encode(&sqlstore.Command{Member: &sqlstore.Member{ID: 9, Name: "fourth", Learner: true}})
	must(t, err)
	change, err := proto.Marshal(confChangeOf(&sqlstore.Command{Member: &sqlstore.Member{ID: 9, Name: "fourth", Learner: true}}, joining))
	must(t, err)
	must(t, s.Write(t.Context(), func(db sqlstore.Execer) error {
		_, err := db.ExecContext(t.Context(), `
			INSERT INTO raft_log SELECT max(idx) + 1, max(term), 'normal', 'put', 'acknowledged', ?1 FROM raft_log;
			INSERT INTO raft_log SELECT max(idx) + 1, max(term), 'conf v2', 'member add', 'fourth', ?2 FROM raft_log;
			UPDATE raft_state SET log_bytes = (SELECT sum(length(data)) FROM raft_log)`, data, change)
		return err
	}))

	must(t, ForceNewCluster(t.Context(), s))
	ms.start(last)
	eventually(t, "it decides alone", ms.nodes[last].Leader)
	_, err = ms.nodes[last].Propose(t.Context(), put("after", "1"))
	must(t, err)
	if got := rows(t, s, `SELECT key FROM live WHERE key IN ('kept', 'acknowledged', 'after') ORDER BY key`); got != "acknowledged\nafter\nkept" {
		t.Errorf("it has\n%s", got)
	}
	if got := rows(t, s, `SELECT count(*) || ' ' || max(id) FROM raft_member`); got != "1 "+string(rune('0'+last)) {
		t.Errorf("its members are %s", got)
	}
	ms.join("another")
	ms.promote()
	ms.agree()
}

// A cluster that begins with a snapshot has all that the old one had, and is another one.
func TestASnapshotFileBeginsACluster(t *testing.T) {
	old := storetest.Open(t)
	n := start(t, old, Options{})
	for _, value := range []string{"1", "2"} {
		_, err := n.Propose(t.Context(), put("a", value))
		must(t, err)
	}
	saved := filepath.Join(t.TempDir(), "saved.db")
	must(t, old.Backup(t.Context(), saved))
	_, sealErr := sqlstore.SealSnapshot(t.Context(), saved)
	must(t, sealErr)
	for bump, want := range map[int64]string{0: "3 0 2", 1000: "1003 1003 1"} {
		path := filepath.Join(t.TempDir(), "cluster.db")
		s, err := sqlstore.OpenRestored(t.Context(), saved, path, sqlstore.Options{})
		must(t, err)
		must(t, Restore(t.Context(), s, sqlstore.Bump{Revisions: bump}))
		must(t, s.Close())
		s = storetest.OpenWith(t, sqlstore.Options{Path: path})
		again := start(t, s, Options{})
		must(t, again.KeepHouse(t.Context()))
		if got := rows(t, s, `SELECT current_revision || ' ' || compact_revision || ' ' || (SELECT count(*) FROM kv) FROM store`); got != want {
			t.Errorf("with revisions %d higher: revision, compacted, rows are %s; want %s", bump, got, want)
		}
		if rows(t, s, `SELECT cluster_id FROM store`) == rows(t, old, `SELECT cluster_id FROM store`) {
			t.Error("it says that it is the old cluster")
		}
		res, err := again.Propose(t.Context(), put("a", "3"))
		must(t, err)
		if res.Revision != bump+4 {
			t.Errorf("the next revision is %d, want %d", res.Revision, bump+4)
		}
	}
}
