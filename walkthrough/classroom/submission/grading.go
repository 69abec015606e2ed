package submission

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"

	"github.com/jmoiron/sqlx"
	"modernc.org/sqlite"
	sqlite3 "modernc.org/sqlite/lib"

	"kuberow/server"
	"kuberow/sqlstore"
)

// CheckerFailed starts the reason why work has no grade, if its student is not to blame.
const CheckerFailed = "the checker failed: "

// MaxText is the size of the largest value that SQL may compute from a student's work.
const MaxText = 32 << 20

// LimitSQL applies MaxText to a database with one connection, and keeps an untrusted query away from all other files.
func LimitSQL(ctx context.Context, db *sqlx.DB) error {
	c, err := db.Conn(ctx)
	if err != nil {
		return fmt.Errorf("open a database: %w", err)
	}
	defer func() { _ = c.Close() }()
	_, err = sqlite.Limit(c, sqlite3.SQLITE_LIMIT_LENGTH, MaxText)
	if err == nil {
		_, err = sqlite.Limit(c, sqlite3.SQLITE_LIMIT_ATTACHED, 0)
	}
	return err
}

// CopyHistory creates a complete database, with the triggers and Raft state that a grader's copy lacks.
func CopyHistory(ctx context.Context, from, to string) error {
	store, err := sqlstore.Open(ctx, sqlstore.Options{Path: to, Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		return err
	}
	script := `ATTACH ? AS submitted; BEGIN;`
	for _, table := range strings.Fields("lease request kv raft_overwritten resource live label field owner") {
		script += fmt.Sprintf(`INSERT INTO main.%[1]s SELECT * FROM submitted.%[1]s;`, table)
	}
	script += `
		UPDATE main.store SET (current_revision, compact_revision, last_id) =
			(SELECT current_revision, compact_revision, last_id FROM submitted.store);
		UPDATE main.raft_state SET (term, snapshot_term, commit_index, applied_index, snapshot_index) =
			(SELECT 1, 1, max(id), max(id), max(id) FROM main.request);
		INSERT INTO main.setting (name, value) VALUES ('` + server.UntrustedSetting + `', 'true');
		COMMIT; DETACH submitted`
	err = store.WithWriter(ctx, func(ctx context.Context, db *sqlx.Conn) error {
		_, err := db.ExecContext(ctx, script, from)
		return err
	})
	if err := errors.Join(err, store.Close()); err != nil {
		return fmt.Errorf("copy the submission's history: %w", err)
	}
	return nil
}
