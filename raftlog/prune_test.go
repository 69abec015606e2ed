package raftlog

import (
	"testing"

	"kuberow/sqlstore"
	"kuberow/sqlstore/storetest"
)

func TestCompactionDeletesItsEntriesOnEveryMember(t *testing.T) {
	t.Parallel()
	const copies = `SELECT count(*) FROM raft_log WHERE instr(data, CAST('hunter2' AS BLOB))`
	ms := startMembers(t, 3, Options{})
	leader := ms.nodes[ms.leader()]
	propose := func(cmd *sqlstore.Command) int64 {
		t.Helper()
		res, err := leader.Propose(t.Context(), cmd)
		must(t, err)
		return res.Revision
	}
	propose(put("secret", "hunter2"))
	ms.agree()
	late := ms.follower()
	ms.stop(late)
	if rows(t, ms.stores[late], copies) != "1" {
		t.Fatal("the query does not find the value")
	}
	deleted := propose(&sqlstore.Command{
		Txn: &sqlstore.Txn{Then: []sqlstore.Op{{Type: sqlstore.OpDelete, Key: "secret"}}},
	})
	propose(put("later", "1"))
	propose(&sqlstore.Command{Compact: &sqlstore.Compact{Revision: deleted}})
	for id := range ms.nodes { // without a further write
		eventually(t, "a log that begins after the compacted history", func() bool {
			return rows(t, ms.stores[id], `SELECT key FROM raft_log ORDER BY idx LIMIT 1`) == "later"
		})
	}
	ms.start(late)
	ms.agree()
	for id, s := range ms.stores {
		if got := rows(t, s, copies); got != "0" {
			t.Errorf("member %d has the value in %s entries", id, got)
		}
	}
}

func TestTheLogContinuesAfterACompaction(t *testing.T) {
	t.Parallel()
	s := storetest.Open(t)
	n := start(t, s, Options{})
	res, err := n.Propose(t.Context(), put("a", "1"))
	must(t, err)
	_, err = n.Propose(t.Context(), &sqlstore.Command{Compact: &sqlstore.Compact{Revision: res.Revision}})
	must(t, err)
	if got := rows(t, s, `SELECT op FROM raft_log`); got != "compact" {
		t.Errorf("the log has %q, want only the compaction", got)
	}
	must(t, n.Stop())
	_, err = start(t, s, Options{}).Propose(t.Context(), put("a", "2"))
	must(t, err)
}
