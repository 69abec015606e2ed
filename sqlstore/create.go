package sqlstore

import (
	"context"
	"crypto/rand"
	"encoding/binary"
	"fmt"
	"path/filepath"

	"github.com/jmoiron/sqlx"

	"kuberow/internal/base/atomicfile"
)

// Creating the file. Nobody has written anything to it yet, so nothing is
// synced on the way, which would take longer than all the rest of a first start.
// The end is synced: the file with its tables, and the directory with the file's name. From
// then on every COMMIT is.

// createFile makes an empty file a store: a new cluster, or one that begins as a copy.
func (s *Store) createFile(ctx context.Context, clusterID int64, original *original) error {
	_, err := s.writer.c.ExecContext(ctx, `PRAGMA synchronous = OFF; PRAGMA page_size = 4096; PRAGMA auto_vacuum = INCREMENTAL`)
	if err == nil && original == nil { // a WAL would write each page of a copy twice
		_, err = s.writer.c.ExecContext(ctx, `PRAGMA journal_mode = WAL`)
	}
	if err != nil {
		return err
	}
	if err := original.attach(ctx, s.writer.c); err != nil {
		return err
	}
	if err := create(ctx, s.writer.c, clusterID, original); err != nil {
		return err
	}
	if err := original.detach(ctx, s.writer.c); err != nil || s.noSync {
		return err
	}
	if _, err := s.writer.c.ExecContext(ctx, `PRAGMA synchronous = FULL`); err != nil {
		return err
	}
	var busy, frames, copied int64 // copies the tables from the WAL into the file, and syncs both
	if err := s.writer.get(`PRAGMA wal_checkpoint(TRUNCATE)`, nil, &busy, &frames, &copied); err != nil {
		return err
	}
	if busy != 0 {
		return newError(CodeBusy, "another process is reading the new file; try again")
	}
	return atomicfile.SyncDir(filepath.Dir(s.path))
}

// create makes the tables and what is in them from the start, in one transaction.
func create(ctx context.Context, c *sqlx.Conn, clusterID int64, original *original) error {
	if clusterID == 0 {
		clusterID = newClusterID()
	}
	tx, err := c.BeginTxx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()
	_, err = tx.ExecContext(ctx, Schema+fmt.Sprintf(`
		PRAGMA application_id = %d;
		PRAGMA user_version = %d;
		INSERT INTO store (one, cluster_id, forked_from, schema_version, current_revision, compact_revision, last_id) VALUES (1, %d, 0, %d, 1, 0, 0);
		INSERT INTO raft_state (one, member_id, incarnation, term, vote, commit_index, applied_index, snapshot_index, snapshot_term, log_bytes, conf_state)
		VALUES (1, 1, 0, 0, 0, 0, 0, 0, 0, 0, '{"voters":[1]}');
		INSERT INTO raft_member (id, name, peer_url, learner) VALUES (1, 'default', '', 0);
		INSERT INTO sweep (one, revision) VALUES (1, 0);
		INSERT INTO client_compaction (one, revision) VALUES (1, 0);`,
		ApplicationID, SchemaVersion, clusterID, SchemaVersion))
	if err != nil {
		return err
	}
	if err := original.copy(ctx, tx); err != nil {
		return err
	}
	// The triggers come last, because SQLite copies a table's pages as they are only if it has none.
	if _, err := tx.ExecContext(ctx, definitions(isTrigger)); err != nil {
		return err
	}
	return tx.Commit()
}

// newClusterID is a number that no other cluster has.
func newClusterID() int64 {
	var b [8]byte
	_, _ = rand.Read(b[:])
	return int64(binary.BigEndian.Uint64(b[:])>>1) | 1
}
