package raftlog

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
	"go.etcd.io/raft/v3/tracker"

	"kuberow/sqlstore"
)

// Who belongs to the cluster, and how that changes. A new member comes in three steps, so that the cluster never waits for somebody who has
// nothing yet:
//
//	AddMember          it is a learner: it gets the log and has no vote
//	Join               it begins with a copy of a member's file
//	PromoteLearners    the leader gives it its vote when it has caught up

// Found makes a new store that of one of several members that begin a cluster together. All are told the same, and their stores have the same
// cluster id. The log begins behind an entry that nobody has, so that a member which comes later gets a snapshot, and with
// it the members that no entry names.
func Found(ctx context.Context, s *sqlstore.Store, self uint64, members []sqlstore.Member) error {
	tx, err := s.Begin(ctx)
	if err != nil {
		return fmt.Errorf("bootstrap cluster: %w", err)
	}
	defer tx.Rollback()
	if tx.Applied() != 0 {
		return &sqlstore.Error{Code: sqlstore.CodeInvalid, Message: "bootstrap cluster: this member already has a Raft log; choose another --data-dir"}
	}
	conf := &pb.ConfState{}
	err = tx.Exec(`DELETE FROM raft_member`)
	for _, m := range members {
		conf.Voters = append(conf.Voters, m.ID)
		err = errors.Join(err, tx.Exec(`INSERT INTO raft_member (id, name, peer_url, learner) VALUES (?, ?, ?, 0)`, int64(m.ID), m.Name, m.PeerURL))
	}
	tx.Skip(1)
	err = errors.Join(err, saveConf(tx, conf),
		tx.Exec(`UPDATE raft_state SET member_id = ?, term = 1, commit_index = 1, snapshot_index = 1, snapshot_term = 1 WHERE one = 1`, int64(self)))
	if err != nil {
		return fmt.Errorf("bootstrap cluster: %w", err)
	}
	return tx.Commit()
}

// Join makes a new store that of a member which AddMember has added, from a snapshot that was taken after that.
func Join(ctx context.Context, s *sqlstore.Store, self uint64, snapshot *Snapshot) error {
	if s.Applied() != 0 {
		return &sqlstore.Error{Code: sqlstore.CodeInvalid, Message: "join cluster: this member already has a Raft log; choose another --data-dir"}
	}
	path, err := copyName(s)
	if err != nil {
		return fmt.Errorf("join cluster: %w", err)
	}
	defer removeCopies(s)
	if err := snapshot.save(path); err != nil {
		return fmt.Errorf("join cluster: %w", err)
	}
	if err := sqlstore.PrepareCopy(ctx, path); err != nil {
		return fmt.Errorf("join cluster: %w", err)
	}
	meta := snapshot.Message.GetSnapshot().GetMetadata()
	log := &storage{hard: &pb.HardState{Term: meta.Term, Commit: meta.Index}}
	err = s.Install(ctx, path, func(tx *sqlstore.Tx) error {
		return errors.Join(log.restart(tx, meta), log.save(tx), tx.Exec(`UPDATE raft_state SET member_id = ? WHERE one = 1`, int64(self)))
	})
	if err != nil {
		return fmt.Errorf("join cluster: %w", err)
	}
	return nil
}

// AddMember adds a learner and gives its number. It is above all that were ever given, as the log was shorter then.
func (n *Node) AddMember(ctx context.Context, name, peerURL string) (id uint64, err error) {
	all, err := n.members(ctx)
	if err != nil {
		return 0, err
	}
	id = n.Status().Commit + 1
	for _, m := range all {
		id = max(id, m.ID+1)
		if m.Name == name || peerURL != "" && m.PeerURL == peerURL {
			return 0, &sqlstore.Error{Code: sqlstore.CodeExists,
				Message: fmt.Sprintf("add member %s: member %s already exists at %q; if it never joined, remove member %d first", name, m.Name, m.PeerURL, m.ID)}
		}
	}
	return id, n.change(ctx, sqlstore.Member{ID: id, Name: name, PeerURL: peerURL, Learner: true}, 0)
}

// MoveMember says what a member is called and where it listens, when raft_member does not say so already. An empty name leaves it as it is.
func (n *Node) MoveMember(ctx context.Context, id uint64, name, peerURL string) error {
	m, err := n.findMember(ctx, id)
	if name == "" {
		name = m.Name
	}
	if err != nil || m.Name == name && m.PeerURL == peerURL {
		return err
	}
	m.Name, m.PeerURL = name, peerURL
	return n.change(ctx, m, 0)
}

// RemoveMember removes a member for good.
func (n *Node) RemoveMember(ctx context.Context, id uint64) error {
	m, err := n.findMember(ctx, id)
	if err != nil {
		return err
	}
	if s := n.Status(); len(s.Voters) == 1 && s.Voters[0] == id {
		return errLastVoter(m.Name)
	}
	m.Removed = true
	return n.change(ctx, m, 0)
}

// PromoteMember gives a learner its vote. Only the leader knows whether it has caught up.
func (n *Node) PromoteMember(ctx context.Context, id uint64) error {
	term, leads := n.Leads()
	if !leads {
		return &sqlstore.Error{Code: sqlstore.CodeNoLeader, Message: "promote member: this member is not the leader; the leader promotes a learner once it has caught up"}
	}
	m, err := n.findMember(ctx, id)
	if err != nil || !m.Learner {
		return err
	}
	ready := make(chan bool, 1)
	n.tell(func() { ready <- n.raw != nil && n.caughtUp(id) })
	select {
	case ok := <-ready:
		if !ok {
			return &sqlstore.Error{Code: sqlstore.CodeInvalid, Message: fmt.Sprintf("promote member %s: it has not caught up with the leader; wait until it has", m.Name)}
		}
	case <-n.ended:
		return errStopped()
	}
	m.Learner = false
	return n.change(ctx, m, term)
}

// PromoteLearners gives those who have caught up their vote.
func (n *Node) PromoteLearners(ctx context.Context) error {
	if !n.Leader() {
		return nil
	}
	for _, id := range n.Status().Learners {
		if err := n.PromoteMember(ctx, id); err != nil && sqlstore.CodeOf(err) != sqlstore.CodeInvalid {
			return err
		}
	}
	return nil
}

// caughtUp says that a learner answers and has nine tenths of the log, as etcd wants it.
func (n *Node) caughtUp(learner uint64) (yes bool) {
	last, _ := n.storage.LastIndex()
	n.raw.WithProgress(func(id uint64, _ raft.ProgressType, p tracker.Progress) {
		yes = yes || id == learner && p.RecentActive && p.Match > last/10*9
	})
	return yes
}

// members reads the members after all changes that were acknowledged: Raft takes one at a time.
func (n *Node) members(ctx context.Context) ([]sqlstore.Member, error) {
	if err := n.ReadIndex(ctx); err != nil {
		return nil, err
	}
	return n.store.Members(ctx)
}

func (n *Node) findMember(ctx context.Context, id uint64) (sqlstore.Member, error) {
	all, err := n.members(ctx)
	if err != nil {
		return sqlstore.Member{}, err
	}
	if i := slices.IndexFunc(all, func(m sqlstore.Member) bool { return m.ID == id }); i >= 0 {
		return all[i], nil
	}
	return sqlstore.Member{}, &sqlstore.Error{Code: sqlstore.CodeNotFound, Message: fmt.Sprintf("member %d not found", id)}
}

func (n *Node) change(ctx context.Context, m sqlstore.Member, term uint64) error {
	_, err := n.Propose(ctx, &sqlstore.Command{Term: term, Request: sqlstore.Request{At: n.opts.Clock.Now().UnixNano()}, Member: &m})
	return err
}

// roster reads the members on the writer's connection.
func roster(db querier) (all []sqlstore.Member, err error) {
	err = db.Each(`SELECT id, name, peer_url, learner FROM raft_member ORDER BY id`, nil, func(r *sql.Rows) error {
		var m sqlstore.Member
		err := r.Scan(&m.ID, &m.Name, &m.PeerURL, &m.Learner)
		all = append(all, m)
		return err
	})
	return all, err
}
