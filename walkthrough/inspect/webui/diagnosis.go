package webui

import (
	"context"
	"errors"
	"net/http"

	"github.com/jmoiron/sqlx"

	"kuberow/walkthrough/inspect/diagnose"
)

// diagnosis is what kuberow diagnose prints for one object.
type diagnosis struct {
	Revision int64             `json:"revision"`
	Findings []finding         `json:"findings"`
	Notes    []diagnose.Detail `json:"notes,omitempty"`
}

type finding struct {
	Title    string          `json:"title"`
	Lines    []diagnose.Line `json:"lines"`
	Row      int64           `json:"row,omitempty"` // the write that introduced the problem
	Revision int64           `json:"revision,omitempty"`
}

// diagnosis explains the object of a kv row: as it is now, or for the page's owner at the revision in the query.
func (p *Page) diagnosis(ctx context.Context, req *http.Request) (any, error) {
	id, err := number(req, "id")
	if err != nil {
		return nil, err
	}
	key, _, _, err := p.stored(ctx, id)
	if err != nil {
		return nil, err
	}
	if req.URL.Query().Get("at") == "" {
		return diagnosisOf(ctx, p.store.Reader(), diagnose.Options{Key: key, Logs: p.sql != nil})
	}
	at, err := p.revisionToDiagnose(req)
	if err != nil {
		return nil, err
	}
	var d *diagnosis
	err = p.queryAt(ctx, at, func(db *sqlx.DB) (err error) {
		d, err = diagnosisOf(ctx, db, diagnose.Options{Key: key})
		return err
	})
	return d, err
}

// revisionToDiagnose lets only the owner select a revision, because each one takes a copy of the database.
func (p *Page) revisionToDiagnose(req *http.Request) (int64, error) {
	if p.sql == nil {
		return 0, &problem{http.StatusForbidden, "only the cluster's owner can diagnose an earlier revision"}
	}
	return number(req, "at")
}

func diagnosisOf(ctx context.Context, db *sqlx.DB, o diagnose.Options) (*diagnosis, error) {
	d := &diagnosis{Findings: []finding{}}
	report, err := diagnose.Run(ctx, db, o)
	if errors.Is(err, diagnose.ErrNotFound) { // it has been deleted, or was not created yet
		return d, nil
	}
	if err != nil {
		return nil, err
	}
	d.Revision = report.Revision
	if !report.IsAllClear() {
		d.Notes = report.Notes()
	}
	for _, f := range report.Findings {
		shown := finding{Title: f.Title(), Lines: f.Lines()}
		if f.Since != nil {
			shown.Row = f.Since.ID
			shown.Revision = f.Since.Revision
		}
		d.Findings = append(d.Findings, shown)
	}
	return d, nil
}
