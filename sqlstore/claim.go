package sqlstore

// A proposal is applied exactly once, because the SQLite transaction that writes its object also marks it as done.
//
// A single member appends and applies an entry in one transaction, so it is enough that the command names the proposal
// in memory. With several members, an entry can outlive the wait for it, or the process, or arrive inside a snapshot.
// The command then also replaces this member's marker, a key that names its last proposal, on the condition that the
// marker is unchanged. Of several attempts, only one can succeed. Older members apply that like any other transaction.

import (
	"context"
	"encoding/json"
	"strings"
)

// markerPrefix is followed by a member's ID.
const markerPrefix = "/kuberow/proposals/"

// marker is the value of such a key. Run tells the proposal from one with the same ID in a fork's original.
type marker struct {
	ID  int64  `json:"id"`
	Run string `json:"run"`
	Key string `json:"key"`
}

// ownMarker returns this member's marker, or only its key if there is none.
func (c *conn) ownMarker() (KV, error) {
	var member int64
	if err := c.get(`SELECT member_id FROM raft_state`, nil, &member); err != nil {
		return KV{}, err
	}
	key := markerPrefix + itoa(member)
	now, err := c.current(key)
	if err != nil {
		return KV{}, err
	}
	now.Key = key
	return now.KV, nil
}

// isAlone reports whether this is a single member with no entry left over from a time when there were more.
func (c *conn) isAlone() (alone bool, err error) {
	err = c.get(`SELECT (SELECT count(*) FROM raft_member) = 1
		AND NOT EXISTS (SELECT 1 FROM raft_log WHERE idx > applied_index) FROM raft_state`, nil, &alone)
	return alone, err
}

// replaceMarker adds the write of this member's marker to a transaction.
func (c *conn) replaceMarker(t *Txn, with marker) error {
	now, err := c.ownMarker()
	if err != nil {
		return err
	}
	value, err := json.Marshal(with)
	t.Compare = append(t.Compare, Compare{Key: now.Key, Target: CompareMod, Result: Equal, Int: now.ModRevision})
	t.Then = append(t.Then, Op{Type: OpPut, Key: now.Key, Value: value})
	return err
}

// ClaimProposal makes a command the write of a proposal, whose object is its first key. It fails with CodeNotFound if
// the proposal is no longer pending.
func (s *Store) ClaimProposal(ctx context.Context, id int64, cmd *Command) error {
	return s.read(ctx, "claim a proposal", func(c *conn) error {
		m := marker{ID: id, Key: cmd.Txn.Then[0].Key}
		err := c.get(`SELECT coalesce(run, '') FROM proposal WHERE id = ? AND status = 'pending'`, []any{id}, &m.Run)
		if noRows(err) {
			return newError(CodeNotFound, "proposal %d is no longer pending", id)
		} else if err != nil {
			return err
		}
		alone, err := c.isAlone()
		if err != nil || alone {
			cmd.Proposal = id
			return err
		}
		return c.replaceMarker(cmd.Txn, m)
	})
}

// Fence returns a transaction after which no earlier attempt at a proposal can succeed, or nil if none is needed.
// Either it replaces the marker, or it fails because an attempt came first.
func (s *Store) Fence(ctx context.Context) (fence *Txn, err error) {
	err = s.read(ctx, "read the marker of proposals", func(c *conn) error {
		if alone, err := c.isAlone(); err != nil || alone {
			return err
		}
		fence = &Txn{}
		return c.replaceMarker(fence, marker{})
	})
	return fence, err
}

// finishClaimed marks the proposal that a command has carried out by writing ops, if any.
func (tx *Tx) finishClaimed(cmd *Command, ops []Op) {
	switch {
	case len(ops) == 0:
	case cmd.Proposal != 0:
		tx.finish(Outcome{ID: cmd.Proposal, Key: ops[0].Key, revision: tx.st.revision})
	case strings.HasPrefix(ops[len(ops)-1].Key, markerPrefix):
		tx.finishMarked()
	}
}

// finishMarked marks the proposal that this member's marker names.
func (tx *Tx) finishMarked() {
	now, err := tx.s.writer.ownMarker()
	var m marker
	if tx.fail("read the marker of proposals", err) || json.Unmarshal(now.Value, &m) != nil {
		return
	}
	var ours bool
	err = tx.s.writer.get(`SELECT EXISTS (SELECT 1 FROM proposal WHERE id = ? AND coalesce(run, '') = ?)`,
		[]any{m.ID, m.Run}, &ours)
	if !tx.fail("read a proposal", err) && ours {
		tx.finish(Outcome{ID: m.ID, Key: m.Key, revision: now.ModRevision})
	}
}

// unrecorded finds the write of the oldest pending proposal, if a build of schema 5 made it and then stopped before it
// recorded the outcome. That build named a statement's session proposal-ID-after-REVISION, after its first proposal.
// The write is this member's last in such a session, if the finished proposals do not account for it. An entry's
// data has the ID of the member that made it from the seventh byte.
const unrecorded = `
	SELECT p.id, q.key, q.revision
	FROM (SELECT * FROM proposal WHERE status = 'pending' ORDER BY id LIMIT 1) AS p,
		(SELECT request.*, CAST(substr(session, 10) AS INTEGER) AS first FROM request JOIN raft_log ON idx = id
			WHERE agent = 'proposal' AND session GLOB 'proposal-*'
				AND hex(substr(data, 7, 8)) = (SELECT printf('%016X', member_id) FROM raft_state)
			ORDER BY id DESC LIMIT 1) AS q
	WHERE q.first <= p.id AND q.command = p.command AND q.at / 1000000000 >= CAST(p.run AS INTEGER)
		AND (q.key = p.key OR q.verb = 'create' AND p.verb = 'create')
		AND (SELECT count(*) FROM request WHERE session = q.session AND key = q.key)
			> (SELECT count(*) FROM proposal WHERE id >= q.first AND key = q.key AND status = 'done')`

// FinishUnrecorded completes the migration to schema 6. It must follow the fence, because the write may still have
// been on its way when the file was upgraded.
func (s *Store) FinishUnrecorded(ctx context.Context) error {
	var o Outcome
	err := s.query(ctx, "look for the write of a proposal", func(c *conn) error {
		if err := c.get(unrecorded, nil, &o.ID, &o.Key, &o.revision); !noRows(err) {
			return err
		}
		return nil
	})
	if err != nil || o.ID == 0 {
		return err
	}
	return s.FinishProposals(ctx, o)
}
