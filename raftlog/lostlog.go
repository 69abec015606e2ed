package raftlog

import (
	"context"
	"fmt"

	pb "go.etcd.io/raft/v3/raftpb"
)

// stepHeartbeat passes a heartbeat to Raft, unless it shows that this member has lost part of its log.
//
// A heartbeat's commit index never exceeds what the member has acknowledged, and Raft panics if the log is shorter.
// Catching up would be unsafe, because the member may also have forgotten a vote. Failing the store prevents
// further votes and acknowledgements, and tells the server to exit.
func (n *Node) stepHeartbeat(m *pb.Message) error {
	last, _ := n.storage.LastIndex()
	if m.GetCommit() <= last || m.GetTerm() < n.raw.BasicStatus().GetTerm() {
		return n.raw.Step(m)
	}
	tx, err := n.store.Begin(context.Background())
	if err != nil { // the store has already failed, or the next heartbeat tries again
		return err
	}
	defer tx.Rollback()
	tx.Refuse(fmt.Sprintf("this member acknowledged Raft entry %d, but its log stops at entry %d, so cluster.db was "+
		"probably replaced by an older copy; on another member, run `kuberow member remove %d` and "+
		"`kuberow member add`, then join with an empty data directory", m.GetCommit(), last, n.member), nil)
	return tx.Err()
}
