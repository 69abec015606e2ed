package sqlstore

import (
	"context"
	"database/sql"
	"errors"
)

// Changes are how everybody who follows the store moves on, a Watch too: who follows is a revision, asks for the
// changes after it, deals with them and remembers the revision of the last one. New changes come from the ring, older ones
// from kv, so who is slow costs nothing and misses nothing until compaction overtakes it.
//
// What one answer may hold is counted in bytes, as an object may have a megabyte; but a
// revision is never cut, as whoever goes on after it would miss the rest.

const (
	changesCount = 1000    // changes in one answer
	changesBytes = 1 << 20 // and what they hold
	changesScan  = 10_000  // revisions that one read of kv looks through for those of a range
)

// errEnough ends a scan early.
var errEnough = errors.New("enough rows")

// Changes returns changes with a revision above after, in order, all of a
// revision or none of it; limit (1,000 when 0) and a megabyte may be exceeded to that end. Below
// compact_revision the answer is CodeCompacted: who asks must list again.
func (s *Store) Changes(ctx context.Context, after int64, limit int) ([]*Change, error) {
	if limit <= 0 {
		limit = changesCount
	}
	b, err := s.changesOf(ctx, "", noEnd, after, limit)
	return b.changes, err
}

// A batch is one answer about a range of keys.
type batch struct {
	changes []*Change
	through int64 // all changes of the range up to this revision were given
	more    bool  // there may be more after it

	limit, bytes int
}

// add takes a change, or refuses it as the first of a revision that has no room.
func (b *batch) add(c *Change) bool {
	if n := len(b.changes); n > 0 && (n >= b.limit || b.bytes >= changesBytes) && b.changes[n-1].ModRevision != c.ModRevision {
		b.through, b.more = b.changes[n-1].ModRevision, true
		return false
	}
	b.changes = append(b.changes, c)
	b.bytes += c.cost()
	return true
}

// changesOf is Changes for a range of keys, given as in Query.
//
// A commit is readable a moment before Revision includes it. Its changes are held back until then, because admission
// and authorization would judge a reaction to them by the state before them.
func (s *Store) changesOf(ctx context.Context, from, to string, after int64, limit int) (batch, error) {
	b, err := s.committedChanges(ctx, from, to, after, limit)
	if n := len(b.changes); err == nil && n > 0 && b.changes[n-1].ModRevision > s.Revision() {
		err = s.Wait(ctx, b.changes[n-1].ModRevision-1)
	}
	if err != nil {
		return batch{}, err
	}
	return b, nil
}

func (s *Store) committedChanges(ctx context.Context, from, to string, after int64, limit int) (b batch, err error) {
	for {
		if after < s.CompactRevision() {
			return batch{}, compactedError(after, s.CompactRevision())
		}
		if b, ok := s.ring.after(from, to, after, limit); ok {
			return b, nil
		}
		err = s.read(ctx, "read changes", func(c *conn) error {
			b, err = s.pastChanges(ctx, c, from, to, after, limit)
			return err
		})
		if len(b.changes) > 0 || err != nil {
			return b, err
		}
		after = b.through
	}
}

// pastChanges reads from kv, each row with the one it replaced, and no more than changesScan revisions, so that
// what concerns few keys does not hold the WAL for long.
func (s *Store) pastChanges(ctx context.Context, c *conn, from, to string, after int64, limit int) (b batch, err error) {
	var current, compact int64
	if err := c.get(`SELECT current_revision, compact_revision FROM store`, nil, &current, &compact); err != nil {
		return b, err
	}
	if after < compact { // it was not yet when changesOf looked
		return b, compactedError(after, compact)
	}
	b = batch{through: min(current, after+changesScan), limit: limit}
	b.more = b.through < current
	where, args := keyRange("kv.key", &Query{From: from, To: to})
	err = c.each(`
		SELECT kv.id, kv.mod_revision, kv.sub, kv.key, kv.create_revision, kv.version, kv.lease,
		       kv.value, kv.managed_fields, kv.prev_id, kv.request_id,
		       p.id, p.mod_revision, p.sub, p.create_revision, p.version, p.lease,
		       p.value, p.managed_fields, p.prev_id, p.request_id, coalesce(q.origin, 0), coalesce(q.user, '')
		FROM kv INDEXED BY kv_revision LEFT JOIN kv AS p ON p.id = kv.prev_id LEFT JOIN request AS q ON q.id = kv.request_id
		WHERE kv.mod_revision > ? AND kv.mod_revision <= ? AND `+where+` ORDER BY kv.mod_revision, kv.sub`, append([]any{after, b.through}, args...), func(rows *sql.Rows) error {
		ch, p := &Change{}, &KV{}
		var nums [8]sql.NullInt64
		err := scanMore(rows, &ch.KV, &nums[0], &nums[1], &nums[2], &nums[3], &nums[4], &nums[5], (*content)(&p.Value), (*content)(&p.ManagedFields), &nums[6], &nums[7],
			&ch.Origin, &ch.User)
		if err != nil {
			return err
		}
		if nums[0].Valid {
			p.ID, p.ModRevision, p.Sub, p.Key = nums[0].Int64, nums[1].Int64, nums[2].Int64, ch.Key
			p.CreateRevision, p.Version, p.Lease = nums[3].Int64, nums[4].Int64, nums[5].Int64
			p.PrevID, p.RequestID = nums[6].Int64, nums[7].Int64
			ch.Prev = p
		}
		if !b.add(ch) {
			return errEnough
		}
		ch.Object = s.objectOf(ch)
		return ctx.Err()
	})
	return b, ignoreEnough(err)
}

// objectOf finds out what a change of the past was about.
func (s *Store) objectOf(ch *Change) ObjectRef {
	o := s.resource.of(ch.Key)
	if o.Resource == "" {
		return o
	}
	value := ch.Value
	if ch.Version == 0 && ch.Prev != nil {
		value = ch.Prev.Value
	}
	o.UID = uidOf(value)
	return o
}

// compactedError says what a watcher or reader of the past must do.
func compactedError(revision, compact int64) *Error {
	return newError(CodeCompacted, "revision %d is compacted, history begins at %d; list again", revision, compact)
}
