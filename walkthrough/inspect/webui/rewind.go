package webui

import (
	"context"
	"fmt"
	"slices"
	"sort"
	"strings"

	"github.com/jmoiron/sqlx"

	"kuberow/sqlstore"
	"kuberow/walkthrough/inspect/ripple"
)

// rewinder is a source for a reader that goes back in time. It lists each prefix once and then undoes writes, so the
// revisions that it is asked for must never increase.
type rewinder struct {
	source
	writes  []write                  // those not undone yet, newest first
	current map[string][]sqlstore.KV // by prefix, ordered by key

	requests []ripple.Row // oldest first; each ID is a log index
}

// write is what it takes to undo a kv row.
type write struct {
	Key      string `db:"key"`
	Revision int64  `db:"mod_revision"`
	PrevID   int64  `db:"prev_id"` // 0 if the key did not exist
}

// newRewinder reads what it needs for the revisions from first to last.
func newRewinder(ctx context.Context, from source, first, last int64) (*rewinder, error) {
	r := &rewinder{source: from, current: map[string][]sqlstore.KV{}}
	db := from.Reader()
	// A row's prev_id can name a heartbeat that was deleted.
	err := sqlx.SelectContext(ctx, db, &r.writes, `SELECT key, mod_revision, iif(prev_id = 0, 0, coalesce((
			SELECT id FROM kv AS prev WHERE prev.key = kv.key AND prev.mod_revision < kv.mod_revision
			ORDER BY prev.mod_revision DESC LIMIT 1), 0)) AS prev_id
		FROM kv WHERE mod_revision > ? AND mod_revision <= ? ORDER BY mod_revision DESC, sub DESC`, first, last)
	if err != nil {
		return nil, fmt.Errorf("read the writes after revision %d: %w", first, err)
	}
	err = sqlx.SelectContext(ctx, db, &r.requests, `SELECT id, revision, at, user, agent, step FROM request
		WHERE id > (SELECT id FROM request WHERE revision <= ?1 ORDER BY revision DESC LIMIT 1) - ?3
			AND id <= (SELECT id FROM request WHERE revision <= ?2 ORDER BY revision DESC LIMIT 1)
		ORDER BY id`, first, last, entriesShown)
	if err != nil {
		return nil, fmt.Errorf("read the requests after revision %d: %w", first, err)
	}
	if len(r.requests) == 0 {
		return nil, fmt.Errorf("revision %d has been compacted", first)
	}
	return r, nil
}

// keysAt returns rows that are valid until it is asked for an earlier revision.
func (r *rewinder) keysAt(ctx context.Context, prefix string, revision int64) ([]sqlstore.KV, error) {
	for len(r.writes) > 0 && r.writes[0].Revision > revision {
		r.undo(r.writes[0])
		r.writes = r.writes[1:]
	}
	if rows, listed := r.current[prefix]; listed {
		return rows, nil
	}
	rows, err := r.source.keysAt(ctx, prefix, revision)
	if err == nil {
		r.current[prefix] = rows
	}
	return rows, err
}

func (r *rewinder) undo(w write) {
	for prefix, rows := range r.current {
		if !strings.HasPrefix(w.Key, prefix) {
			continue
		}
		i, exists := sort.Find(len(rows), func(i int) int { return strings.Compare(w.Key, rows[i].Key) })
		if exists {
			rows = slices.Delete(rows, i, i+1)
		}
		if w.PrevID != 0 {
			rows = slices.Insert(rows, i, sqlstore.KV{ID: w.PrevID, Key: w.Key})
		}
		r.current[prefix] = rows
	}
}

// requestAt returns the newest request at a revision.
func (r *rewinder) requestAt(revision int64) *ripple.Row {
	later := sort.Search(len(r.requests), func(i int) bool { return r.requests[i].Revision > revision })
	return &r.requests[later-1]
}
