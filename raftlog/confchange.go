package raftlog

import (
	"fmt"
	"slices"

	pb "go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"

	"kuberow/sqlstore"
)

// A change of the membership is a command like any other, but Raft has to know of it, too: so the command travels as the context
// of Raft's own conf change.

// confChangeOf is what Raft has to know of a command; nil when that is nothing.
func confChangeOf(cmd *sqlstore.Command, data []byte) *pb.ConfChangeV2 {
	m := cmd.Member
	if m == nil {
		return nil
	}
	kind := pb.ConfChangeType_ConfChangeAddNode
	switch {
	case m.Removed:
		kind = pb.ConfChangeType_ConfChangeRemoveNode
	case m.Learner:
		kind = pb.ConfChangeType_ConfChangeAddLearnerNode
	}
	return &pb.ConfChangeV2{Changes: []*pb.ConfChangeSingle{{Type: kind.Enum(), NodeId: new(m.ID)}}, Context: data}
}

// propose gives Raft a proposal.
func (n *Node) propose(p *proposal) error {
	change := confChangeOf(p.cmd, p.data)
	if change == nil {
		return n.raw.Propose(p.data)
	}
	kind, data, err := pb.MarshalConfChange(change)
	if err != nil {
		return err
	}
	return n.stepProposal(&pb.Message{Type: pb.MsgProp.Enum(), Entries: []*pb.Entry{{Type: kind.Enum(), Data: data}}})
}

// stepProposal gives Raft what somebody proposes. A leader takes one change of the membership at a time: before the last one is applied it puts an
// empty entry in the next one's place, and nobody hears of that. Such a change is proposed again.
func (n *Node) stepProposal(m *pb.Message) error {
	proposed := m.GetEntries()[0]
	err := n.raw.Step(m)
	if err == nil && m.GetEntries()[0] != proposed {
		n.early = append(n.early, &pb.Message{Type: pb.MsgProp.Enum(), Entries: []*pb.Entry{proposed}})
	}
	return err
}

// proposeEarly proposes again what came too early.
func (n *Node) proposeEarly() {
	early := n.early
	n.early = nil
	for _, m := range early {
		if err := n.stepProposal(m); err != nil {
			n.log.Debug("membership change dropped", "error", err)
		}
	}
}

// applyConfChange applies a committed membership change, or returns nil if it would leave no voter. Two overlapping
// removals can each be valid when proposed. Every member decides alike, because only the log determines n.conf.
func (n *Node) applyConfChange(e *pb.Entry) *pb.ConfState {
	change := confChange(e)
	for _, c := range change.AsV2().GetChanges() { // at most one: see confChangeOf
		lastVoter := slices.Equal(n.conf.GetVoters(), []uint64{c.GetNodeId()})
		if lastVoter && c.GetType() != pb.ConfChangeType_ConfChangeAddNode {
			return nil
		}
	}
	n.conf = n.raw.ApplyConfChange(change)
	return n.conf
}

// rejectConfChange marks an entry as applied without effect, and fails its proposal.
func (n *Node) rejectConfChange(tx *sqlstore.Tx, e *pb.Entry) {
	n.storage.applies(e)
	tx.Skip(e.GetIndex())
	if p := n.own(e); p != nil && n.waiting.take(p) {
		n.answers = append(n.answers, answer{p, &sqlstore.Result{Err: errLastVoter(p.cmd.Member.Name)}})
	}
}

func errLastVoter(name string) error {
	return &sqlstore.Error{Code: sqlstore.CodeInvalid, Message: "remove member " + name + ": it is the last voter"}
}

// confChange reads Raft's part of an entry.
func confChange(e *pb.Entry) pb.ConfChangeI {
	c, into := pb.ConfChangeI(nil), proto.Message(nil)
	if e.GetType() == pb.EntryType_EntryConfChange {
		v1 := &pb.ConfChange{}
		c, into = v1, v1
	} else {
		v2 := &pb.ConfChangeV2{}
		c, into = v2, v2
	}
	if err := proto.Unmarshal(e.GetData(), into); err != nil { // Raft has read it before it took it
		panic(fmt.Sprintf("raft_log entry %d is damaged: %v", e.GetIndex(), err))
	}
	return c
}

// commandOf is the encoded command of an entry; nil when it has none.
func commandOf(e *pb.Entry) []byte {
	if e.GetType() == pb.EntryType_EntryNormal {
		return e.GetData()
	}
	return confChange(e).AsV2().GetContext()
}
