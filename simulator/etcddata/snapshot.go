// Package etcddata is the store as the simulated control plane node sees it: what etcdctl reads and saves, and what
// etcd loads from a restored data directory.
//
// A snapshot on a node is a file in the database that it is a snapshot of, and counts against the node's 4 MiB. So it
// has no history, volumes or logs, and is compressed with gzip. Otherwise it is an ordinary kuberow snapshot.
package etcddata

import (
	"bytes"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/jmoiron/sqlx"

	"kuberow/api/etcd"
	"kuberow/internal/base/dbfile"
	"kuberow/sqlstore"
)

// Data is a running cluster's store. All fields are required.
type Data struct {
	Store *sqlstore.Store
	Log   etcd.Log
	Now   func() time.Time
}

// maxUnpacked bounds the temporary file for a compressed snapshot.
const maxUnpacked = 512 << 20

// Snapshot returns a compressed snapshot of the current objects.
func (d *Data) Snapshot(ctx context.Context) ([]byte, error) {
	dir, err := os.MkdirTemp("", "kuberow-snapshot-")
	if err != nil {
		return nil, err
	}
	defer func() { _ = os.RemoveAll(dir) }()
	path := filepath.Join(dir, "cluster.db")
	if err := sqlstore.Fork(ctx, d.Store.Path(), path, 0, nil); err != nil {
		return nil, err
	}
	db, err := sqlx.Open("sqlite", dbfile.URI(path, "_pragma=synchronous(0)"))
	if err != nil {
		return nil, err
	}
	// A fork's cluster ID is random, which would make deterministic runs differ. VACUUM erases the deleted rows.
	_, err = db.ExecContext(ctx, `PRAGMA journal_mode = DELETE; DELETE FROM volume_file; DELETE FROM container_log;
		UPDATE store SET cluster_id = forked_from; VACUUM`)
	if err = errors.Join(err, db.Close()); err == nil {
		_, err = sqlstore.SealSnapshot(ctx, path)
	}
	if err != nil {
		return nil, err
	}
	plain, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	var packed bytes.Buffer
	w := gzip.NewWriter(&packed)
	_, err = w.Write(plain)
	err = errors.Join(err, w.Close())
	return packed.Bytes(), err
}

// IsCompressed reports whether a snapshot that starts with the given bytes needs WithFile.
func IsCompressed(start []byte) bool { return bytes.HasPrefix(start, []byte("\x1f\x8b")) }

// WithFile calls use with a temporary, uncompressed copy of a snapshot, in a directory of its own. Errors call the
// copy by the given name.
func WithFile(name string, snapshot []byte, use func(path string) error) error {
	dir, err := os.MkdirTemp("", "kuberow-snapshot-")
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(dir) }()
	advice := ""
	if IsCompressed(snapshot) {
		advice = "; if it is an archive, unpack it first"
		r, err := gzip.NewReader(bytes.NewReader(snapshot))
		if err == nil {
			snapshot, err = io.ReadAll(io.LimitReader(r, maxUnpacked))
		}
		if err != nil {
			return fmt.Errorf("%s is damaged or truncated: %w", name, err)
		}
	}
	path := filepath.Join(dir, "snapshot.db")
	if err := os.WriteFile(path, snapshot, 0o600); err != nil {
		return err
	}
	if err := use(path); sqlstore.CodeOf(err) == sqlstore.CodeForeign {
		return fmt.Errorf("%s is not a kuberow snapshot%s", name, advice)
	} else if err != nil {
		return errors.New(strings.ReplaceAll(err.Error(), path, name))
	}
	return nil
}

// Inspect verifies a snapshot and describes it.
func Inspect(ctx context.Context, name string, snapshot []byte) (s sqlstore.SnapshotFile, err error) {
	err = WithFile(name, snapshot, func(path string) (err error) {
		s, err = sqlstore.ReadSnapshot(ctx, path)
		return err
	})
	return s, err
}

// Get returns the keys and values of a query, as the etcd API would.
func (d *Data) Get(ctx context.Context, q sqlstore.Query) (pairs [][2]string, err error) {
	encode, err := etcd.ValueEncoder()
	if err != nil {
		return nil, err
	}
	page, err := d.Store.Range(ctx, q)
	for _, row := range page.Rows {
		pairs = append(pairs, [2]string{row.Key, string(encode(&row))})
	}
	return pairs, err
}
