package sqlstore

import "database/sql"

// Besides kv, two local tables have copies of a Secret: proposal, in plain text, and raft_log. Compaction must reach
// both. The writer runs with secure_delete, so that a snapshot does not have the values in its free pages either.

// eraseSecrets overwrites what finished proposals for Secrets asked to write. NULL would read as a deletion, which
// has nothing to erase. The kind identifies a Secret whose key is mistyped, or was never filled in.
const eraseSecrets = `
	UPDATE proposal SET value = iif(value IS NULL, NULL, '"erased"'), patch = iif(patch IS NULL, NULL, '"erased"')
	WHERE status <> 'pending' AND coalesce(value, patch) <> '"erased"'
		AND coalesce(patch, '') NOT GLOB '[[]{"verb":"delete",*'
		AND (key GLOB '/registry/secrets/*' OR iif(json_valid(coalesce(value, patch)), 'Secret' IN (
			json_extract(coalesce(value, patch), '$.kind'), json_extract(patch, '$[0].json.kind')), false))`

// CompactedIndex returns the newest Raft entry that only wrote history which compaction has given up, or 0.
func (tx *Tx) CompactedIndex() (uint64, error) {
	oldest, err := oldestRevision(tx.s.writer, tx.st.compact)
	if err != nil || oldest == 0 {
		return 0, wrap("read where history begins", err)
	}
	kept := tx.st.applied // without a later write, that is the compaction itself
	err = tx.Each(`SELECT id FROM request WHERE revision > ? ORDER BY revision LIMIT 1`, []any{oldest},
		func(row *sql.Rows) error { return row.Scan(&kept) })
	return max(kept, 1) - 1, err
}
