package raftlog

import (
	"context"
	"errors"
	"math"
	"time"

	"kuberow/internal/base/wakeup"
	"kuberow/sqlstore"
)

// Housekeeping: what has to happen without anybody asking. The leader ends
// leases that are over and moves compact_revision up, both as proposals; every member
// deletes its own compacted rows, in steps between which writes go on. Each duty is a
// function that does what is due at a moment and returns, so that tests call it.

// compactEvery is how many looks pass between two at the retention.
const compactEvery = 20

// revokeKeys and revokeBytes bound what the end of a lease deletes in one transaction: some milliseconds, for which other
// writes wait. The lease of a busy minute holds thousands of events.
const revokeKeys, revokeBytes = 50, 8 << 20

// sweepRows is how many rows one step of the sweep looks at: a few milliseconds.
const sweepRows = 50

// keepHouse looks after the duties until Stop.
func (n *Node) keepHouse() {
	ctx, cancel := n.untilStop()
	defer cancel()
	for look := 0; ; look++ {
		select {
		case <-n.stop:
			return
		case <-wakeup.Next(n.opts.HouseInterval):
		}
		err := errors.Join(n.store.CheckPlace(), n.ExpireLeases(ctx), n.PromoteLearners(ctx), n.store.TendWAL())
		if look%compactEvery == 0 {
			err = errors.Join(err, n.store.WatchWAL())
		}
		if look%compactEvery == 0 || n.grown() {
			err = errors.Join(err, n.CompactHistory(ctx))
		}
		_, sweepErr := n.store.StepCompaction(ctx, sweepRows)
		for err = errors.Join(err, sweepErr); err == nil; {
			var left int
			if left, err = n.store.StepCompaction(ctx, sweepRows); left == sqlstore.SweepDone {
				break
			}
			select { // writers first
			case <-n.stop:
				return
			case <-time.After(5 * time.Millisecond):
			}
		}
		if err != nil && ctx.Err() == nil && sqlstore.CodeOf(err) != sqlstore.CodeClosed {
			n.log.Warn("housekeeping failed; retrying", "error", err)
		}
		if err == nil && n.sleepWhileIdle(ctx) {
			look = -1 // the next look makes up for those that were skipped
		}
	}
}

// sleepWhileIdle returns after the next commit, before the next lease expires, or when a look at the retention is
// due. It reports whether it slept. An empty WAL shows that housekeeping has seen every commit.
func (n *Node) sleepWhileIdle(ctx context.Context) (slept bool) {
	revision := n.store.Revision()
	if n.opts.Transport != nil || n.store.WALSize() > 0 { // other members cause work without a commit
		return false
	}
	var expiry int64
	err := n.store.TableReader().GetContext(ctx, &expiry,
		`SELECT coalesce(min(expires_at), ?) FROM lease`, int64(math.MaxInt64))
	if err != nil {
		return false
	}
	// Nothing announces a step of the clock, a moved file or a commit without a revision.
	interval := 2 * n.opts.HouseInterval
	for range compactEvery / 2 {
		if n.opts.Clock.Now().Add(interval).UnixNano() >= expiry {
			break
		}
		slept = true
		limited, cancel := context.WithTimeout(ctx, wakeup.Until(interval))
		err := n.store.Wait(limited, revision)
		cancel()
		if !errors.Is(err, context.DeadlineExceeded) || n.store.WALSize() > 0 || n.store.CheckPlace() != nil {
			break
		}
	}
	return slept
}

// KeepHouse changes at once all rows that are due to be, for a node that was started without an interval.
func (n *Node) KeepHouse(ctx context.Context) error {
	err := errors.Join(n.ExpireLeases(ctx), n.CompactHistory(ctx))
	for left := -1; err == nil && left != sqlstore.SweepDone; {
		left, err = n.store.StepCompaction(ctx, sweepRows)
	}
	return err
}

// ExpireLeases proposes the end of every lease that is over, again and again until none is left. Apply
// looks again, as a renewal may be on its way.
func (n *Node) ExpireLeases(ctx context.Context) error {
	n.expiring.Lock()
	defer n.expiring.Unlock()
	term, leads := n.Leads()
	now := n.opts.Clock.Now().UnixNano() // before renewLeases: what it does not see yet is not counted either
	n.store.ForgetRenewals(now)
	if !leads {
		n.ahead.take() // whoever leads next gives all leases their time
		return nil
	}
	if err := n.renewLeases(ctx, term, now); err != nil {
		return err
	}
	if err := n.correctLeases(ctx, term, now); err != nil {
		return err
	}
	for {
		due, err := n.store.DueLeases(ctx, now, 100)
		if err != nil || len(due) == 0 {
			return err
		}
		for _, l := range due {
			_, err := n.Propose(ctx, &sqlstore.Command{
				Term:        term,
				Request:     sqlstore.Request{At: now, User: "system:apiserver", Agent: "lease", Verb: "expire"},
				LeaseRevoke: &sqlstore.LeaseRevoke{ID: l.ID, Expired: true, At: now, MaxKeys: revokeKeys, MaxBytes: revokeBytes},
			})
			if err != nil && sqlstore.CodeOf(err) != sqlstore.CodeNotFound { // somebody revoked it first
				return err
			}
		}
	}
}

// timeLease has a lease that another member granted or renewed last as long by the clock of this one, should it lead.
func (n *Node) timeLease(cmd *sqlstore.Command, res *sqlstore.Result) {
	var at int64
	switch {
	case cmd.LeaseGrant != nil:
		at = cmd.LeaseGrant.At
	case cmd.LeaseKeep != nil:
		at = cmd.LeaseKeep.At
	default:
		return
	}
	now := n.opts.Clock.Now()
	n.store.HoldLease(res.LeaseID, now.Add(time.Duration(res.LeaseTTL)*time.Second).UnixNano())
	if at > now.Add(time.Second).UnixNano() { // its row is too late, and only the log can change that
		n.ahead.put(res.LeaseID)
	}
}

// correctLeases has those end by the leader's clock that were granted by one which is ahead.
func (n *Node) correctLeases(ctx context.Context, term uint64, now int64) error {
	for _, id := range n.ahead.take() {
		_, err := n.Propose(ctx, &sqlstore.Command{Term: term, Request: sqlstore.Request{At: now}, LeaseKeep: &sqlstore.LeaseKeep{ID: id, At: now}})
		if err != nil && sqlstore.CodeOf(err) != sqlstore.CodeNotFound {
			n.ahead.put(id)
			return err
		}
	}
	return nil
}

// reign is how long leases can be told to run out: as long as one member leads and its machine is awake.
type reign struct {
	term   uint64
	asleep time.Duration
}

// renewLeases gives all leases their time again when a reign begins: after a start, a change of leader or a wake-up. Nobody
// could renew one before, so that none may end for it. etcd's lessor does the same when it is promoted.
//
// The clock of Options does not say that the machine slept. It may be moved on purpose, to see events expire, and
// then leases have to end. So the machine's own clocks are asked.
func (n *Node) renewLeases(ctx context.Context, term uint64, now int64) error {
	begun := reign{term, n.opts.Asleep()}
	if begun.term == n.reign.term && begun.asleep-n.reign.asleep < time.Second {
		n.reign = begun // clocks drift
		return nil
	}
	leases, err := n.store.Leases(ctx)
	if err == nil && len(leases) > 0 {
		_, err = n.Propose(ctx, &sqlstore.Command{Term: term, Request: sqlstore.Request{At: now}, LeaseRenew: &sqlstore.LeaseRenew{At: now}})
	}
	if err == nil {
		n.reign = begun
		n.renewedTerm.Store(term)
	}
	return err
}

// machineAsleep gives a clock that moves while the machine sleeps: by how much the wall clock has gone ahead of the
// monotonic one, which stands still then. Somebody who sets the time moves it as well, and that is no reason to end leases either.
func machineAsleep() func() time.Duration {
	start := time.Now()
	return func() time.Duration {
		now := time.Now()
		return now.Round(0).Sub(start.Round(0)) - now.Sub(start) // Round takes the monotonic reading away
	}
}

// grown says that a tenth of the history is new since CompactHistory looked, in revisions or in bytes: neither a burst of writes nor
// large objects wait for their turn, so that the history stays bounded however fast it grows.
func (n *Node) grown() bool {
	return n.store.Revision()-n.looked.Load() > max(n.opts.RetainRevisions/10, 1) || n.store.Written()-n.weighed.Load() > n.opts.RetainBytes/10
}

// CompactHistory proposes a new compact_revision when more history has gathered than is to be kept.
func (n *Node) CompactHistory(ctx context.Context) error {
	keep := sqlstore.Retention{Revisions: n.opts.RetainRevisions, Bytes: n.opts.RetainBytes}
	term, leads := n.Leads()
	if !leads || keep.Revisions < 0 || n.store.Revision()-n.looked.Load() < keep.Revisions/100 && !n.grown() {
		return nil
	}
	n.looked.Store(n.store.Revision()) // counting reads a row for each revision kept: not for every few new ones
	n.weighed.Store(n.store.Written())
	revision, err := n.store.RetentionRevision(ctx, keep)
	if err != nil || revision <= n.store.CompactRevision() {
		return err
	}
	history, err := n.store.HistoryRevision(ctx, keep)
	if err != nil {
		return err
	}
	_, err = n.Propose(ctx, &sqlstore.Command{
		Term:    term,
		Request: sqlstore.Request{At: n.opts.Clock.Now().UnixNano(), User: "system:apiserver", Agent: "compactor", Verb: "compact"},
		Compact: &sqlstore.Compact{Revision: revision, History: &history},
	})
	if sqlstore.CodeOf(err) == sqlstore.CodeCompacted { // somebody compacted further meanwhile
		return nil
	}
	return err
}
