package raftlog

import (
	"fmt"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"

	"kuberow/sqlstore"
)

// What Raft wants done, as rows: entries into raft_log, and committed ones into the key space. The transaction is somebody else's: that of a
// turn when the member is alone (ready.go), the writer's with several (writer.go).

// A work is what Raft wants written: a MsgStorageAppend or a MsgStorageApply.
type work struct {
	*pb.Message
	acks  []*pb.Message   // to send when it is on the disk
	confs []*pb.ConfState // that follow from its changes of the membership, in their order; nil for a rejected change
	copy  *incoming       // the file of its snapshot

	progress []Progress // or the rows of raft_progress, and no message
	empty    bool       // or nothing but what ends every transaction
}

// workOf tells a work from a message to another member. Entries and changes of the membership hold for Raft from here on.
func (n *Node) workOf(m *pb.Message) (w work, ok bool) {
	switch m.GetTo() {
	case raft.LocalAppendThread:
		n.storage.take(m)
		return work{Message: m, acks: m.GetResponses()}, true
	case raft.LocalApplyThread:
		w = work{Message: m, acks: m.GetResponses()}
		for _, e := range m.GetEntries() {
			if e.GetType() != pb.EntryType_EntryNormal {
				w.confs = append(w.confs, n.applyConfChange(e))
			}
		}
		return w, true
	}
	return work{}, false
}

// carryOut writes into the open transaction.
func (n *Node) carryOut(tx *sqlstore.Tx, w work) error {
	if w.empty {
		return nil
	}
	if w.Message == nil {
		return writeProgress(tx, w.progress)
	}
	if w.GetTo() == raft.LocalAppendThread {
		if w.Term != nil { // all three are set, or none
			n.storage.hard = &pb.HardState{Term: w.Term, Vote: w.Vote, Commit: w.Commit}
		}
		return n.storage.append(tx, w.GetEntries(), n.gistOf)
	}
	for _, e := range w.GetEntries() {
		if e.GetType() != pb.EntryType_EntryNormal {
			conf := w.confs[0]
			w.confs = w.confs[1:]
			if conf == nil {
				n.rejectConfChange(tx, e)
				continue
			}
			n.storage.reform(conf)
		}
		if err := n.apply(tx, e); err != nil {
			return err
		}
	}
	return nil
}

// own finds the proposal that an entry came from, nil when it is another member's or
// nobody waits for it any more.
func (n *Node) own(e *pb.Entry) *proposal {
	id, ok := peekID(commandOf(e))
	if !ok || id.Member != n.member {
		return nil
	}
	return n.waiting.get(id)
}

// gistOf is what the row of an entry shows.
func (n *Node) gistOf(e *pb.Entry) (op, key string) {
	data := commandOf(e)
	if len(data) == 0 {
		return "elect", "" // a new leader's first entry
	}
	if p := n.own(e); p != nil {
		return p.op, p.key
	}
	cmd, err := Decode(data)
	if err != nil {
		return "unreadable", ""
	}
	return gist(cmd)
}

// apply carries out one committed entry.
func (n *Node) apply(tx *sqlstore.Tx, e *pb.Entry) error {
	n.storage.applies(e)
	data := commandOf(e)
	if len(data) == 0 {
		tx.Skip(e.GetIndex())
		return nil
	}
	p := n.own(e)
	var cmd *sqlstore.Command
	if p != nil {
		cmd = p.cmd // what the data decodes to
	} else {
		var err error
		cmd, err = Decode(data)
		if err != nil && fromNewer(data) {
			tx.Refuse(fmt.Sprintf("entry %d of the Raft log was written by a newer kuberow; upgrade this member", e.GetIndex()), err)
			return tx.Err()
		}
		if err != nil {
			return &sqlstore.Error{Code: sqlstore.CodeCorrupt, Message: fmt.Sprintf("apply entry %d: raft_log.data is damaged; restore a snapshot", e.GetIndex()), Err: err}
		}
	}
	res := applyCommand(tx, e, cmd)
	if tx.Err() != nil {
		return tx.Err()
	}
	if cmd.Compact != nil {
		n.storage.stale = true
	}
	if cmd.ID.Member != n.member && res.Succeeded {
		n.timeLease(cmd, res)
	}
	if p != nil && n.waiting.take(p) {
		n.answers = append(n.answers, answer{p, res})
	}
	return nil
}

// applyCommand refuses what a leader proposed that was none any more: its command went to the next one, whose term the entry has.
func applyCommand(tx *sqlstore.Tx, e *pb.Entry, cmd *sqlstore.Command) *sqlstore.Result {
	if cmd.Term == 0 || cmd.Term == e.GetTerm() {
		return tx.Apply(e.GetIndex(), cmd)
	}
	tx.Skip(e.GetIndex())
	return &sqlstore.Result{Err: &sqlstore.Error{Code: sqlstore.CodeNoLeader,
		Message: fmt.Sprintf("apply entry %d: it was proposed by the leader of term %d, and term %d has begun; nothing was written", e.GetIndex(), cmd.Term, e.GetTerm())}}
}
