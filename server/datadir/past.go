package datadir

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/jmoiron/sqlx"

	"kuberow/internal/base/dbfile"
	"kuberow/sqlstore"
	"kuberow/tables"
)

// withoutHistory are the tables that are updated in place. A query for the past must not show their current rows.
// The table setting stays, because views read from it whether the cluster was imported.
var withoutHistory = []string{
	"volume_file", "container_log", "proposal", "proposal_statement", "controller", "client_compaction",
	"raft_state", "raft_member", "raft_progress", "raft_overwritten", "raft_lab", "api_request", "fault_rule",
}

// OpenAt opens a temporary copy of a data directory's database as it was at a revision, with today's views.
// Closing the database removes the copy.
func OpenAt(ctx context.Context, dir string, revision int64) (*sqlx.DB, error) {
	source, err := openCurrent(ctx, databasePath(dir), queryOnly)
	if err != nil {
		return nil, err
	}
	defer func() { _ = source.Close() }()
	temporary, err := os.MkdirTemp("", "kuberow-read-")
	if err != nil {
		return nil, err
	}
	remove := func() { _ = os.RemoveAll(temporary) }
	path := filepath.Join(temporary, "cluster.db")
	var db database
	if err = CopyAt(ctx, source.path, path, revision, nil); err == nil {
		db, err = openFile(ctx, path, dbfile.Read, queryOnly, remove)
	}
	if err != nil {
		remove()
	}
	return db.DB, err
}

// CopyAt writes a database for queries of the past: a fork, and the history before the revision, which a fork leaves
// out. It has the built-in views and those of the given custom resources.
func CopyAt(ctx context.Context, from, path string, revision int64, custom []tables.Definition) (err error) {
	if err := sqlstore.Fork(ctx, from, path, revision, FieldsOf); err != nil {
		return err
	}
	WarnIfBehind(ctx, from)
	source, release, err := dbfile.Source(from, dbfile.Read)
	if err != nil {
		return err
	}
	defer release()
	db, err := sqlx.Open("sqlite", dbfile.URI(path, "mode=rw&_pragma=synchronous(off)"))
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, db.Close()) }()
	script := fmt.Sprintf(copyHistory, sqlstore.Columns("kv"), sqlstore.Columns("request"), sqlstore.Columns("raft_log"))
	script += "DROP TABLE " + strings.Join(withoutHistory, "; DROP TABLE ")
	if _, err := db.ExecContext(ctx, script, source); err != nil {
		return fmt.Errorf("copy the history up to revision %d: %w", revision, err)
	}
	if err := tables.Install(ctx, db); err != nil {
		return err
	}
	if _, err := db.ExecContext(ctx, dropRequestRules); err != nil {
		return err
	}
	_, err = tables.InstallCustom(ctx, db, custom)
	return err
}

// The clock stops at the revision. An import's clock may be pinned to an earlier time.
const copyHistory = `
	ATTACH ? AS source;
	BEGIN;
	INSERT OR IGNORE INTO main.kv (%[1]s)
		SELECT %[1]s FROM source.kv WHERE mod_revision <= (SELECT current_revision FROM main.store);
	INSERT OR IGNORE INTO main.request (%[2]s)
		SELECT %[2]s FROM source.request WHERE revision <= (SELECT current_revision FROM main.store);
	INSERT INTO main.raft_log (%[3]s) SELECT %[3]s FROM source.raft_log WHERE idx <= (SELECT max(id) FROM main.request);
	UPDATE main.store SET (cluster_id, forked_from, compact_revision) =
		(SELECT cluster_id, forked_from, compact_revision FROM source.store);
	INSERT INTO main.clock_pin (now)
		SELECT min(at / 1000000000, coalesce((SELECT max(now) FROM source.clock_pin), at))
		FROM main.request ORDER BY revision DESC LIMIT 1;
	COMMIT;
	DETACH source;`

// dropRequestRules lets object_problems work without the table api_request.
const dropRequestRules = `DROP VIEW request_problems; CREATE VIEW request_problems AS SELECT * FROM problem_columns`
