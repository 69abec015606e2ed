package raftlog

import (
	"testing"

	"kuberow/sqlstore"
)

const proposalOutcome = `SELECT status || ' ' || key FROM proposal`

func addProposal(t *testing.T, s *sqlstore.Store) {
	t.Helper()
	must(t, s.Write(t.Context(), func(db sqlstore.Execer) error {
		_, err := db.ExecContext(t.Context(), `INSERT INTO proposal (key, value) VALUES ('unnamed', '{}')`)
		return err
	}))
}

// attemptAt returns a write for the store's proposal. Each may have another key, as with a generated name.
func attemptAt(t *testing.T, s *sqlstore.Store, key string) *sqlstore.Command {
	t.Helper()
	cmd := put(key, "v")
	must(t, s.ClaimProposal(t.Context(), 1, cmd))
	return cmd
}

// succeeds passes a command to the leader, as if a message of the member that made it had been on its way.
func (ms *members) succeeds(cmd *sqlstore.Command) bool {
	ms.t.Helper()
	res, err := ms.nodes[ms.leader()].Propose(ms.t.Context(), cmd)
	must(ms.t, err)
	return res.Succeeded
}

func TestOnlyOneAttemptAtAProposalSucceeds(t *testing.T) {
	t.Parallel()
	ms := startMembers(t, 3, Options{})
	s := ms.stores[ms.follower()]
	other := ms.stores[ms.leader()]
	addProposal(t, s)
	addProposal(t, other) // with the same ID

	fenced := attemptAt(t, s, "fenced")
	fence, err := s.Fence(t.Context())
	must(t, err)
	if !ms.succeeds(&sqlstore.Command{Txn: fence}) || ms.succeeds(fenced) {
		t.Error("an attempt succeeded after the fence")
	}
	ms.agree()
	first := attemptAt(t, s, "first")
	second := attemptAt(t, s, "second")
	if !ms.succeeds(first) || ms.succeeds(second) {
		t.Error("of two attempts, not just the first succeeded")
	}
	ms.agree()
	if got := rows(t, s, proposalOutcome) + ", " + rows(t, other, proposalOutcome); got != "done first, pending unnamed" {
		t.Errorf("the proposals of the two members are %s", got)
	}
}

func TestASnapshotFinishesTheProposalThatItHolds(t *testing.T) {
	t.Parallel()
	ms := startMembers(t, 3, Options{RetainLog: 20})
	late := behind(t, ms)
	s := ms.stores[late]
	addProposal(t, s)
	if !ms.succeeds(attemptAt(t, s, "written")) || !ms.succeeds(put("written", "again")) {
		t.Fatal("a write failed")
	}
	ms.succeeds(&sqlstore.Command{Compact: &sqlstore.Compact{Revision: ms.stores[ms.leader()].Revision()}})
	ms.start(late)
	ms.agree()
	if got := rows(t, s, proposalOutcome); got != "done written" {
		t.Errorf("the proposal is %s", got)
	}
}
