package raftlog

import (
	"context"
	"slices"

	pb "go.etcd.io/raft/v3/raftpb"

	"kuberow/sqlstore"
)

// The turn with several members. Raft must go on while this member's file is being written, or cannot be: its leader has to be heard
// from every tick. So two goroutines share the work, and neither waits for the other:
//
//	run      owns Raft: proposals, messages, ticks in; messages and works out
//	writer   takes all works that wait, writes them in one transaction, commits, and only then sends what says that they are durable:
//	         votes, acknowledged entries, answers to who proposed
//
// A leader sends new entries before it writes them itself (Raft's thesis, 10.2.1); its own copy counts for the majority only
// when the writer says so. An entry is on the disks of a majority before it is applied, so a transaction that only applies does not wait for
// the disk. What the writer waits for, and what goes together, is in company.go.

// A Transport carries messages to other members. Send is called by several goroutines and must not wait: what a member does not take
// now is dropped, and Raft sends it again. Messages must not be changed.
type Transport interface {
	Send(messages []*pb.Message)

	// SetMembers says who the members are, at the start and after each change.
	SetMembers(all []sqlstore.Member)

	// SendSnapshot returns when the member has it, or did not take it.
	SendSnapshot(ctx context.Context, s *Snapshot) error
}

// proposalTicks is how long a proposal may go without an outcome: etcd's five seconds and two elections.
const proposalTicks = 50 + 2*electionTicks

// Receive takes a message of another member. It never waits: when there are too many it drops this one, and Raft sends it again.
func (n *Node) Receive(m *pb.Message) {
	if m.GetType() == pb.MsgSnap { // which is nothing without its file: see ReceiveSnapshot
		return
	}
	select {
	case n.received <- m:
	default:
	}
}

// step gives Raft a message, and all others that wait.
func (n *Node) step(m *pb.Message) {
	for {
		n.heard.from[m.GetFrom()] = n.ticks
		if n.raw != nil {
			if m.GetType() == pb.MsgReadIndex {
				n.asked(m.GetFrom())
			}
			step := n.raw.Step
			switch m.GetType() {
			case pb.MsgProp:
				step = n.stepProposal
			case pb.MsgHeartbeat:
				step = n.stepHeartbeat
			}
			if err := step(m); err != nil {
				n.log.Debug("raft rejected a message", "from", m.GetFrom(), "type", m.GetType().String(), "error", err)
			}
		}
		select {
		case m = <-n.received:
		default:
			return
		}
	}
}

// tick moves Raft's clock.
func (n *Node) tick() {
	n.ticks++
	if n.raw != nil {
		n.raw.Tick()
		n.proposeEarly()
	}
	if n.ticks%electionTicks == 0 {
		refuse(n.waiting.takeAll(n.late), unknownOutcome(n.heldUp))
		n.parked = slices.DeleteFunc(n.parked, func(p *proposal) bool {
			if n.late(p) {
				p.done <- outcome{err: noLeader(nil)}
			}
			return n.late(p)
		})
	}
	n.askAgain()
	n.tellProgress()
}

// late says that a proposal has waited too long.
func (n *Node) late(p *proposal) bool { return n.ticks-p.since > proposalTicks }

// unknownOutcome is the answer to who proposed what may have been made or not.
func unknownOutcome(cause error) error {
	why := "timed out waiting for a majority of the members"
	if cause != nil {
		why = "this member cannot write to its database"
	}
	if sqlstore.CodeOf(cause) == sqlstore.CodeFull { // whose text says that nothing was made
		why, cause = "no space is left for this member's cluster.db", nil
	}
	return &sqlstore.Error{Code: sqlstore.CodeTimeout, Err: cause,
		Message: "propose command: " + why + "; the write may have been applied, so check before retrying"}
}

// share is the turn of a member among others.
func (n *Node) share(group []*proposal) error {
	if err := n.startWriter(); err != nil {
		refuse(group, err)
		return err
	}
	if len(n.parked) > 0 && n.raw.BasicStatus().Lead != 0 {
		group, n.parked = append(n.parked, group...), nil
	}
	for _, p := range group {
		n.offer(p)
	}
	for n.raw.HasReady() {
		rd := n.raw.Ready()
		var works []work
		var here []*pb.Message // to Raft: its storage has the entries
		messages := slices.DeleteFunc(rd.Messages, func(m *pb.Message) bool {
			w, local := n.workOf(m)
			if local {
				if s := w.GetSnapshot(); s != nil {
					w.copy, n.incoming, n.conf = n.incoming, nil, s.GetMetadata().GetConfState()
					n.installing++
				}
				if n.installing == 0 { // the writer keeps the order: what rests on these entries may follow at once, and into the same transaction
					if last := len(w.acks) - 1; last >= 0 && w.acks[last].GetType() == pb.MsgStorageAppendResp {
						here, w.acks = append(here, w.acks[last]), w.acks[:last]
					}
				}
				if w.own() != nil {
					n.proposed(w.GetEntries())
				}
				works = append(works, w)
			}
			return local
		})
		n.send(n.keepNews(n.sendSnapshots(messages)))
		n.writing += len(works)
		n.writer.works.put(works...)
		n.readable(rd.ReadStates)
		for _, m := range here {
			_ = n.raw.Step(m)
		}
	}
	if n.incoming != nil { // Raft had it already, or does not want it
		n.incoming.done <- errNotWanted
		n.incoming = nil
	}
	n.publish()
	return nil
}

// offer gives Raft a proposal. Without a leader it waits for one.
func (n *Node) offer(p *proposal) {
	if p.since == 0 {
		p.since = n.ticks
	}
	err := p.ctx.Err()
	if err == nil {
		err = n.heldUp // Raft need not hear of what nobody could apply here
	}
	if err == nil && p.cmd.Proposal != 0 { // it was made for a single member, and another has joined since
		err = noLeader(nil)
	}
	if err != nil {
		p.done <- outcome{err: err}
		return
	}
	n.waiting.add(p)
	err = n.propose(p)
	if err == nil || !n.waiting.take(p) {
		return
	}
	if len(n.parked) < groupCount {
		n.parked = append(n.parked, p)
		return
	}
	p.done <- outcome{err: noLeader(err)}
}

// send gives messages to the transport.
func (n *Node) send(messages []*pb.Message) {
	if len(messages) > 0 && n.opts.Transport != nil {
		n.opts.Transport.Send(messages)
	}
}

// tell has the loop call f, which may use all that the loop owns.
func (n *Node) tell(f func()) { n.calls.put(f) }

// Unreachable says that messages to a member are lost.
func (n *Node) Unreachable(member uint64) {
	n.tell(func() {
		if n.raw != nil {
			n.raw.ReportUnreachable(member)
		}
	})
}
