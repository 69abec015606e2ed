package sqlstore

import (
	"context"
	"database/sql"
)

// Member is a member of the cluster: a row of raft_member, and the command that changes one. Raft hears of a change from the entry that it
// travels with.
type Member struct {
	ID      uint64 `msgpack:"i"`
	Name    string `msgpack:"n"`
	PeerURL string `msgpack:"u"`
	Learner bool   `msgpack:"l"`
	Removed bool   `msgpack:"r"` // the command to delete the row
}

// applyMember writes the row.
func (tx *Tx) applyMember(m *Member, res *Result) {
	res.Succeeded = true
	if m.Removed {
		tx.fail("delete member", tx.s.writer.exec(`DELETE FROM raft_member WHERE id = ?`, int64(m.ID)))
		return
	}
	if m.Learner {
		var known int
		if err := tx.s.writer.get(`SELECT count(*) FROM raft_member WHERE id = ? AND name <> ?`, []any{int64(m.ID), m.Name}, &known); tx.fail("read members", err) {
			return
		}
		if known > 0 { // two were added at the same moment
			res.Err = newError(CodeExists, "add member %s: another member was added at the same time; try again", m.Name)
			return
		}
	}
	tx.fail("write member", tx.s.writer.exec(`INSERT INTO raft_member (id, name, peer_url, learner) VALUES (?, ?, ?, ?)
		ON CONFLICT DO UPDATE SET name = excluded.name, peer_url = excluded.peer_url, learner = excluded.learner`, int64(m.ID), m.Name, m.PeerURL, m.Learner))
}

// Members reads who belongs to the cluster, as far as this member has heard.
func (s *Store) Members(ctx context.Context) (all []Member, err error) {
	err = s.query(ctx, "read members", func(c *conn) error {
		return c.each(`SELECT id, name, peer_url, learner FROM raft_member ORDER BY id`, nil, func(r *sql.Rows) error {
			var m Member
			err := r.Scan(&m.ID, &m.Name, &m.PeerURL, &m.Learner)
			all = append(all, m)
			return err
		})
	})
	return all, err
}
