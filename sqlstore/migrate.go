package sqlstore

import (
	"context"
	"errors"
	"fmt"

	"github.com/jmoiron/sqlx"
)

// Migrating a file that an older kuberow wrote. Each version of the schema has one step to the next. A
// step copies a table that changed into its new form, whose text stands in schema.sql alone; all steps are one
// transaction together with user_version, so a crash leaves the old file or the new one. The
// views are dropped before, as they name columns, and made again by whoever made them. The triggers of a table that is replaced go with it: they come last.

// migrations[v] turns a file of version v into one of v+1.
var migrations = map[int64]func(ctx context.Context, tx *sqlx.Tx) error{
	1: func(ctx context.Context, tx *sqlx.Tx) error {
		return errors.Join(requestsGetOrigins(ctx, tx), logGetsBytes(ctx, tx), liveGetsLeases(ctx, tx), sweepIsOnePass(ctx, tx), proposalsGetPatches(ctx, tx),
			storeGetsOriginal(ctx, tx), newTables(ctx, tx, "clock_step", "controller"))
	},
	2: func(ctx context.Context, tx *sqlx.Tx) error {
		return errors.Join(newTables(ctx, tx, "raft_overwritten", "raft_progress", "raft_lab", "client_compaction"), nothingIsCompacted(ctx, tx),
			tombstonesKnowTheirLife(ctx, tx), noAccountIsARow(ctx, tx))
	},
}

// migrate brings the file to SchemaVersion.
func (s *Store) migrate(ctx context.Context, from int64) error {
	tx, err := s.writer.c.BeginTxx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()
	if err := dropViews(ctx, tx); err != nil {
		return err
	}
	for v := from; v < SchemaVersion; v++ {
		if err := migrations[v](ctx, tx); err != nil {
			return fmt.Errorf("from schema version %d to %d: %w", v, v+1, err)
		}
	}
	for _, guard := range guards() {
		if _, err := tx.ExecContext(ctx, guard.drop()+guard.SQL); err != nil {
			return err
		}
	}
	_, err = tx.ExecContext(ctx, fmt.Sprintf(`PRAGMA user_version = %d; UPDATE store SET schema_version = %d`, SchemaVersion, SchemaVersion))
	if err != nil {
		return err
	}
	return tx.Commit()
}

func dropViews(ctx context.Context, tx *sqlx.Tx) error {
	var names []string
	if err := tx.SelectContext(ctx, &names, `SELECT name FROM sqlite_schema WHERE type = 'view'`); err != nil {
		return err
	}
	for _, name := range names {
		if _, err := tx.ExecContext(ctx, `DROP VIEW "`+name+`"`); err != nil {
			return err
		}
	}
	return nil
}

// newTables makes tables that the version before did not have.
func newTables(ctx context.Context, tx *sqlx.Tx, names ...string) error {
	for _, name := range names {
		if _, err := tx.ExecContext(ctx, definition(name)); err != nil {
			return err
		}
	}
	return nil
}

// requestsGetOrigins: what version 1 knew of a request was its cause, so the ripples are found by
// walking from those without one to their effects.
func requestsGetOrigins(ctx context.Context, tx *sqlx.Tx) error {
	_, err := tx.ExecContext(ctx, `
		DROP INDEX request_revision;
		DROP INDEX request_cause;
		ALTER TABLE request RENAME TO old;
		CREATE INDEX old_cause ON old (cause_revision);`+definition("request")+`
		INSERT INTO request (id, revision, key, at, user, impersonator, agent, command, session, verb, path, bytes, cause_revision, cause_id, origin, step)
		WITH RECURSIVE ripple (id, revision, origin, step) AS (
			SELECT id, revision, revision, 0 FROM old WHERE cause_revision = 0
			UNION ALL
			SELECT effect.id, effect.revision, origin, step + 1 FROM ripple JOIN old AS effect ON effect.cause_revision = ripple.revision
		)
		SELECT id, old.revision, key, at, user, '', agent, '', '', verb, path,
			(SELECT coalesce(sum(octet_length(value)), 0) + coalesce(sum(octet_length(managed_fields)), 0) FROM kv WHERE mod_revision = old.revision),
			cause_revision, cause_id, origin, step FROM ripple JOIN old USING (id);
		DROP TABLE old;`)
	return err
}

// logGetsBytes: version 1 did not know how much the Raft log holds.
func logGetsBytes(ctx context.Context, tx *sqlx.Tx) error {
	_, err := tx.ExecContext(ctx, `
		ALTER TABLE raft_state RENAME TO old;`+definition("raft_state")+`
		INSERT INTO raft_state (one, member_id, incarnation, term, vote, commit_index, applied_index, snapshot_index, snapshot_term, log_bytes, conf_state)
		SELECT one, member_id, incarnation, term, vote, commit_index, applied_index, snapshot_index, snapshot_term,
			(SELECT coalesce(sum(length(data)), 0) FROM raft_log), conf_state FROM old;
		DROP TABLE old;`)
	return err
}

// liveGetsLeases: a lease's keys were looked up in all of history.
func liveGetsLeases(ctx context.Context, tx *sqlx.Tx) error {
	_, err := tx.ExecContext(ctx, `
		DROP INDEX kv_lease;
		DROP INDEX live_uid;
		DROP INDEX live_create_request;
		PRAGMA legacy_alter_table = ON; -- else label, field and owner would refer to the old table
		ALTER TABLE live RENAME TO old;
		PRAGMA legacy_alter_table = OFF;`+definition("live")+`
		INSERT INTO live (key, id, api_group, resource, namespace, name, uid, create_request_id, lease)
		SELECT old.key, old.id, api_group, resource, namespace, name, uid, create_request_id, lease FROM old JOIN kv ON kv.id = old.id;
		DROP TABLE old;`)
	return err
}

// sweepIsOnePass: version 1 looked at all requests after each compaction, and may have stopped in between. What it had not
// found yet nobody will: the sweep looks at a request when something that needs it goes.
func sweepIsOnePass(ctx context.Context, tx *sqlx.Tx) error {
	_, err := tx.ExecContext(ctx, `
		ALTER TABLE sweep RENAME TO old;`+definition("sweep")+`
		INSERT INTO sweep (one, revision) SELECT one, kv_revision FROM old;
		DROP TABLE old;
		DELETE FROM request WHERE revision NOT IN (
			WITH RECURSIVE needed (revision) AS (
				SELECT revision FROM request WHERE revision > (SELECT revision FROM sweep)
				UNION SELECT mod_revision FROM kv
				UNION SELECT create_revision FROM kv
				UNION SELECT cause_revision FROM needed JOIN request USING (revision)
			)
			SELECT revision FROM needed);`)
	return err
}

// proposalsGetPatches: who wanted to change one field had to write the whole object.
func proposalsGetPatches(ctx context.Context, tx *sqlx.Tx) error {
	_, err := tx.ExecContext(ctx, `
		ALTER TABLE proposal RENAME TO old;`+definition("proposal")+`
		INSERT INTO proposal (id, key, value, status, error) SELECT id, key, value, status, error FROM old;
		DROP TABLE old;`)
	return err
}

// storeGetsOriginal: there were no forks.
func storeGetsOriginal(ctx context.Context, tx *sqlx.Tx) error {
	_, err := tx.ExecContext(ctx, `
		ALTER TABLE store RENAME TO old;`+definition("store")+`
		INSERT INTO store (one, cluster_id, forked_from, schema_version, current_revision, compact_revision, last_id)
		SELECT one, cluster_id, 0, schema_version, current_revision, compact_revision, last_id FROM old;
		DROP TABLE old;`)
	return err
}

// tombstonesKnowTheirLife: nobody could tell which request had created a key that was deleted, so the sweep forgot it too early.
func tombstonesKnowTheirLife(ctx context.Context, tx *sqlx.Tx) error {
	_, err := tx.ExecContext(ctx, `
		UPDATE kv SET create_revision = coalesce((SELECT create_revision FROM kv AS life WHERE life.id = kv.prev_id), 0) WHERE version = 0;
		CREATE INDEX kv_ended ON kv (create_revision) WHERE version = 0;`)
	return err
}

// nothingIsCompacted: a start forgot what etcd's clients had compacted.
func nothingIsCompacted(ctx context.Context, tx *sqlx.Tx) error {
	_, err := tx.ExecContext(ctx, `INSERT INTO client_compaction (one, revision) VALUES (1, 0)`)
	return err
}

// noAccountIsARow: a pod without a row for its service account had none; now it has the usual one.
func noAccountIsARow(ctx context.Context, tx *sqlx.Tx) error {
	_, err := tx.ExecContext(ctx, `
		INSERT INTO field (name, value, key) SELECT 'spec.serviceAccountName', '', key FROM live WHERE key >= '/registry/pods/' AND key < '/registry/pods0'
		AND NOT EXISTS (SELECT 1 FROM field WHERE field.key = live.key AND name = 'spec.serviceAccountName')`)
	return err
}
