package raftlog

import (
	"context"
	"testing"

	"github.com/jmoiron/sqlx"

	"kuberow/tables"
)

// status is the view of a member's file.
type status struct {
	Member     uint64
	Role       string
	Term, Last *uint64
	Match      *uint64
	Commit     *uint64
	State      *string
}

func (ms *members) status(id uint64) map[uint64]status {
	ms.t.Helper()
	var rows []status
	must(ms.t, ms.stores[id].Reader().Select(&rows, `SELECT member, role, term, last_index AS last, match_index AS "match", commit_index AS "commit", state FROM raft_status`))
	all := map[uint64]status{}
	for _, r := range rows {
		all[r.Member] = r
	}
	return all
}

func silent(s status) bool { return s.State != nil && *s.State == "silent" }

// cutOffLeader has a leader append an entry that nobody else gets. unanswered ends the proposal and gives its error.
func (ms *members) cutOffLeader(key string) (old uint64, unanswered func() error) {
	ms.t.Helper()
	eventually(ms.t, "an entry that only a leader has", func() bool {
		old = ms.leader()
		ms.net.part(map[uint64]int{old: 1})
		ctx, cancel := context.WithCancel(ms.t.Context())
		answered := make(chan error, 1)
		go func() { _, err := ms.nodes[old].Propose(ctx, put(key, "")); answered <- err }()
		unanswered = func() error { cancel(); return <-answered }
		eventually(ms.t, "the leader writes, or lost the leadership just before it was cut off", func() bool {
			return !ms.nodes[old].Leader() || rows(ms.t, ms.stores[old], `SELECT 1 FROM raft_log WHERE key = '`+key+`'`) != ""
		})
		if ms.nodes[old].Leader() {
			return true
		}
		_ = unanswered()
		ms.net.part(nil)
		return false
	})
	return old, unanswered
}

// A leader that is cut off goes on believing that it leads, when nothing tells it to count who answers. What it appends meanwhile is
// never committed, and stays visible when the next leader's entries replace it.
func TestAnOverwrittenEntryStaysVisible(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("make test-all runs this")
	}
	ms := startMembers(t, 3, Options{NoCheckQuorum: true})
	for _, s := range ms.stores {
		must(t, s.WithWriter(t.Context(), func(ctx context.Context, db *sqlx.Conn) error { return tables.Install(ctx, db) }))
	}
	old, unanswered := ms.cutOffLeader("lost")
	eventually(t, "two leaders, each in its own file", func() bool {
		next := ms.leader(old)
		was, is := ms.status(old), ms.status(next)
		return was[old].Role == "leader" && silent(was[next]) && *was[old].Last > *was[old].Commit &&
			is[next].Role == "leader" && is[old].Role == "follower" && silent(is[old]) && *is[next].Term > *was[old].Term
	})
	if err := unanswered(); err == nil {
		t.Error("a minority acknowledged a write")
	}

	ms.net.part(nil)
	ms.agree()
	eventually(t, "the leader knows that all have its log", func() bool {
		all := ms.status(ms.leader())
		for _, s := range all {
			if s.Match == nil || all[1].Match == nil || *s.Match != *all[1].Match || silent(s) {
				return false
			}
		}
		return len(all) == 3
	})
	var lost []struct {
		Idx, Term uint64
		ByTerm    uint64 `db:"by_term"`
	}
	must(t, ms.stores[old].Reader().Select(&lost, `SELECT idx, term, by_term FROM raft_overwritten WHERE op = 'put' AND key = 'lost'`))
	if len(lost) != 1 || lost[0].Term >= lost[0].ByTerm {
		t.Fatalf("overwritten: %+v", lost)
	}
	var now string
	must(t, ms.stores[old].Reader().Get(&now, `SELECT op || key FROM raft_log WHERE idx = ?`, lost[0].Idx))
	if now == "putlost" {
		t.Errorf("entry %d is still in the log", lost[0].Idx)
	}
}
