package raftlog

import (
	"context"
	"errors"
	"fmt"

	pb "go.etcd.io/raft/v3/raftpb"

	"kuberow/sqlstore"
)

// What is left of a cluster goes on: as another one that begins with a snapshot file, or as the same one when the majority of its members is
// gone. Both are done to a store whose node does not run.

// Restore makes a store that came out of a snapshot file a new cluster of one member. bump is BeginAnew's.
func Restore(ctx context.Context, s *sqlstore.Store, bump sqlstore.Bump) error {
	log, _, _, err := load(s)
	if err != nil {
		return fmt.Errorf("restore cluster: %w", err)
	}
	tx, err := s.Begin(ctx)
	if err != nil {
		return fmt.Errorf("restore cluster: %w", err)
	}
	defer tx.Rollback()
	meta := &pb.SnapshotMetadata{Index: new(log.applied), Term: new(log.appliedTerm), ConfState: &pb.ConfState{Voters: []uint64{1}}}
	log.hard = &pb.HardState{Term: log.hard.Term, Commit: meta.Index}
	err = errors.Join(tx.BeginAnew(bump), log.restart(tx, meta), log.save(tx),
		tx.Exec(`UPDATE raft_state SET member_id = 1 WHERE one = 1`),
		tx.Exec(`DELETE FROM raft_member`),
		tx.Exec(`INSERT INTO raft_member (id, name, peer_url, learner) VALUES (1, 'default', '', 0)`))
	if err != nil {
		return fmt.Errorf("restore cluster: %w", err)
	}
	return tx.Commit()
}

// ForceNewCluster removes all members but this one, without asking a majority: there is none any more. Who was removed is refused by this
// member from then on, as after RemoveMember.
//
// All entries of the log stay and will be applied, also those that this member did not know to be committed: what a majority had on disk
// and acknowledged may be among them. Only changes of the membership are taken out, which would bring the others back.
func ForceNewCluster(ctx context.Context, s *sqlstore.Store) error {
	log, self, _, err := load(s)
	if err != nil {
		return fmt.Errorf("force new cluster: %w", err)
	}
	tx, err := s.Begin(ctx)
	if err != nil {
		return fmt.Errorf("force new cluster: %w", err)
	}
	defer tx.Rollback()
	err = errors.Join(
		tx.Exec(`UPDATE raft_log SET type = 'normal', op = 'dropped ' || op, data = NULL WHERE idx > ? AND type <> 'normal'`, int64(log.applied)),
		tx.Exec(`UPDATE raft_state SET log_bytes = (SELECT coalesce(sum(length(data)), 0) FROM raft_log) WHERE one = 1`),
		tx.Exec(`DELETE FROM raft_member WHERE id <> ?`, int64(self)),
		tx.Exec(`UPDATE raft_member SET learner = 0`),
		saveConf(tx, &pb.ConfState{Voters: []uint64{self}}))
	if err != nil {
		return fmt.Errorf("force new cluster: %w", err)
	}
	return tx.Commit()
}
