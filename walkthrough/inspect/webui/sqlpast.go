package webui

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"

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
	if err != nil && strings.Contains(err.Error(), "no such table") {
		return fmt.Errorf("%w at revision %d; tables without history can only be queried at the latest", err, revision)
	}
	return err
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
	return datadir.CopyAt(ctx, p.store.Path(), path, revision, custom)
}
