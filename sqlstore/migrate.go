package sqlstore

import "strings"

// migrations returns the scripts that a file of the given version needs, one per later version.
// See upgrade.go for how they are run.
func migrations(from int64) []string {
	addInferred := `ALTER TABLE request ADD COLUMN cause_inferred INTEGER NOT NULL DEFAULT 0;`
	if from == 1 { // the first script rebuilds the table with all of its columns
		addInferred = ""
	}
	return []string{
		rebuild("request", fillRequest) + rebuild("raft_state", fillRaftState) + rebuild("live", fillLive) +
			rebuild("sweep", fillSweep) + rebuild("proposal", fillProposal) + rebuild("store", fillStore) +
			definition("clock_step") + definition("controller"),
		definition("raft_overwritten") + definition("raft_progress") + definition("raft_lab") +
			definition("client_compaction") + toVersion3,
		definition("volume_file") + definition("container_log") + definition("setting") + toVersion4,
		definition("api_request") + definition("fault_rule") + addInferred,
		rebuild("sweep", `INSERT INTO sweep (one, revision) SELECT one, revision FROM temp.old;`) +
			rebuild("proposal", toVersion6),
		definition("refused_write"),
	}[from-1:]
}

// rebuild returns a script that replaces a table with its definition in schema.sql. fill finds the previous rows in
// temp.old. Renaming the table instead would redirect the user's views and foreign keys to the old one.
func rebuild(table, fill string) string {
	return `CREATE TEMP TABLE old AS SELECT * FROM ` + table + `; DROP TABLE ` + table + `;` +
		definition(table) + fill + `DROP TABLE temp.old;`
}

// Version 1 stored only a request's cause. Origin and step follow from walking the effects of each root request.
const fillRequest = `
	CREATE INDEX temp.old_cause ON old (cause_revision);
	CREATE INDEX temp.old_id ON old (id);
	INSERT INTO request (id, revision, key, at, user, impersonator, agent, command, session, verb, path, bytes,
		cause_revision, cause_id, origin, step)
	WITH RECURSIVE ripple (id, revision, origin, step) AS (
		SELECT id, revision, revision, 0 FROM temp.old WHERE cause_revision = 0
		UNION ALL
		SELECT effect.id, effect.revision, ripple.origin, ripple.step + 1
		FROM ripple JOIN temp.old AS effect ON effect.cause_revision = ripple.revision
	)
	SELECT id, old.revision, key, at, user, '', agent, '', '', verb, path,
		(SELECT coalesce(sum(octet_length(value)), 0) + coalesce(sum(octet_length(managed_fields)), 0)
			FROM kv WHERE mod_revision = old.revision),
		cause_revision, cause_id, ripple.origin, ripple.step FROM ripple JOIN temp.old USING (id);`

// Adds log_bytes.
const fillRaftState = `
	INSERT INTO raft_state (one, member_id, incarnation, term, vote, commit_index, applied_index,
		snapshot_index, snapshot_term, log_bytes, conf_state)
	SELECT one, member_id, incarnation, term, vote, commit_index, applied_index, snapshot_index, snapshot_term,
		(SELECT coalesce(sum(length(data)), 0) FROM raft_log), conf_state FROM temp.old;`

// Adds lease, which replaces an index over the whole history.
const fillLive = `
	DROP INDEX IF EXISTS kv_lease;
	INSERT INTO live (key, id, api_group, resource, namespace, name, uid, create_request_id, lease)
	SELECT old.key, old.id, api_group, resource, namespace, name, uid, create_request_id, kv.lease
	FROM temp.old JOIN kv ON kv.id = old.id;`

// Version 1 swept requests in a separate pass. This completes that pass, because nothing else will.
const fillSweep = `
	INSERT INTO sweep (one, revision) SELECT one, kv_revision FROM temp.old;
	DELETE FROM request WHERE revision NOT IN (
		WITH RECURSIVE needed (revision) AS (
			SELECT revision FROM request WHERE revision > (SELECT revision FROM sweep)
			UNION SELECT mod_revision FROM kv
			UNION SELECT create_revision FROM kv
			UNION SELECT cause_revision FROM needed JOIN request USING (revision)
		)
		SELECT revision FROM needed);`

// Adds patch.
const fillProposal = `
	INSERT INTO proposal (id, key, value, status, error) SELECT id, key, value, status, error FROM temp.old;`

// Adds forked_from.
const fillStore = `
	INSERT INTO store (one, cluster_id, forked_from, schema_version, current_revision, compact_revision, last_id)
	SELECT one, cluster_id, 0, schema_version, current_revision, compact_revision, last_id FROM temp.old;`

const toVersion3 = `
	INSERT INTO client_compaction (one, revision) VALUES (1, 0);

	-- A tombstone records when its key was created, so that the sweep keeps that request.
	UPDATE kv SET create_revision = coalesce((SELECT create_revision FROM kv AS life WHERE life.id = kv.prev_id), 0)
	WHERE version = 0;
	CREATE INDEX kv_ended ON kv (create_revision) WHERE version = 0;

	-- Without this row, a pod had no service account in version 2, but has the default one in version 3.
	INSERT INTO field (name, value, key) SELECT 'spec.serviceAccountName', '', key FROM live
	WHERE key >= '/registry/pods/' AND key < '/registry/pods0'
	AND NOT EXISTS (SELECT 1 FROM field WHERE field.key = live.key AND name = 'spec.serviceAccountName');`

// An existing cluster's simulated pods stay Ready, as they did when it was created.
const toVersion4 = `INSERT INTO setting (name, value) VALUES ('pod-simulation', 'ready');`

// takeStatements moves the table proposal_statement, which some files of version 5 have, to temp.statement.
func takeStatements(table schemaObject) string {
	const create = `CREATE TEMP TABLE statement (id INTEGER PRIMARY KEY, command, run);`
	if !strings.Contains(insignificant.Replace(withoutComments(table.SQL)), "commandTEXTNOTNULL,runTEXTNOTNULL") {
		return create
	}
	return create + `INSERT INTO temp.statement SELECT id, command, run FROM proposal_statement;
		DROP TABLE proposal_statement;`
}

// Pending proposals keep their meaning. In version 5, NULL meant a deletion, and a write to all_objects had the patch
// [{"verb": …, "uid": …, "id": …, "json": …}].
const toVersion6 = `
	INSERT INTO proposal (id, key, value, patch, status, error, command, run)
	SELECT id, key, value, patch, status, error, statement.command, statement.run
	FROM temp.old LEFT JOIN temp.statement USING (id);
	DROP TABLE temp.statement;
	UPDATE proposal SET verb = 'delete' WHERE coalesce(value, patch) IS NULL AND key <> 'compact_rev_key';
	UPDATE proposal SET verb = patch ->> '$[0].verb', uid = patch ->> '$[0].uid', base = patch ->> '$[0].id',
		value = patch -> '$[0].json', patch = NULL
	WHERE status = 'pending' AND command GLOB '* all_objects' AND json_valid(patch);`
