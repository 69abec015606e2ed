package datadir

import (
	"context"
	"fmt"

	"github.com/jmoiron/sqlx"
)

// A copy of a cluster can lack or hold what its user does not expect. These functions return a notice for each case.

// A noticeRule is a query for a boolean, and the notice that applies if it is true.
type noticeRule struct{ query, text string }

// These read only kv and live, because a snapshot keeps the schema of its database.
var (
	lacksEmptyDirs = noticeRule{
		`SELECT EXISTS (SELECT 1 FROM live JOIN kv USING (id)
			WHERE live.key GLOB '/registry/pods/*' AND instr(kv.value, '"emptyDir":'))`,
		"the files in emptyDir volumes are not copied",
	}
	hasDeletedSecrets = noticeRule{
		`SELECT EXISTS (SELECT 1 FROM kv
			WHERE key GLOB '/registry/secrets/*' AND version > 0 AND key NOT IN (SELECT key FROM live))`,
		"the snapshot's history has deleted Secrets; to leave them out, run kuberow compact and save again",
	}
)

// SnapshotNotices takes the database of a snapshot.
func SnapshotNotices(ctx context.Context, db *sqlx.DB) ([]string, error) {
	return notices(ctx, db, lacksEmptyDirs, hasDeletedSecrets)
}

// ForkNotices takes the directory of a new fork.
func ForkNotices(ctx context.Context, dir string) ([]string, error) {
	db, err := OpenToRead(dir)
	if err != nil {
		return nil, err
	}
	defer db.Close()
	if IsImport(ctx, db) { // the original has no files either
		return nil, nil
	}
	return notices(ctx, db, lacksEmptyDirs)
}

// MomentNotices is for a copy of an earlier state.
func MomentNotices(ctx context.Context, db *sqlx.DB, revision int64) ([]string, error) {
	if IsImport(ctx, db) {
		return nil, nil
	}
	return notices(ctx, db, noticeRule{
		fmt.Sprintf(`SELECT current_revision > %[1]d AND EXISTS (SELECT 1 FROM kv
			WHERE key GLOB '/registry/persistentvolumes/*' AND mod_revision <= %[1]d) FROM store`, revision),
		fmt.Sprintf("files in volumes have no history, so they are not rolled back to revision %d", revision),
	})
}

func notices(ctx context.Context, db *sqlx.DB, rules ...noticeRule) (texts []string, err error) {
	for _, rule := range rules {
		var applies bool
		if err := db.GetContext(ctx, &applies, rule.query); err != nil {
			return nil, fmt.Errorf("check what the copy holds: %w", err)
		}
		if applies {
			texts = append(texts, rule.text)
		}
	}
	return texts, nil
}
