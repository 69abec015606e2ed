package play

import (
	"context"
	"errors"
	"fmt"
	"os"
	"sync"
	"time"

	"kuberow/server"
	"kuberow/server/datadir"
	"kuberow/server/localmembers"
)

// A cluster of several members at one desk. As with `kuberow cluster up` each has a directory, .kuberow/1 and so on; but all run in this process, so that
// nothing is left of them when it ends. The programs of the desk ask the first one; kubectl --kubeconfig .kuberow/2/kubeconfig asks another.

// startMembers starts them all, new ones or those that are there. Of the latter one may have been cut off, and would wait for the others for ever.
func (d *Desk) startMembers(ctx context.Context, o *Options) error {
	there, err := localmembers.Found(ctx, d.data(), o.Members)
	if err == nil && len(there) != o.Members {
		err = fmt.Errorf("%s has %d members, but %d are required; move it away and start again", d.data(), len(there), o.Members)
	}
	if err != nil {
		return err
	}
	restoreFaults, err := datadir.LiftFaults(ctx, d.data())
	if err != nil {
		return err
	}
	as, err := localmembers.Reopen(ctx, there)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(ctx) // when one cannot start, the others need not wait for a majority
	defer cancel()
	started, failed := make([]*member, o.Members), make([]error, o.Members)
	var starts sync.WaitGroup
	for i := range o.Members {
		starts.Go(func() {
			if started[i], failed[i] = startMember(ctx, o, there[i], as[i]); failed[i] != nil {
				cancel()
			}
		})
	}
	starts.Wait()
	for i, m := range started {
		if m != nil {
			d.members = append(d.members, m)
		} else {
			as[i].PeerListener.Close()
		}
	}
	if err := errors.Join(failed...); err != nil || restoreFaults == nil {
		return err
	}
	if _, err := d.agreed(ctx); err != nil {
		return err
	}
	fmt.Fprintln(os.Stderr, "The members have restarted, elected a leader and caught up. "+
		"Their faults apply again; see kuberow raft status.")
	return restoreFaults(ctx)
}

// agreed waits until the members that can decide something have all decided the same, and gives the one that leads them. It is nil when none can: then
// nothing goes on that could settle.
func (d *Desk) agreed(ctx context.Context) (*server.Cluster, error) {
	look := time.NewTicker(20 * time.Millisecond)
	defer look.Stop()
	for {
		majority, err := d.majority(ctx)
		if err != nil || len(majority) == 0 {
			return nil, err
		}
		for _, leader := range majority {
			if leader.Reigns() && agree(leader, majority) {
				return leader.Cluster, nil
			}
		}
		select {
		case <-look.C:
		case <-ctx.Done():
			return nil, fmt.Errorf("wait for the members to agree: %w", ctx.Err())
		}
	}
}

// agree says whether all follow a leader, and have what it has.
func agree(leader *member, all []*member) bool {
	has := leader.Member()
	for _, m := range all {
		if s := m.Member(); s.Term != has.Term || s.Leader != has.Member || s.Applied != has.Applied || s.Last != has.Last {
			return false
		}
	}
	return has.Applied == has.Last
}

// majority are the members that hear each other, if they are enough to decide (schema.sql, raft_lab).
func (d *Desk) majority(ctx context.Context) ([]*member, error) {
	var rows []struct{ Member, Side, Paused int }
	if err := d.Database().SelectContext(ctx, &rows, `SELECT member, side, paused FROM raft_lab`); err != nil {
		return nil, fmt.Errorf("read simulated partitions: %w", err)
	}
	sides := map[int][]*member{}
	for i, m := range d.members {
		side, paused := 0, false
		for _, r := range rows {
			if r.Member == i+1 {
				side, paused = r.Side, r.Paused != 0
			}
		}
		if !paused {
			sides[side] = append(sides[side], m)
		}
	}
	for _, side := range sides {
		if len(side) > len(d.members)/2 {
			return side, nil
		}
	}
	return nil, nil
}
