package gitexport

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/go-git/go-git/v5/plumbing/object"
	"github.com/jmoiron/sqlx"

	"kuberow/internal/base/yamllimit"
)

// bindCluster checks that the history in db continues the export in dir, and records the cluster ID in the marker.
func (e *exporter) bindCluster(ctx context.Context, db *sqlx.DB, dir, clusterID string, newest int64) error {
	marker := filepath.Join(dir, markerFile)
	recorded, err := os.ReadFile(marker)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if e.previous != nil {
		same := string(recorded) == clusterID
		if len(recorded) == 0 {
			if same, err = sameSystemNamespace(ctx, db, e.previous); err != nil {
				return fmt.Errorf("identify the cluster: %w", err)
			}
		}
		if !same {
			return errors.New("the directory holds the history of another cluster; use a new directory")
		}
		// The ID stays the same when cluster.db is replaced by an older copy.
		var otherTime bool
		err := db.GetContext(ctx, &otherTime, `SELECT count(*) FROM request WHERE revision = ? AND at / 1000000000 <> ?`,
			e.revision, e.previous.Author.When.Unix())
		if err != nil {
			return fmt.Errorf("read revision %d: %w", e.revision, err)
		}
		if e.revision > newest || otherTime && !isBaseline(e.previous) {
			return fmt.Errorf("its revision %d is not in this cluster's history; use a new directory", e.revision)
		}
	}
	if string(recorded) == clusterID {
		return nil
	}
	return os.WriteFile(marker, []byte(clusterID), 0o666)
}

// sameSystemNamespace identifies the cluster of an export that has no recorded ID by the UID of kube-system,
// which cannot be deleted.
func sameSystemNamespace(ctx context.Context, db *sqlx.DB, commit *object.Commit) (bool, error) {
	file, err := commit.File(clusterDir + "/namespaces/kube-system" + extension)
	if errors.Is(err, object.ErrFileNotFound) {
		return true, nil
	}
	if err != nil {
		return false, err
	}
	text, err := file.Contents()
	if err != nil {
		return false, err
	}
	var namespace struct{ Metadata struct{ UID string } }
	if err := yamllimit.Unmarshal([]byte(text), &namespace); err != nil {
		return false, err
	}
	var same bool
	err = db.GetContext(ctx, &same,
		`SELECT count(*) FROM live WHERE key = '/registry/namespaces/kube-system' AND uid = ?`, namespace.Metadata.UID)
	return same, err
}
