package raftlog

import (
	"context"
	"fmt"

	"github.com/jmoiron/sqlx"

	"kuberow/sqlstore"
)

// An Excerpt is the end of a member's log as people may see it: what each entry is about, and nothing of what it says.
type Excerpt struct {
	Member  uint64 `json:"member"`
	Leader  uint64 `json:"leader"` // whom it follows; 0 for nobody
	Term    uint64 `json:"term"`
	Commit  uint64 `json:"commit"`
	Applied uint64 `json:"applied"`
	Entries []Gist `json:"entries"` // in order, without a gap

	Overwritten []Gist `json:"overwritten"` // what stood where some of these are now

	// Schema is the member's schema version. In a rolling upgrade, a member of dc085d83 saves no volumes, logs or
	// settings while a peer omits it.
	Schema int `json:"schema,omitempty"`
}

// A Gist is a row of raft_log without its data.
type Gist struct {
	Index uint64 `json:"index"`
	Term  uint64 `json:"term"`
	Op    string `json:"op"`
	Key   string `json:"key"`
}

// An excerpt is bounded whatever clients write: etcd's may choose keys of a megabyte.
const (
	entriesTold = 200
	keyTold     = 200 // characters
)

// Excerpt reads the end of this member's log.
func (n *Node) Excerpt(ctx context.Context) (*Excerpt, error) {
	e := &Excerpt{Member: n.member, Leader: n.Status().Leader, Entries: []Gist{}, Overwritten: []Gist{}}
	e.Schema = sqlstore.SchemaVersion
	return e.read(ctx, n.store.Reader())
}

// ReadExcerpt reads the end of the log in a member's database. The leader is the last one that the member recorded.
func ReadExcerpt(ctx context.Context, db *sqlx.DB) (*Excerpt, error) {
	const query = `SELECT member_id, coalesce((SELECT member FROM raft_progress WHERE role = 'leader'), 0)
		FROM raft_state`
	e := &Excerpt{}
	if err := db.QueryRowContext(ctx, query).Scan(&e.Member, &e.Leader); err != nil {
		return nil, fmt.Errorf("read the member's leader: %w", err)
	}
	return e.read(ctx, db)
}

func (e *Excerpt) read(ctx context.Context, db *sqlx.DB) (*Excerpt, error) {
	// The state comes first: so no entry counts as committed that was overwritten between the two.
	if err := db.QueryRowContext(ctx, `SELECT term, commit_index, applied_index FROM raft_state`).Scan(&e.Term, &e.Commit, &e.Applied); err != nil {
		return nil, fmt.Errorf("read raft state: %w", err)
	}
	entries, err := gists(ctx, db, `SELECT * FROM (SELECT idx, term, op, substr(key, 1, ?) FROM raft_log ORDER BY idx DESC LIMIT ?) ORDER BY idx`, keyTold, entriesTold)
	if err != nil || len(entries) == 0 {
		return e, err
	}
	e.Entries = entries
	e.Overwritten, err = gists(ctx, db, `SELECT idx, term, op, substr(key, 1, ?) FROM raft_overwritten WHERE idx >= ? ORDER BY id DESC LIMIT ?`, keyTold, int64(entries[0].Index), entriesTold)
	return e, err
}

func gists(ctx context.Context, db *sqlx.DB, query string, args ...any) ([]Gist, error) {
	all := []Gist{}
	rows, err := db.QueryContext(ctx, query, args...)
	if err != nil {
		return nil, fmt.Errorf("read the end of the raft log: %w", err)
	}
	defer rows.Close()
	for rows.Next() {
		var g Gist
		if err := rows.Scan(&g.Index, &g.Term, &g.Op, &g.Key); err != nil {
			return nil, fmt.Errorf("read the end of the raft log: %w", err)
		}
		all = append(all, g)
	}
	return all, rows.Err()
}
