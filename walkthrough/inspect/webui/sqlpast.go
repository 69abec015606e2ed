package webui

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"regexp"

	"github.com/jmoiron/sqlx"

	"kuberow/internal/base/dbfile"
	"kuberow/server/datadir"
	"kuberow/tables"
)

// queryAt calls query with a read-only, temporary copy of the database as it was at a revision.
func (p *Page) queryAt(ctx context.Context, revision int64, query func(*sqlx.DB) error) error {
	p.turns["/sql"].Lock() // one copy at a time
	defer p.turns["/sql"].Unlock()
	dir, err := os.MkdirTemp("", "kuberow-sql-")
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(dir) }()
	path := filepath.Join(dir, "cluster.db")
	if err := p.copyAt(ctx, revision, path); err != nil {
		return err
	}
	db, err := sqlx.Open("sqlite", dbfile.URI(path, "mode=ro&immutable=1"))
	if err != nil {
		return err
	}
	defer db.Close()
	err = query(db)
	if name := p.tableWithoutHistory(ctx, err); name != "" {
		return fmt.Errorf("%s has no history, so it can only be queried at the latest revision", name)
	}
	return err
}

var missingTable = regexp.MustCompile(`no such table: (?:main\.)?(\w+)`)

// tableWithoutHistory returns the table that a query of the past has missed, if the present has it.
func (p *Page) tableWithoutHistory(ctx context.Context, failure error) (name string) {
	if m := missingTable.FindStringSubmatch(fmt.Sprint(failure)); m != nil {
		const query = `SELECT name FROM sqlite_schema WHERE type = 'table' AND name = ? COLLATE NOCASE`
		_ = p.store.Reader().GetContext(ctx, &name, query, m[1]) // without a name, the query's own error is shown
	}
	return name
}

// copyAt writes the copy, with the views of the custom resources that existed then.
func (p *Page) copyAt(ctx context.Context, revision int64, path string) error {
	crds, err := p.living(ctx, crdPrefix, revision)
	if err != nil {
		return err
	}
	var custom []tables.Definition
	for _, kv := range crds {
		if d, err := p.definition(ctx, kv.ID); err == nil { // the server has no view for an invalid CRD either
			custom = append(custom, d)
		}
	}
	return datadir.CopyAt(ctx, p.store.Path(), path, datadir.Moment{Revision: revision}, custom)
}
