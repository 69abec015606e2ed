package datadir

import (
	"context"
	"errors"

	"github.com/jmoiron/sqlx"
)

// ImportedSetting names the row of the setting table that marks an imported cluster. Its value describes the
// source. Forks inherit it.
const ImportedSetting = "imported-from"

// Create gives dir a new cluster.db, which build writes in a private temporary directory. It fails if dir already
// holds a cluster.
func Create(dir string, build func(path string) error) error { return createDatabase(dir, build) }

// rejectImported fails for an imported cluster, but not for its forks.
func rejectImported(ctx context.Context, db *sqlx.DB) error {
	const query = `SELECT EXISTS (SELECT * FROM setting, store WHERE setting.name = ? AND forked_from = 0)`
	var imported bool
	// The query fails on the schemas that predate imports.
	if err := db.GetContext(ctx, &imported, query, ImportedSetting); err == nil && imported {
		return errors.New("nothing runs in an imported cluster; create a simulated copy with kuberow fork")
	}
	return nil
}
