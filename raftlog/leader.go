package raftlog

import (
	"context"
	"fmt"
	"slices"
	"time"

	"kuberow/sqlstore"
)

// leaseTransport is a Transport that can call LeaseRemaining on another member.
type leaseTransport interface {
	LeaseRemaining(ctx context.Context, member uint64, id int64) (time.Duration, error)
}

// LeaseRemaining returns the time until a lease expires, or a negative duration if it does not exist.
// A follower queries the leader, because keep-alives are recorded only in the leader's memory.
func (n *Node) LeaseRemaining(ctx context.Context, id int64) (time.Duration, error) {
	ctx, cancel := context.WithTimeout(ctx, proposalTicks*n.opts.Tick)
	defer cancel()
	status := n.Status()
	if status.Leader != n.member {
		transport, ok := n.opts.Transport.(leaseTransport)
		if !ok || status.Leader == 0 {
			return 0, noLeader(nil)
		}
		remaining, err := transport.LeaseRemaining(ctx, status.Leader, id)
		if err != nil {
			return 0, noLeader(err)
		}
		return remaining, nil
	}
	if err := n.ReadIndex(ctx); err != nil { // a follower may apply a grant before the leader does
		return 0, err
	}
	renewed := n.renewedTerm.Load() == status.Term
	lease, found, err := n.store.Lease(ctx, id)
	switch {
	case err != nil || !found || lease.ExpiresAt == 0:
		return -1, err
	case !renewed && !status.alone: // a new leader is about to renew every lease
		return time.Duration(lease.TTL) * time.Second, nil
	}
	return max(0, time.Duration(lease.ExpiresAt-n.opts.Clock.Now().UnixNano())), nil
}

// TransferLeadership makes a voter the leader and waits until this member has seen it take over.
func (n *Node) TransferLeadership(ctx context.Context, to uint64) error {
	if !slices.Contains(n.Status().Voters, to) {
		return &sqlstore.Error{Code: sqlstore.CodeInvalid, Message: fmt.Sprintf("member %d is not a voter", to)}
	}
	if n.Status().Leader != n.member {
		return &sqlstore.Error{Code: sqlstore.CodeNoLeader, Message: "only the leader can transfer leadership"}
	}
	n.tell(func() {
		if n.raw != nil && n.raw.BasicStatus().Lead == n.member {
			n.raw.TransferLeader(to)
		}
	})
	ticker := time.NewTicker(n.opts.Tick)
	defer ticker.Stop()
	for range proposalTicks {
		if n.Status().Leader == to {
			return nil
		}
		select {
		case <-ticker.C:
		case <-ctx.Done():
			return ctx.Err()
		case <-n.stop:
			return errStopped()
		}
	}
	return &sqlstore.Error{Code: sqlstore.CodeTimeout, Message: fmt.Sprintf("member %d did not become leader", to)}
}
