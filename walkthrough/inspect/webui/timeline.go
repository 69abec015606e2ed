package webui

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/jmoiron/sqlx"
)

// timeline gives a saved page the time and the Raft log of each revision. Both change with every write, whereas a
// table is saved only when one of its objects changes.
type timeline struct {
	// Requests are oldest first. Each is a revision, its Unix time, its log index and term, and an index of Lanes.
	Requests [][5]int64 `json:"requests"`
	Lanes    []string   `json:"lanes"`
	Shown    int        `json:"shown"` // the number of log entries that a revision shows
}

// timelineFrom returns the timeline of a revision and all later ones.
func (r *rewinder) timelineFrom(ctx context.Context, revision int64) (timeline, error) {
	first := r.requestAt(revision).ID - entriesShown + 1
	var rows []struct{ ID, Term int64 }
	err := sqlx.SelectContext(ctx, r.Reader(), &rows,
		`SELECT entry.id, `+entryTerm+` AS term FROM raft_state, request AS entry WHERE entry.id >= ?`, first)
	if err != nil {
		return timeline{}, fmt.Errorf("read the terms from entry %d: %w", first, err)
	}
	terms := make(map[int64]int64, len(rows))
	for _, row := range rows {
		terms[row.ID] = row.Term
	}
	t := timeline{Shown: entriesShown}
	for i := range r.requests {
		q := &r.requests[i]
		if q.ID < first {
			continue
		}
		if !slices.Contains(t.Lanes, q.Lane()) {
			t.Lanes = append(t.Lanes, q.Lane())
		}
		lane := int64(slices.Index(t.Lanes, q.Lane()))
		t.Requests = append(t.Requests, [5]int64{q.Revision, q.At / int64(time.Second), q.ID, terms[q.ID], lane})
	}
	return t, nil
}
