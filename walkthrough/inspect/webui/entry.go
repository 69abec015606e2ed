package webui

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"net/http"

	"kuberow/walkthrough/inspect/ripple"
)

// One entry of the log: what it is about, and when this member has applied it, the request and the rows that it became.

type happened struct {
	Index   int64   `json:"index"`
	Term    int64   `json:"term"`
	Op      string  `json:"op"`
	Key     string  `json:"key"`
	State   string  `json:"state"` // applied, waiting, overwritten
	Request *asked  `json:"request,omitempty"`
	Rows    []cause `json:"rows"`
}

// asked is who wanted it.
type asked struct {
	Revision int64  `json:"revision"`
	By       string `json:"by"`
	Lane     string `json:"lane"`
	Command  string `json:"command"`
	Verb     string `json:"verb"`
	Path     string `json:"path"`
}

func (p *Page) entry(ctx context.Context, req *http.Request) (any, error) {
	index, err := number(req, "index")
	if err != nil {
		return nil, err
	}
	term, err := number(req, "term")
	if err != nil {
		return nil, err
	}
	db, e := p.store.Reader(), &happened{Index: index, Term: term, State: "waiting", Rows: []cause{}}
	var applied, cut, stands int64
	if err := db.QueryRowContext(ctx, `SELECT applied_index, snapshot_index FROM raft_state`).Scan(&applied, &cut); err != nil {
		return nil, fmt.Errorf("read the applied index: %w", err)
	}
	err = db.QueryRowContext(ctx, `SELECT term, op, key FROM raft_log WHERE idx = ?`, index).Scan(&stands, &e.Op, &e.Key)
	if err != nil && !errors.Is(err, sql.ErrNoRows) {
		return nil, fmt.Errorf("read entry %d: %w", index, err)
	}
	if index <= cut { // nobody knows its term any more, and there was only one that was applied
		return e, p.became(ctx, e)
	}
	if stands != term { // another member has it, or had
		g, found := p.logs.gist(uint64(index), uint64(term))
		if !found {
			return nil, &problem{http.StatusNotFound, fmt.Sprintf("entry %d of term %d is not in any member's log", index, term)}
		}
		e.Op, e.Key = g.Op, g.Key
	}
	if index > applied {
		return e, nil
	}
	if stands != term {
		e.State = "overwritten"
		return e, nil
	}
	return e, p.became(ctx, e)
}

// became reads what an applied entry did.
func (p *Page) became(ctx context.Context, e *happened) error {
	e.State = "applied"
	rows, err := redacted(ripple.Of(ctx, p.store.Reader(), e.Index))
	if err != nil {
		return err
	}
	for i := range rows {
		r := &rows[i]
		if i == 0 {
			e.Request = &asked{r.Revision, r.By(), r.Lane(), r.Command, r.Verb, r.Path}
			e.Op, e.Key = cmp.Or(e.Op, r.Verb), cmp.Or(e.Key, r.Key)
		}
		e.Rows = append(e.Rows, cause{r.ID, r.Revision, r.Object, did(r), r.By(), r.Lane()})
	}
	return nil
}
