package page

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/jmoiron/sqlx"

	"kuberow/internal/base/dbfile"
	"kuberow/internal/datadir"
	"kuberow/sqlstore"
	"kuberow/tables"
)

// withoutHistory are the tables that are updated in place. A query for the past must not show their current rows.
// The table setting stays, because views read from it whether the cluster was imported.
var withoutHistory = []string{
	"volume_file", "container_log", "proposal", "controller", "client_compaction",
	"raft_state", "raft_member", "raft_progress", "raft_overwritten", "raft_lab", "api_request", "fault_rule",
}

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
		return fmt.Errorf("%w at revision %d; tables without history can only be queried under Live", err, revision)
	}
	return err
}

// copyAt writes a fork, and adds the history before the revision, which a fork leaves out.
func (p *Page) copyAt(ctx context.Context, revision int64, path string) (err error) {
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
	if err := sqlstore.Fork(ctx, p.store.Path(), path, revision, datadir.FieldsOf); err != nil {
		return err
	}
	db, err := sqlx.Open("sqlite", dbfile.URI(path, "mode=rw&_pragma=synchronous(off)"))
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, db.Close()) }()
	script := copyHistory + "DROP TABLE " + strings.Join(withoutHistory, "; DROP TABLE ")
	if _, err := db.ExecContext(ctx, script, dbfile.URI(p.store.Path(), "mode=ro")); err != nil {
		return fmt.Errorf("copy the history up to revision %d: %w", revision, err)
	}
	if err := tables.Install(ctx, db); err != nil {
		return err
	}
	_, err = tables.InstallCustom(ctx, db, custom)
	return err
}

const copyHistory = `
	ATTACH ? AS source;
	BEGIN;
	INSERT OR IGNORE INTO main.kv
		SELECT * FROM source.kv WHERE mod_revision <= (SELECT current_revision FROM main.store);
	INSERT OR IGNORE INTO main.request
		SELECT * FROM source.request WHERE revision <= (SELECT current_revision FROM main.store);
	INSERT INTO main.raft_log SELECT * FROM source.raft_log WHERE idx <= (SELECT max(id) FROM main.request);
	UPDATE main.store SET (cluster_id, forked_from, compact_revision) =
		(SELECT cluster_id, forked_from, compact_revision FROM source.store);
	INSERT INTO main.clock_pin SELECT at / 1000000000 FROM main.request ORDER BY revision DESC LIMIT 1;
	COMMIT;
	DETACH source;`
