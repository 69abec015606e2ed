package webui

// The chains of causes in the Cause tab.

import (
	"context"
	"fmt"
	"slices"

	"kuberow/walkthrough/inspect/ripple"
)

// link is a write in a chain of causes.
type link struct {
	cause
	What          string `json:"what,omitempty"`          // what an update changed
	Requested     string `json:"requested,omitempty"`     // see ripple.RequestedBy
	InferredCause bool   `json:"inferredCause,omitempty"` // the server inferred the next link
	Reason        string `json:"reason,omitempty"`        // see ripple.Row
}

// stage is the request of a deletion, or one of its holds.
type stage struct {
	Heading string `json:"heading"`
	Chain   []link `json:"chain"`
}

// isTruncated reports whether a chain ends only because the row of its next cause is compacted.
func isTruncated(chain []ripple.Row) bool { return chain[len(chain)-1].Cause != 0 }

// addWhy adds what kuberow why says about the object of a row's chain. If the chain reaches that write, it continues
// as why does, even through compacted rows. Otherwise the object's creation is a second chain. Both are redacted.
func (p *Page) addWhy(ctx context.Context, chain []ripple.Row) (own, creation []ripple.Row, err error) {
	r := &chain[0]
	position := func(revision int64) int {
		return slices.IndexFunc(chain, func(c ripple.Row) bool { return c.Key == r.Key && c.Revision == revision })
	}
	explained := r.Revision // why explains a deletion instead of the creation
	var id int64
	if r.Version != 0 {
		err = p.db.QueryRowxContext(ctx, `SELECT kv.create_revision, coalesce(first.id, 0) FROM kv
			LEFT JOIN kv AS first ON first.key = kv.key AND first.mod_revision = kv.create_revision
			WHERE kv.id = ?`, r.ID).Scan(&explained, &id)
		if err != nil {
			return nil, nil, fmt.Errorf("find the creation of row %d: %w", r.ID, err)
		}
	}
	at := position(explained)
	if at >= 0 && !isTruncated(chain) {
		return chain, nil, nil
	}
	why, err := redacted(ripple.Why(ctx, p.db, r.Key))
	switch {
	case err != nil:
		return nil, nil, err
	case len(why) > 0 && why[0].Revision == explained && at >= 0:
		return append(chain[:at+1], why[1:]...), nil, nil
	case len(why) > 0 && why[0].Revision == explained:
		return chain, why, nil
	case at >= 0 || id == 0:
		return chain, nil, nil
	}
	creation, err = redacted(p.tracer.Because(ctx, id)) // the object has been deleted since
	return chain, creation, err
}

// links describes a redacted chain.
func (p *Page) links(ctx context.Context, chain []ripple.Row) (links []link, err error) {
	links = make([]link, len(chain))
	for i := range chain {
		r := &chain[i]
		l := &links[i]
		l.cause = cause{r.ID, r.Revision, r.Object, did(r), r.By(), r.Lane()}
		l.InferredCause = r.Inferred
		l.Reason = r.Reason
		if l.What, err = p.change(ctx, r); err != nil {
			return nil, err
		}
		if i == 0 {
			continue
		}
		if l.Requested, err = ripple.RequestedBy(ctx, p.db, chain, i); err != nil {
			return nil, err
		}
	}
	return links, nil
}

// change is cached, because the rows of a saved page share most of their causes.
func (p *Page) change(ctx context.Context, r *ripple.Row) (string, error) {
	if what, ok := p.changes.Get(r.ID); ok {
		return what, nil
	}
	what, _, err := ripple.Change(ctx, p.db, r)
	if err == nil && r.ID != 0 { // compacted rows have no ID
		p.changes.Put(r.ID, what, cacheEntryBytes+len(what))
	}
	return what, err
}

// deletionStages explains the deletion of a row's object up to that row, so the response never changes.
func (p *Page) deletionStages(ctx context.Context, id int64) ([]stage, error) {
	deletion, err := p.tracer.DeletionAt(ctx, id)
	if err != nil || deletion == nil || len(deletion.Holds) == 0 {
		return nil, err
	}
	var stages []stage
	for _, section := range deletion.Sections() {
		chain, _ := redacted(section.Chain, nil)
		hideInCommands(ctx, chain)
		links, err := p.links(ctx, chain)
		if err != nil {
			return nil, err
		}
		stages = append(stages, stage{section.Heading, links})
	}
	return stages, nil
}
