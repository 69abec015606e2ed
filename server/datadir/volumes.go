package datadir

import (
	"bufio"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/jmoiron/sqlx"

	"kuberow/docker"
	"kuberow/internal/base/atomicfile"
	"kuberow/internal/base/dbfile"
)

// A snapshot of a cluster on Docker has one more table than cluster.db.
const createVolumeTable = `CREATE TABLE IF NOT EXISTS snapshot_volume (
  handle TEXT    NOT NULL, -- a PersistentVolume's volumeHandle, or disk-NODE
  part   INTEGER NOT NULL, -- from 0
  data   BLOB    NOT NULL, -- in order, the parts are a gzipped tar archive
  PRIMARY KEY (handle, part)
) STRICT`

const partSize = 1 << 20

// ArchiveDir is where a restored cluster keeps the archives of its volumes, until it runs on Docker.
func ArchiveDir(dir string) string { return filepath.Join(dir, "restored-volumes") }

// SaveVolume adds the archive that write produces to an unsealed snapshot. If write fails, it adds nothing.
func SaveVolume(ctx context.Context, snapshot *sqlx.DB, handle string, write func(io.Writer) error) error {
	tx, err := snapshot.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer func() { _ = tx.Rollback() }()
	if _, err := tx.ExecContext(ctx, createVolumeTable+`; DELETE FROM snapshot_volume WHERE handle = ?`, handle); err != nil {
		return err
	}
	parts := bufio.NewWriterSize(&partWriter{tx: tx, handle: handle}, partSize)
	if err := write(parts); err != nil {
		return err
	}
	if err := parts.Flush(); err != nil {
		return err
	}
	return tx.Commit()
}

type partWriter struct {
	tx     *sql.Tx
	handle string
	next   int
}

func (w *partWriter) Write(data []byte) (int, error) {
	_, err := w.tx.Exec(`INSERT INTO snapshot_volume VALUES (?, ?, ?)`, w.handle, w.next, data)
	w.next++
	return len(data), err
}

// withDatabase opens a database that no other process knows of.
func withDatabase(path string, use func(*sqlx.DB) error) error {
	db, err := sqlx.Open("sqlite", dbfile.URI(path, ""))
	if err != nil {
		return err
	}
	return errors.Join(use(db), db.Close())
}

// extractVolumes moves the archives from a restored database to the ArchiveDir beside it, and reports if it had any.
func extractVolumes(ctx context.Context, path string) (found bool, err error) {
	dir := ArchiveDir(filepath.Dir(path))
	err = withDatabase(path, func(db *sqlx.DB) error {
		err := db.GetContext(ctx, &found, `SELECT count(*) FROM sqlite_schema WHERE name = 'snapshot_volume'`)
		if err != nil || !found {
			return err
		}
		var handles []string
		if err := db.SelectContext(ctx, &handles, `SELECT DISTINCT handle FROM snapshot_volume`); err != nil {
			return err
		}
		if err := os.Mkdir(dir, 0o700); err != nil {
			return err
		}
		for _, handle := range handles {
			if filepath.Base(handle) != handle || !filepath.IsLocal(handle) {
				return fmt.Errorf("the snapshot has a volume with the invalid name %q", handle)
			}
			write := func(w io.Writer) error { return readVolume(ctx, db, handle, w) }
			if err := atomicfile.WriteFunc(docker.ArchivePath(dir, handle), write, atomicfile.Options{}); err != nil {
				return err
			}
		}
		_, err = db.ExecContext(ctx, `DROP TABLE snapshot_volume; PRAGMA incremental_vacuum`)
		return err
	})
	return found, err
}

func readVolume(ctx context.Context, db *sqlx.DB, handle string, w io.Writer) error {
	rows, err := db.QueryContext(ctx, `SELECT data FROM snapshot_volume WHERE handle = ? ORDER BY part`, handle)
	if err != nil {
		return err
	}
	defer rows.Close()
	for rows.Next() {
		var data []byte
		if err := rows.Scan(&data); err != nil {
			return err
		}
		if _, err := w.Write(data); err != nil {
			return err
		}
	}
	return rows.Err()
}

// restoreVolumes gives dir the archives of a database that is about to become its cluster.db.
func restoreVolumes(ctx context.Context, path, dir string) error {
	found, err := extractVolumes(ctx, path)
	if err == nil && found {
		err = atomicfile.Rename(ArchiveDir(filepath.Dir(path)), ArchiveDir(dir))
	}
	if err != nil {
		return fmt.Errorf("restore the volumes: %w", err)
	}
	return nil
}
