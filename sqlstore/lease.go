package sqlstore

import (
	"context"
	"database/sql"
)

// Leases. A lease is a row with a time; keys point at it (kv.lease). Nothing
// here looks at a clock: a grant and a renewal carry the proposer's time, and
// when the leader sees that a lease is due it proposes a revoke with
// Expired set. Between its look and the apply a renewal may have come first in the
// log; so apply checks again, with the time that the revoke carries.
//
// A lease may hold more keys than one transaction should delete. Then the first revoke
// ends it (expires_at becomes 0: nothing renews it or hangs on to it any more) and deletes
// some keys; it stays due, so that whoever leads goes on until the last revoke deletes the lease itself.

// Lease is a row of the table lease.
type Lease struct {
	ID        int64 `db:"id"`
	TTL       int64 `db:"ttl"`        // seconds
	ExpiresAt int64 `db:"expires_at"` // unix nanoseconds
}

// ended says whether a revoke has begun to delete the lease's keys.
func (l Lease) ended() bool { return l.ExpiresAt == 0 }

const second = int64(1e9) // in nanoseconds

// maxTTL is the longest time to live in seconds: half of etcd's, so that a time in nanoseconds has room for it.
const maxTTL = 4_500_000_000

// remaining is the lease's time to live at a moment, in whole seconds, not below 0.
func (l Lease) remaining(at int64) int64 { return max(0, (l.ExpiresAt-at)/second) }

// lease reads a lease inside the transaction.
func (tx *Tx) lease(id int64) (l Lease, ok bool) {
	err := tx.s.writer.get(`SELECT id, ttl, expires_at FROM lease WHERE id = ?`, []any{id}, &l.ID, &l.TTL, &l.ExpiresAt)
	if err != nil && !noRows(err) {
		tx.fail("read lease", err)
	}
	return l, err == nil
}

// applyLeaseGrant makes a lease. Without an ID it takes the raft index, or
// the next number that is free.
func (tx *Tx) applyLeaseGrant(index uint64, g *LeaseGrant, res *Result) {
	if g.TTL <= 0 || g.TTL > maxTTL || g.ID < 0 {
		res.Err = newError(CodeInvalid, "grant lease %d: ttl %d is out of range", g.ID, g.TTL)
		return
	}
	l := Lease{ID: g.ID, TTL: g.TTL, ExpiresAt: g.At + g.TTL*second}
	if l.ID == 0 {
		l.ID = int64(index)
		for _, taken := tx.lease(l.ID); taken; _, taken = tx.lease(l.ID) {
			l.ID++
		}
	} else if _, taken := tx.lease(l.ID); taken {
		res.Err = newError(CodeExists, "grant lease %d: it already exists", l.ID)
		return
	}
	tx.s.renewals.drop(l.ID)
	tx.fail("insert lease", tx.s.writer.exec(`INSERT INTO lease (id, ttl, expires_at) VALUES (?, ?, ?)`, l.ID, l.TTL, l.ExpiresAt))
	res.Succeeded, res.LeaseID, res.LeaseTTL = true, l.ID, l.TTL
}

// applyLeaseKeep gives a lease its whole time again, from k.At on. The clock of a member may be slow, and does not shorten it; a leader's does.
func (tx *Tx) applyLeaseKeep(cmd *Command, res *Result) {
	k := cmd.LeaseKeep
	l, ok := tx.lease(k.ID)
	if !ok || l.ended() {
		res.Err = newError(CodeNotFound, "renew lease %d: not found", k.ID)
		return
	}
	if end := k.At + l.TTL*second; end > l.ExpiresAt || cmd.Term != 0 {
		l.ExpiresAt = end
	}
	tx.fail("update lease", tx.s.writer.exec(`UPDATE lease SET expires_at = ? WHERE id = ?`, l.ExpiresAt, l.ID))
	res.Succeeded, res.LeaseID, res.LeaseTTL = true, l.ID, l.remaining(k.At)
}

// applyLeaseRenew is a leader's applyLeaseKeep for all leases, for whoever could not ask for it.
func (tx *Tx) applyLeaseRenew(r *LeaseRenew, res *Result) {
	tx.fail("update leases", tx.s.writer.exec(`UPDATE lease SET expires_at = ? + ttl * 1000000000 WHERE expires_at <> 0`, r.At))
	res.Succeeded = true
}

// applyLeaseRevoke ends a lease and deletes its keys at one revision, as many as the command allows.
func (tx *Tx) applyLeaseRevoke(index uint64, cmd *Command, res *Result) {
	r := cmd.LeaseRevoke
	l, ok := tx.lease(r.ID)
	switch {
	case !ok:
		res.Err = newError(CodeNotFound, "revoke lease %d: not found", r.ID)
		return
	case r.Expired && l.ExpiresAt > r.At: // renewed in the meantime
		res.LeaseID, res.LeaseTTL = l.ID, l.remaining(r.At)
		return
	}
	seen := currents{}
	ops, more := tx.leaseDeletions(r, seen)
	tx.writeOps(index, &cmd.Request, ops, seen, res)
	if more {
		tx.fail("end lease", tx.s.writer.exec(`UPDATE lease SET expires_at = 0 WHERE id = ?`, r.ID))
	} else {
		tx.fail("delete lease", tx.s.writer.exec(`DELETE FROM lease WHERE id = ?`, r.ID))
	}
	res.Succeeded, res.LeaseID = true, r.ID
}

// leaseDeletions are the deletions that a revoke makes now, in key order; more says that keys are left.
func (tx *Tx) leaseDeletions(r *LeaseRevoke, seen currents) (ops []Op, more bool) {
	limit := int64(-1) // SQLite's word for none
	if r.MaxKeys > 0 {
		limit = int64(r.MaxKeys) + 1
	}
	err := tx.s.writer.each(`SELECT key FROM live WHERE lease = ? AND lease <> 0 ORDER BY key LIMIT ?`, []any{r.ID, limit}, func(rows *sql.Rows) error {
		op := Op{Type: OpDelete}
		err := rows.Scan(&op.Key)
		ops = append(ops, op)
		return err
	})
	if tx.fail("read keys of lease", err) {
		return nil, false
	}
	if r.MaxKeys > 0 && len(ops) > r.MaxKeys {
		ops, more = ops[:r.MaxKeys], true
	}
	for i, bytes := 0, 0; r.MaxBytes > 0 && i < len(ops); i++ {
		cur, ok := tx.current(seen, ops[i].Key)
		if !ok {
			return nil, false
		}
		if bytes += len(cur.Value) + len(cur.ManagedFields); i > 0 && bytes > r.MaxBytes {
			return ops[:i], true
		}
	}
	return ops, more
}

// Lease reads one lease.
func (s *Store) Lease(ctx context.Context, id int64) (l Lease, ok bool, err error) {
	l, ok, err = s.leaseRow(ctx, id)
	l.ExpiresAt = s.renewals.until(l)
	return l, ok, err
}

func (s *Store) leaseRow(ctx context.Context, id int64) (l Lease, ok bool, err error) {
	err = s.query(ctx, "read lease", func(c *conn) error {
		err := c.get(`SELECT id, ttl, expires_at FROM lease WHERE id = ?`, []any{id}, &l.ID, &l.TTL, &l.ExpiresAt)
		ok = err == nil
		if noRows(err) {
			return nil
		}
		return err
	})
	return l, ok, err
}

// Leases reads all leases in the order of their ids.
func (s *Store) Leases(ctx context.Context) ([]Lease, error) {
	return s.leases(ctx, `SELECT id, ttl, expires_at FROM lease ORDER BY id`)
}

// DueLeases reads the leases that are over at a moment, the longest overdue first.
func (s *Store) DueLeases(ctx context.Context, now int64, limit int) (due []Lease, err error) {
	over, err := s.leases(ctx, `SELECT id, ttl, expires_at FROM lease WHERE expires_at <= ? ORDER BY expires_at, id`, now)
	for _, l := range over {
		if len(due) < limit && s.renewals.due(l, now) {
			due = append(due, l)
		}
	}
	return due, err
}

// leases reads rows of lease.
func (s *Store) leases(ctx context.Context, query string, args ...any) (ls []Lease, err error) {
	err = s.query(ctx, "read leases", func(c *conn) error {
		return c.each(query, args, func(r *sql.Rows) error {
			var l Lease
			err := r.Scan(&l.ID, &l.TTL, &l.ExpiresAt)
			ls = append(ls, l)
			return err
		})
	})
	return ls, err
}

// LeaseKeys reads the keys that a lease would delete.
func (s *Store) LeaseKeys(ctx context.Context, id int64) (keys []string, err error) {
	err = s.query(ctx, "read keys of lease", func(c *conn) error {
		return c.each(`SELECT key FROM live WHERE lease = ? AND lease <> 0 ORDER BY key`, []any{id}, func(r *sql.Rows) error {
			var key string
			err := r.Scan(&key)
			keys = append(keys, key)
			return err
		})
	})
	return keys, err
}
