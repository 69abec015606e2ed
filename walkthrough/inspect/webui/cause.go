package webui

// The chains of causes in the Cause tab.

import (
	"context"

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
	if err == nil {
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
