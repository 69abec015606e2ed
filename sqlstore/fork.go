package sqlstore

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/jmoiron/sqlx"

	"kuberow/internal/base/dbfile"
)

// Forking. A fork is a new cluster that begins where another one was at a revision. It holds what lived then, each row with
// its own revision and id, and the requests that explain it, so that `why` answers as it would have; what was before is to
// the fork as if it were compacted. So its size is that of the cluster and not of its history. The original is only read.

// Fork makes path, which must not exist, a cluster like the one in the file from at a revision; 0 is now.
// The file is not synced, because most forks are temporary.
func Fork(ctx context.Context, from, path string, revision int64, fields FieldsOf) error {
	doing := "fork " + from
	uri, release, err := dbfile.Source(from, dbfile.Read)
	if err != nil {
		return &Error{CodeOpen, doing, err}
	}
	defer release()
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return &Error{CodeOpen, doing, err}
	}
	if err := reserve(path); err != nil {
		return wrap(doing, err)
	}
	s, err := Open(ctx, Options{Path: path, NoSync: true, original: &original{uri, revision, fields}})
	if err == nil {
		err = s.Close()
	}
	if err != nil {
		for _, name := range []string{path, path + "-wal", path + "-shm"} {
			_ = os.Remove(name) // what is no fork would start as an empty cluster
		}
	}
	return wrap(doing, err)
}

// original is the cluster that a new file begins as a copy of; nil for none. The copy is a part of the transaction that makes the
// tables, so a killed process leaves an empty file or the whole fork.
type original struct {
	uri      string
	revision int64 // 0 is now
	fields   FieldsOf
}

func (o *original) attach(ctx context.Context, c *sqlx.Conn) error {
	if o == nil {
		return nil
	}
	_, err := c.ExecContext(ctx, `ATTACH ? AS original; PRAGMA foreign_keys = OFF; PRAGMA main.`+bulkCache, o.uri)
	return err
}

// detach comes before anything that would concern all databases of the connection, such as a checkpoint.
func (o *original) detach(ctx context.Context, c *sqlx.Conn) error {
	if o == nil {
		return nil
	}
	_, err := c.ExecContext(ctx, `DETACH original; PRAGMA journal_mode = WAL; PRAGMA user_version`)
	return err
}

// copy takes over, as of one moment, what lived at the revision.
func (o *original) copy(ctx context.Context, tx *sqlx.Tx) error {
	if o == nil {
		return nil
	}
	var current, compact int64
	bounds := "SELECT current_revision, " + strings.Replace(dbfile.OldestRevision, "FROM ", "FROM original.", 1) +
		" FROM original.store"
	if err := tx.QueryRowxContext(ctx, bounds).Scan(&current, &compact); err != nil {
		return err
	}
	living, revision := newestRows, o.revision
	if revision == 0 {
		revision = current
	}
	if revision != current {
		if err := inHistory(revision, current, compact); err != nil {
			return err
		}
		living = pastRows
	}
	if _, err := tx.ExecContext(ctx, `UPDATE main.store SET current_revision = ?1, compact_revision = ?1; UPDATE main.sweep SET revision = ?1`, revision); err != nil {
		return err
	}
	script := copyRows("original", "kv", living) + copyRows("original", "request", neededRequests) +
		copyRows("original", "resource", `true`) + copyRows("original", "clock_step", `true`) +
		copyRows("original", "live", `id IN (SELECT id FROM main.kv)`)
	for _, table := range []string{"volume_file", "container_log", "setting"} {
		script += copyRows("original", table, `true`) // no history, so a fork of the past gets the current rows
	}
	// A fork starts no containers unasked, and has no history. It treats real nodes as imported ones: it simulates them.
	script += `UPDATE main.setting SET name = 'imported-from', value = '` + dbfile.RealNodesSource + `'
			WHERE name = 'container-runtime' AND json_extract(value, '$.name') = 'none';
		DELETE FROM main.setting WHERE name IN ('container-runtime', '` + dbfile.HistorySetting + `',
			'` + dbfile.LessonSetupSetting + `');`
	if _, err := tx.ExecContext(ctx, script); err != nil {
		return err
	}
	for _, table := range []string{"label", "field", "owner"} {
		if err := copyDerived(ctx, tx, table); err != nil {
			return err
		}
	}
	// The original has no derived rows for values that were replaced after the revision.
	if err := derive(ctx, tx, o.fields, `kv.key NOT IN (SELECT key FROM main.live)`); err != nil {
		return err
	}
	_, err := tx.ExecContext(ctx, leasesAndCounters)
	return err
}

// copyDerived copies the rows of the keys in main.live. Copying a whole table is faster per row,
// because SQLite need not decode or sort anything. So if most rows are wanted, it deletes the others afterwards.
func copyDerived(ctx context.Context, tx *sqlx.Tx, table string) error {
	var whole bool
	err := tx.GetContext(ctx, &whole, `SELECT 3 * (SELECT count(*) FROM main.live) > 2 * (SELECT count(*) FROM original.live)
		AND ? = (SELECT group_concat(name, ', ') FROM pragma_table_xinfo(?, 'original'))`, Columns(table), table)
	if err != nil {
		return err
	}
	// The + makes SQLite read and write in the order of the primary key. The other index is sorted afterwards.
	script := `DROP INDEX main.` + table + `_key;` + copyRows("original", table, `+key IN (SELECT key FROM main.live)`) +
		definitions(func(o schemaObject) bool { return o.Name == table+"_key" })
	if whole {
		script = fmt.Sprintf(`INSERT INTO main.%[1]s SELECT * FROM original.%[1]s;
			DELETE FROM main.%[1]s WHERE key IN (SELECT key FROM original.live EXCEPT SELECT key FROM main.live)`, table)
	}
	_, err = tx.ExecContext(ctx, script)
	return err
}

// IN sorts the ids first: the copy reads and writes kv from its beginning to its end, and not here and there.
const newestRows = `id IN (SELECT id FROM original.live)`

// pastRows goes from key to key, as Range does.
const pastRows = `version > 0 AND id IN (
	WITH RECURSIVE k (key) AS (
		SELECT min(key) FROM original.kv
		UNION ALL SELECT (SELECT min(key) FROM original.kv WHERE key > k.key) FROM k WHERE k.key IS NOT NULL)
	SELECT (SELECT id FROM original.kv AS n WHERE n.key = k.key AND n.mod_revision <= current_revision
		ORDER BY n.mod_revision DESC LIMIT 1) FROM main.store CROSS JOIN k)`

const neededRequests = `revision IN (
	WITH RECURSIVE needed (revision) AS (
		SELECT mod_revision FROM main.kv UNION SELECT create_revision FROM main.kv
		UNION SELECT q.cause_revision FROM needed JOIN original.request AS q ON q.revision = needed.revision
		WHERE q.cause_revision <> 0)
	SELECT revision FROM needed)`

const leasesAndCounters = `
	-- how long a lease was that is over since, nobody knows: an hour, as most events have. A start gives all leases their time again
	INSERT INTO main.lease SELECT DISTINCT live.lease, coalesce(l.ttl, 3600), (SELECT max(at) FROM main.request) + 1000000000 * coalesce(l.ttl, 3600)
		FROM main.live AS live LEFT JOIN original.lease AS l ON l.id = live.lease WHERE live.lease <> 0;
	UPDATE main.store SET forked_from = (SELECT cluster_id FROM original.store),
		last_id = coalesce((SELECT id FROM original.kv WHERE mod_revision <= current_revision ORDER BY mod_revision DESC, sub DESC LIMIT 1), 0);
	-- the log goes on behind the entry of the newest request, as after a snapshot
	UPDATE main.raft_state SET (term, commit_index, applied_index, snapshot_index, snapshot_term) =
		(SELECT term, i, i, i, term FROM original.raft_state, (SELECT coalesce(max(id), 0) AS i FROM original.request WHERE revision <= (SELECT current_revision FROM main.store)));`
