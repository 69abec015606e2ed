package lab

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/jmoiron/sqlx"

	"kuberow/internal/datadir"
	"kuberow/internal/server"
	"kuberow/sqlstore"
	"kuberow/walkthrough/play"
)

// Inspect serves a read-only copy of a submission while use runs. No controller, pod or webhook runs in it.
func Inspect(ctx context.Context, from string, use func(d *play.Desk, description string) error) (err error) {
	return inspect(ctx, use, func(data string) (string, error) { return restore(ctx, from, data) })
}

// inspect serves the data directory that fill writes and describes.
func inspect(
	ctx context.Context, use func(*play.Desk, string) error, fill func(data string) (string, error),
) (err error) {
	dir, err := os.MkdirTemp("", "kuberow-lab-")
	if err != nil {
		return err
	}
	data := filepath.Join(dir, ".kuberow")
	defer func() {
		err = errors.Join(err, os.RemoveAll(data))
		_ = os.Remove(dir) // it stays if the user saved files in it
	}()
	description, err := fill(data)
	if err != nil {
		return err
	}
	cluster, err := serveReadOnly(ctx, data)
	if err != nil {
		return err
	}
	d, err := play.Attach(dir, cluster)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, d.Close()) }()
	return use(d, description)
}

// restore validates the only submission in from, and turns it into a data directory.
func restore(ctx context.Context, from, data string) (description string, err error) {
	scratch := filepath.Join(data, "scratch")
	if err := os.MkdirAll(scratch, 0o700); err != nil {
		return "", err
	}
	defer os.RemoveAll(scratch)
	uploads, _, err := collect(ctx, from, scratch)
	if err != nil {
		return "", err
	}
	if len(uploads) > 1 {
		var list strings.Builder
		for _, u := range uploads {
			list.WriteString("\n  " + plain(u.source, 0))
		}
		return "", fmt.Errorf("%s has %d submissions; specify one of these paths:%s", from, len(uploads), &list)
	}
	t := &task{
		LoadOnly: true, Handin: uploads[0].path,
		Scratch: filepath.Join(scratch, "rows.db"), Empty: filepath.Join(scratch, "empty.db"),
	}
	if err := makeEmpty(ctx, t.Empty); err != nil {
		return "", err
	}
	v := judged(ctx, 2*time.Minute, t)
	if reason := v.Handin.Refused; reason != "" {
		return "", fmt.Errorf("open %s: %s", from, plain(reason, 0))
	}
	return v.Description, copyHistory(ctx, t.Scratch, filepath.Join(data, "cluster.db"))
}

// copyHistory creates a complete database, with the triggers and Raft state that the grader's lacks.
func copyHistory(ctx context.Context, from, to string) error {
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

func serveReadOnly(ctx context.Context, data string) (*server.Cluster, error) {
	db, err := datadir.OpenReadOnly(data)
	if err != nil {
		return nil, err
	}
	moment, err := datadir.MomentOf(ctx, db, "now")
	if err := errors.Join(err, db.Close()); err != nil {
		return nil, err
	}
	config := server.DefaultConfig()
	config.DataDir = data
	config.SecurePort = 0
	config.Logger = slog.New(slog.DiscardHandler)
	return server.StartPast(ctx, config, moment)
}
