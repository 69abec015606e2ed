package sqlstore_test

import (
	"context"
	"strings"
	"testing"

	"github.com/jmoiron/sqlx"
)

// Pages that a rolled-back transaction spilled to the WAL must not overwrite a later commit.
func TestRollbackKeepsAnotherConnectionsCommit(t *testing.T) {
	d := open(t)
	must(t, d.WithWriter(t.Context(), func(ctx context.Context, c *sqlx.Conn) error {
		_, err := c.ExecContext(ctx, `PRAGMA cache_size = 20`)
		return err
	}))
	other := foreign(t, d.Path())
	for round := 1; round <= 8; round++ {
		tx, err := d.Begin(t.Context())
		must(t, err)
		err = tx.Exec(`INSERT INTO proposal (key, value) VALUES (?, '{}')`, strings.Repeat("x", (15+5*round)*4096))
		tx.Rollback()
		must(t, err)
		_, err = other.Exec(`INSERT INTO proposal (key, value) VALUES ('committed', '{}')`)
		must(t, err)
		d.do(txn(put("a", "1")))
		proposals, err := d.PendingProposals(t.Context())
		must(t, err)
		if len(proposals) != round {
			t.Fatalf("got %d proposals, want %d", len(proposals), round)
		}
	}
}
