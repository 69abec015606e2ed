package sqlstore

import (
	"context"
	"database/sql"
	"errors"
)

// The sweep deletes what compaction gave up, a few rows at a time between
// the commits of the log, so that no write waits long. It is each member's own
// work and needs no agreement: nobody may read what it deletes.
//
// It walks kv upward, from where it stopped to compact_revision. A row is in the way when the next row of its key is at or
// below compact_revision too; that next row names it in prev_id. So each row that is walked over deletes the one that it
// replaced; a tombstone goes as well. What stays at or below compact_revision is what a read at exactly compact_revision
// would see. If Compact.History names an older revision, the walk stops there, and heartbeats.go does the rest.
//
// A request stays while a row that it wrote is there, while a key that it created lives or its tombstone is there, or while a
// request that it caused is there. Each of these ends here and nowhere else, so each deletion looks whether its request was waiting for
// nothing else, and the deletion of a request looks at its cause. A pass costs what goes, not what stays; and what stays does not depend
// on when it was made, so that members have the same rows again when all have swept.

// SweepDone is what StepCompaction answers when nothing is left to delete.
const SweepDone = 0

// sweepBytes is how much one step deletes, whatever its limit of rows: the pages of a large value are freed one by one.
const sweepBytes = 16 << 20

// StepCompaction walks over up to limit old rows, deletes what compaction
// allows, and says how many they were; the last steps make the file smaller. SweepDone when all is done.
func (s *Store) StepCompaction(ctx context.Context, limit int) (int, error) {
	if s.swept.Load() == s.CompactRevision() { // the usual case takes no lock
		return SweepDone, nil
	}
	tx, err := s.Begin(ctx)
	if err != nil {
		return 0, err
	}
	defer tx.Rollback()
	var swept int64
	if err := s.writer.get(`SELECT revision FROM sweep`, nil, &swept); err != nil {
		return 0, wrap("read sweep", err)
	}
	oldest, err := oldestRevision(s.writer, tx.st.compact)
	if err != nil {
		return 0, wrap("read sweep", err)
	}
	if swept >= oldest {
		if thinned := max(swept, s.thinned.Load()); thinned < tx.st.compact {
			return tx.sweepHeartbeats(thinned, limit)
		}
		shrunk, err := tx.shrink()
		if err != nil {
			return 0, wrap("shrink file", err)
		}
		if shrunk {
			return 1, tx.Commit()
		}
		s.swept.Store(tx.st.compact)
		return SweepDone, nil
	}
	rows, swept, err := tx.compacted(swept, oldest, limit)
	for i, bytes := 0, int64(0); err == nil && i < len(rows); i++ {
		if bytes >= sweepBytes && rows[i].revision != rows[i-1].revision {
			rows, swept = rows[:i], rows[i-1].revision
			break
		}
		var size int64
		size, err = tx.sweepBehind(rows[i])
		bytes += size
	}
	if err != nil {
		return 0, wrap("delete compacted rows", err)
	}
	if err := s.writer.exec(`UPDATE sweep SET revision = ? WHERE one = 1`, swept); err != nil {
		return 0, wrap("write sweep", err)
	}
	return len(rows) + 1, tx.Commit()
}

// oldRow is a row of kv at or below compact_revision.
type oldRow struct{ id, revision, version, prev int64 }

// compacted reads the next rows to walk over, whole revisions, and says up to which revision they reach.
func (tx *Tx) compacted(after, through int64, limit int) (rows []oldRow, upTo int64, err error) {
	err = tx.s.writer.each(`SELECT id, mod_revision, version, prev_id FROM kv WHERE mod_revision > ? AND mod_revision <= ? ORDER BY mod_revision, sub`,
		[]any{after, through}, func(r *sql.Rows) error {
			var c oldRow
			if err := r.Scan(&c.id, &c.revision, &c.version, &c.prev); err != nil {
				return err
			}
			if len(rows) >= limit && rows[len(rows)-1].revision != c.revision {
				return errEnough
			}
			rows = append(rows, c)
			return nil
		})
	if errors.Is(err, errEnough) {
		return rows, rows[len(rows)-1].revision, nil
	}
	return rows, through, err
}

// sweepBehind deletes what a row replaced, and the row itself when it is a tombstone. It says how large the replaced value was.
func (tx *Tx) sweepBehind(row oldRow) (size int64, err error) {
	if row.prev == 0 && row.version != 0 { // the first row of a key replaced none
		return 0, nil
	}
	var wrote, created int64 // the revisions that wrote the replaced row, and that created its key
	const returning = ` RETURNING mod_revision, create_revision, coalesce(octet_length(value), 0)`
	err = tx.s.writer.get(`DELETE FROM kv WHERE id = ?`+returning, []any{row.prev}, &wrote, &created, &size)
	if noRows(err) { // sweepHeartbeats deleted it, so this row now follows an older one
		err = tx.s.writer.get(`DELETE FROM kv WHERE key = (SELECT key FROM kv WHERE id = ?) AND mod_revision < ?`+returning,
			[]any{row.id, row.revision}, &wrote, &created, &size)
	}
	if err != nil && !noRows(err) {
		return 0, err
	}
	if err := tx.freeRequest(wrote); err != nil || row.version != 0 {
		return size, err
	}
	if err := tx.s.writer.exec(`DELETE FROM kv WHERE id = ?`, row.id); err != nil {
		return size, err
	}
	return size, errors.Join(tx.freeRequest(created), tx.freeRequest(row.revision))
}

// freeRequest deletes the request of a revision if nothing needs it any more, then its cause likewise, and so on.
func (tx *Tx) freeRequest(revision int64) error {
	for revision != 0 {
		err := tx.s.writer.get(`
			DELETE FROM request WHERE revision = ?1
			AND NOT EXISTS (SELECT 1 FROM kv WHERE mod_revision = ?1)
			AND NOT EXISTS (SELECT 1 FROM live WHERE create_request_id = request.id)
			AND NOT EXISTS (SELECT 1 FROM kv WHERE version = 0 AND create_revision = ?1)
			AND NOT EXISTS (SELECT 1 FROM request AS effect WHERE effect.cause_revision = ?1 AND effect.cause_revision <> 0)
			RETURNING cause_revision`, []any{revision}, &revision)
		if noRows(err) {
			return nil
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// shrink gives some free pages back to the file system when they are many: more
// than a quarter of the file and 4 MB. What remains free is used again by the next rows.
func (tx *Tx) shrink() (bool, error) {
	var free, all int64
	var incremental bool // off in a file loaded from a dump
	err := tx.s.writer.get(`SELECT freelist_count, page_count, auto_vacuum = 2
		FROM pragma_freelist_count, pragma_page_count, pragma_auto_vacuum`, nil, &free, &all, &incremental)
	if err != nil || !incremental || free < 1024 || free < all/4 {
		return false, err
	}
	return true, tx.s.writer.each(`PRAGMA incremental_vacuum(200)`, nil, func(*sql.Rows) error { return nil })
}
