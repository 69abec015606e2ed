package sqlstore

import "database/sql"

// Besides kv, two local tables have copies of a Secret: proposal, in plain text, and raft_log. Compaction must reach
// both. dbfile.URI sets secure_delete, so that the file does not keep the values in its free space either.

// erased replaces what a proposal asked to write.
const erased = `value = iif(value IS NULL, NULL, '"erased"'), patch = iif(patch IS NULL, NULL, '"erased"')`

// eraseSecret is for one finished proposal. The kind identifies a Secret whose key is mistyped, or was never filled in.
const eraseSecret = `UPDATE proposal SET ` + erased + ` WHERE id = ? AND (key GLOB '/registry/secrets/*'
	OR iif(json_valid(coalesce(value, patch)), coalesce(value, patch) ->> '$.kind' LIKE 'Secret', false))`

// compactProposals bounds what finished proposals occupy.
const compactProposals = `
	DELETE FROM proposal WHERE status <> 'pending'
		AND id <= (SELECT id FROM proposal WHERE status <> 'pending' ORDER BY id DESC LIMIT 1 OFFSET 1000);
	UPDATE proposal SET ` + erased + ` WHERE status <> 'pending' AND coalesce(value, patch) <> '"erased"';`

// compactRefusals is followed by the revision at which the history begins. A message can quote the values of its request.
const compactRefusals = `DELETE FROM refused_write WHERE after_revision <= `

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
