package datadir

import (
	"context"

	"github.com/jmoiron/sqlx"
)

// HasRealNodes reports whether a cluster was created with --container-runtime=none. It is false if the setting
// cannot be read, as on the schemas that predate it.
func HasRealNodes(ctx context.Context, db *sqlx.DB) (yes bool) {
	const query = `SELECT EXISTS (
		SELECT * FROM setting WHERE name = 'container-runtime' AND json_extract(value, '$.name') = 'none')`
	return db.GetContext(ctx, &yes, query) == nil && yes
}
