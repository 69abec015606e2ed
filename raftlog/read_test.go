package raftlog

import (
	"context"
	"strconv"
	"testing"
	"time"

	pb "go.etcd.io/raft/v3/raftpb"
)

// slowReads holds back each read request until it has been retried.
type slowReads struct {
	wire
	held []*pb.Message // only the Raft loop sends read requests
}

func (s *slowReads) Send(messages []*pb.Message) {
	for _, m := range messages {
		due := []*pb.Message{m}
		if m.GetType() == pb.MsgReadIndex {
			due, s.held = s.held, due
		}
		s.wire.Send(due)
	}
}

func TestReadIndexAcceptsLateResponse(t *testing.T) {
	t.Parallel()
	ms := startMembers(t, 3, Options{})
	id := ms.follower()
	ms.stop(id)
	options := ms.options
	options.Transport = &slowReads{wire: wire{ms.net, id}}
	n, err := Start(t.Context(), ms.stores[id], options)
	must(t, err)
	ms.nodes[id] = n
	ms.net.set(id, n)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	must(t, n.ReadIndex(ctx))
}

func TestALeaderAppliesWhatAFollowerAcknowledged(t *testing.T) {
	t.Parallel()
	ms := startMembers(t, 3, Options{})
	leader := ms.leader()
	follower := ms.follower()
	for i := range 200 {
		result, err := ms.nodes[follower].Propose(t.Context(), put("k", strconv.Itoa(i)))
		must(t, err)
		must(t, ms.nodes[leader].AwaitApplied(t.Context()))
		if revision := ms.stores[leader].Revision(); revision < result.Revision {
			t.Fatalf("the leader is at revision %d, after a follower acknowledged %d", revision, result.Revision)
		}
	}
	ms.net.part(map[uint64]int{leader: 1})
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	must(t, ms.nodes[leader].AwaitApplied(ctx))
}
