package datadir

import (
	"context"

	"github.com/jmoiron/sqlx"
)

// KeyInHistory returns the key of KIND/NAME. A misspelled name is an error, not an object without differences.
func KeyInHistory(ctx context.Context, db *sqlx.DB, namespace, object string) (string, error) {
	if _, err := NewestRevision(ctx, db, namespace, object); err != nil {
		return "", err
	}
	return KeyOf(ctx, db, namespace, object)
}
