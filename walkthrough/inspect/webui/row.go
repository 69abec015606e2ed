package webui

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"net/http"

	"github.com/jmoiron/sqlx"

	"kuberow/walkthrough/inspect/ripple"
)

// One row: who wrote it, why, and what changed.

type detail struct {
	ID       int64   `json:"id"`
	Revision int64   `json:"revision"`
	Kind     string  `json:"kind"`
	Object   string  `json:"object"` // pods/default/web-1
	Did      string  `json:"did"`
	By       string  `json:"by"`
	Lane     string  `json:"lane"`
	Message  string  `json:"message,omitempty"` // of an event
	Causes   []link  `json:"causes"`            // the nearest first
	Fields   []field `json:"fields"`
	Logs     bool    `json:"logs,omitempty"`     // whether /podlogs serves this row
	Inferred []int   `json:"inferred,omitempty"` // indexes of the causes that the server inferred

	What     string  `json:"what,omitempty"`     // what an update changed
	Reason   string  `json:"reason,omitempty"`   // see ripple.Row
	Creation []link  `json:"creation,omitempty"` // if Causes do not lead to it
	Deletion []stage `json:"deletion,omitempty"` // of an object that is terminating, or was

	Truncated  bool `json:"truncated,omitempty"`  // the cause of the last link is compacted
	Uncompared bool `json:"uncompared,omitempty"` // the other row is compacted, so Fields has all fields
}

type cause struct {
	ID       int64  `json:"id"` // 0 when the row itself is compacted
	Revision int64  `json:"revision"`
	Object   string `json:"object"`
	Did      string `json:"did"`
	By       string `json:"by"`
	Lane     string `json:"lane"`
}

// field is a path, what it was and what it became, followed by any [ripple.Field.Lines].
type field []string

func (p *Page) row(ctx context.Context, req *http.Request) (any, error) {
	id, err := number(req, "id")
	if err != nil {
		return nil, err
	}
	beside := int64(-1)
	if req.URL.Query().Get("beside") != "" {
		if beside, err = number(req, "beside"); err != nil {
			return nil, err
		}
	}
	d, err := p.detail(ctx, id, beside)
	if err == nil {
		d.Logs = d.Kind == "Pod" && p.kubeconfig != ""
	}
	return d, err
}

// detail tells of a row, and how it differs from another one; -1 is the one that it replaced.
func (p *Page) detail(ctx context.Context, id, beside int64) (*detail, error) {
	chain, err := redacted(p.tracer.Because(ctx, id))
	if errors.Is(err, sql.ErrNoRows) || err == nil && len(chain) == 0 {
		return nil, &problem{http.StatusNotFound, fmt.Sprintf("row %d does not exist or has been compacted", id)}
	}
	if err != nil {
		return nil, err
	}
	chain, creation, err := p.addWhy(ctx, chain)
	if err != nil {
		return nil, err
	}
	hideInCommands(ctx, chain)
	hideInCommands(ctx, creation)
	r := &chain[0]
	if beside < 0 {
		beside = r.PrevID
	}
	fields, err := p.compare(ctx, beside, id)
	if err != nil {
		return nil, err
	}
	d := &detail{ID: id, Revision: r.Revision, Kind: r.Kind, Object: r.Object, Did: did(r), By: r.By(), Lane: r.Lane(), Fields: fields}
	if beside > 0 || r.Version != 1 {
		err := sqlx.GetContext(ctx, p.db, &d.Uncompared, `SELECT count(*) = 0 FROM kv WHERE id = ?`, beside)
		if err != nil {
			return nil, err
		}
	}
	links, err := p.links(ctx, chain)
	if err != nil {
		return nil, err
	}
	d.What, d.Causes = links[0].What, links[1:]
	d.Reason = r.Reason
	d.Truncated = isTruncated(chain)
	if d.Creation, err = p.links(ctx, creation); err != nil {
		return nil, err
	}
	if d.Deletion, err = p.deletionStages(ctx, id); err != nil {
		return nil, err
	}
	for i := range d.Causes {
		if chain[i].Inferred {
			d.Inferred = append(d.Inferred, i)
		}
	}
	for _, f := range fields {
		if r.Event() && f[0] == "message" {
			d.Message = f[2]
		}
	}
	return d, nil
}

func did(r *ripple.Row) string {
	switch r.Version {
	case 0:
		return "deleted"
	case 1:
		return r.Creation()
	}
	return "changed"
}
