package datadir

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"strings"

	"github.com/jmoiron/sqlx"

	"kuberow/internal/base/dbfile"
	"kuberow/sqlstore"
	"kuberow/tables"
)

// withoutHistory are the tables that are updated in place. A query for the past must not show their current rows.
// The table setting stays, because views read from it whether the cluster was imported.
// The table proposal stays too, without rows, because start_here has a query for it.
var withoutHistory = []string{
	"volume_file", "container_log", "controller", "client_compaction",
	"raft_state", "raft_member", "raft_progress", "raft_overwritten", "raft_lab", "api_request", "fault_rule",
}

// OpenAt opens a temporary copy of a data directory's database as it was at a moment, with today's views.
// Closing the database removes the copy.
func OpenAt(ctx context.Context, dir string, m Moment) (*sqlx.DB, error) {
	source, err := openCurrent(ctx, databasePath(dir), queryOnly)
	if err != nil {
		return nil, err
	}
	defer func() { _ = source.Close() }()
	temporary, remove, err := dbfile.Temporary()
	if err != nil {
		return nil, err
	}
	path := filepath.Join(temporary, "cluster.db")
	var db database
	if err = CopyAt(ctx, source.path, path, m, nil); err == nil {
		db, err = openFile(ctx, path, dbfile.Read, queryOnly, remove)
	}
	if err != nil {
		remove()
	}
	return db.DB, err
}

// ForkWithHistory is Fork for a cluster that stands still at the moment. It has the history until then. into must be
// temporary, because nothing is synced, and a failure can leave a partial file.
func ForkWithHistory(ctx context.Context, dir, into string, m Moment) error {
	source, err := openCurrent(ctx, databasePath(dir), queryOnly)
	if err != nil {
		return err
	}
	defer func() { _ = source.Close() }()
	script := fmt.Sprintf(rejectProposals, m.Revision)
	return copyPast(ctx, source.path, databasePath(into), m, script, nil)
}

// rejectProposals fails an SQL write, which no server would apply.
const rejectProposals = `CREATE TRIGGER main.proposal_read_only BEFORE INSERT ON proposal BEGIN SELECT RAISE(ABORT,
	'this is a read-only view of revision %[1]d; create a writable copy with kuberow fork --at %[1]d DIR'); END;`

// CopyAt writes the database of ForkWithHistory for queries alone, so without the tables that only a server needs.
// It has the built-in views and those of the given custom resources. m needs only its revision.
func CopyAt(ctx context.Context, from, path string, m Moment, custom []tables.Definition) error {
	script := `UPDATE main.store SET (cluster_id, forked_from) = (SELECT cluster_id, forked_from FROM source.store);
		DROP TABLE main.` + strings.Join(withoutHistory, "; DROP TABLE main.") + ";"
	return copyPast(ctx, from, path, m, script, custom)
}

// copyPast writes a fork and the history before the revision, which a fork leaves out. Then it runs a script, for
// which the original is attached as source, and installs the user's views and kuberow's.
func copyPast(
	ctx context.Context, from, path string, m Moment, then string, custom []tables.Definition,
) (err error) {
	if err := sqlstore.Fork(ctx, from, path, m.Revision, FieldsOf); err != nil {
		return err
	}
	WarnIfBehind(ctx, from)
	source, release, err := dbfile.Source(from, dbfile.Read)
	if err != nil {
		return err
	}
	defer release()
	// A WAL would write each page twice.
	db, err := sqlx.Open("sqlite", dbfile.URI(path, "mode=rw&_pragma=synchronous(off)&_pragma=journal_mode(memory)"))
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, db.Close()) }()
	script := fmt.Sprintf(copyHistory, sqlstore.Columns("kv"), sqlstore.Columns("request"), sqlstore.Columns("raft_log"),
		m.At.Unix())
	db.SetMaxOpenConns(1) // the transaction and the attached file belong to one connection
	_, err = db.ExecContext(ctx, script+then, source)
	if err == nil {
		err = tables.CopyUserViews(ctx, db, "source")
	}
	if err == nil {
		_, err = db.ExecContext(ctx, "COMMIT; DETACH source")
	}
	if err != nil {
		return fmt.Errorf("copy the history up to revision %d: %w", m.Revision, err)
	}
	if err := tables.Install(ctx, db); err != nil {
		return err
	}
	_, err = tables.InstallCustom(ctx, db, custom)
	return err
}

// The clock stops at the moment. An import's clock may be pinned to an earlier time. Heartbeats may have been
// compacted beyond the revision.
const copyHistory = `
	ATTACH ? AS source;
	BEGIN;
	INSERT OR IGNORE INTO main.kv (%[1]s)
		SELECT %[1]s FROM source.kv WHERE id IN (SELECT id FROM source.kv
			WHERE mod_revision <= (SELECT current_revision FROM main.store) EXCEPT SELECT id FROM main.live);
	INSERT OR IGNORE INTO main.request (%[2]s)
		SELECT %[2]s FROM source.request WHERE revision <= (SELECT current_revision FROM main.store);
	INSERT INTO main.raft_log (%[3]s) SELECT %[3]s FROM source.raft_log WHERE idx <= (SELECT max(id) FROM main.request);
	UPDATE main.store SET compact_revision = min(current_revision, (SELECT compact_revision FROM source.store));
	UPDATE main.sweep SET revision = (SELECT compact_revision FROM main.store);
	UPDATE main.raft_state SET (snapshot_index, log_bytes) =
		(SELECT coalesce(min(idx) - 1, snapshot_index), coalesce(sum(length(data)), 0) FROM main.raft_log);
	INSERT INTO main.setting (name, value) SELECT name, value FROM source.setting
		WHERE name IN ('` + dbfile.HistorySetting + `', '` + dbfile.LessonSetupSetting + `');
	INSERT INTO main.clock_pin (now)
		SELECT min(max(at / 1000000000, %[4]d), coalesce((SELECT max(now) FROM source.clock_pin), at))
		FROM main.request ORDER BY revision DESC LIMIT 1;`
