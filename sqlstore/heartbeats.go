package sqlstore

import (
	"context"
	"database/sql"
	"math"

	"kuberow/internal/base/dbfile"
)

// Five hundred nodes renew their Leases four million times a day, so any limit on history would soon be filled by
// heartbeats alone. A compaction can therefore name a second, older revision (Compact.History). The sweep deletes
// everything that was replaced up to there, and from there to compact_revision only heartbeats.

// Heartbeat is the SQL condition that a request only shows that its client is alive: the renewal of any Lease, or the
// status report of a kubelet. kubectl's requests have a command.
const Heartbeat = `(command = '' AND verb IN ('update', 'patch') AND (key GLOB '/registry/leases/*'
	OR key GLOB '/registry/minions/*' AND path GLOB '*/status' AND user GLOB 'system:node:*'))`

// OnlyHeartbeatsAfter reports whether no later revision has written anything else.
func (s *Store) OnlyHeartbeatsAfter(ctx context.Context, revision int64) (only bool, err error) {
	const query = `SELECT NOT EXISTS (SELECT 1 FROM request WHERE revision > ? AND key NOT GLOB '/kuberow/*' AND NOT ` +
		Heartbeat + `)`
	err = s.query(ctx, "find recent writes", func(c *conn) error { return c.get(query, []any{revision}, &only) })
	return only, err
}

// A cluster keeps heartbeatsKept heartbeats in addition to those of the last hour, from which any watch can resume.
// Without this limit, the heartbeats of an idle cluster would fill the whole allowance for history.
const heartbeatsKept = 10_000

// staleHeartbeats returns the revision to compact to so that heartbeatsKept remain, or 0 until a tenth more have
// gathered.
func (s *Store) staleHeartbeats(ctx context.Context, compact int64) (revision int64, err error) {
	const query = `WITH old (revision) AS (
			SELECT revision FROM request WHERE revision > ?1 AND ` + Heartbeat + ` AND NOT ` + dbfile.IsLab + `
				AND at < (SELECT at - 3600e9 FROM request WHERE revision = (SELECT max(revision) FROM request))
			ORDER BY revision DESC)
		SELECT iif(count(*) > ?2 + ?2 / 10, (SELECT revision FROM old ORDER BY revision DESC LIMIT 1 OFFSET ?2), 0)
		FROM old`
	if s.Revision()-compact <= heartbeatsKept {
		return 0, nil
	}
	err = s.query(ctx, "count heartbeats", func(c *conn) error {
		return c.get(query, []any{compact, int64(heartbeatsKept)}, &revision)
	})
	return revision, err
}

// oldestRevision is dbfile.OldestRevision for a compact_revision that may not be committed yet.
func oldestRevision(c *conn, compact int64) (revision int64, err error) {
	err = c.get(`SELECT coalesce((SELECT value + 0 FROM setting WHERE name = ?), ?)`,
		[]any{dbfile.HistorySetting, compact}, &revision)
	return revision, err
}

// HistoryRevision returns the value of Compact.History that keeps about keep, not counting heartbeats at all.
func (s *Store) HistoryRevision(ctx context.Context, keep Retention) (int64, error) {
	const query = `SELECT revision, ` + storedBytes + ` FROM request
		WHERE revision > ? AND revision < ? AND NOT ` + Heartbeat + ` ORDER BY revision DESC LIMIT ?`
	var oldest int64
	err := s.query(ctx, "read retention", func(c *conn) (err error) {
		oldest, err = oldestRevision(c, s.CompactRevision())
		return err
	})
	for revision, before := int64(math.MaxInt64), int64(0); err == nil && revision != before; {
		before = revision
		err = s.query(ctx, "read retention", func(c *conn) error {
			return c.each(query, []any{oldest, before, int64(retentionStep)}, func(rows *sql.Rows) error {
				var bytes int64
				err := rows.Scan(&revision, &bytes)
				keep.Revisions = keep.Revisions - 1
				keep.Bytes = keep.Bytes - bytes
				if keep.Revisions < 0 || keep.Bytes < 0 {
					oldest = max(oldest, revision) // which leaves the next query nothing to find
				}
				return err
			})
		})
	}
	return oldest, err
}

// setHistory records where history begins, which is at most compact_revision.
func (tx *Tx) setHistory(revision int64) error {
	tx.s.swept.Store(-1) // the sweep has work even if compact_revision is unchanged
	if revision == tx.st.compact {
		return tx.s.writer.exec(`DELETE FROM setting WHERE name = ?`, dbfile.HistorySetting)
	}
	return tx.s.writer.exec(`REPLACE INTO setting (name, value) VALUES (?, ?)`, dbfile.HistorySetting, revision)
}

// sweepHeartbeats walks over up to limit rows after a revision, and deletes each heartbeat that is between two others
// and caused no write. So the first of a series stays, which may be a node's recovery or its oldest remaining row.
// So does the last, to be compared with the change that follows. Members that sweep at different times may keep
// different heartbeats as the first.
func (tx *Tx) sweepHeartbeats(after int64, limit int) (int, error) {
	rows, upTo, err := tx.compacted(after, tx.st.compact, limit)
	for i := 0; err == nil && i < len(rows); i++ {
		if rows[i].version <= 2 { // a tombstone, or a row that replaces at most a creation
			continue
		}
		var wrote int64
		err = tx.s.writer.get(`DELETE FROM kv WHERE id = ?1
			AND 3 = (SELECT count(*) FROM request WHERE key = kv.key AND `+Heartbeat+` AND revision IN (
				?2, kv.mod_revision,
				(SELECT max(mod_revision) FROM kv AS old WHERE old.key = kv.key AND old.mod_revision < kv.mod_revision)))
			AND NOT EXISTS (SELECT 1 FROM request WHERE cause_revision = kv.mod_revision AND cause_revision <> 0)
			RETURNING mod_revision`, []any{rows[i].prev, rows[i].revision}, &wrote)
		if err == nil || noRows(err) {
			err = tx.freeRequest(wrote)
		}
	}
	if err != nil {
		return 0, wrap("delete old heartbeats", err)
	}
	if err := tx.Commit(); err != nil {
		return 0, err
	}
	tx.s.thinned.Store(upTo)
	return len(rows) + 1, nil
}
