package datadir

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/jmoiron/sqlx"

	"kuberow/api"
	"kuberow/internal/base/dbfile"
	"kuberow/sqlstore"
)

// kuberow compact: it wishes for a compaction, waits until the sweep has deleted what that gave up, and says how much it was.

// old is what there is of history up to a revision.
type old struct{ Changes, Requests int64 }

func countOld(ctx context.Context, db *sqlx.DB, revision int64) (o old, err error) {
	err = db.GetContext(ctx, &o, `SELECT (SELECT count(*) FROM kv WHERE mod_revision <= ?) AS changes, (SELECT count(*) FROM request WHERE revision <= ?) AS requests`,
		revision, revision)
	return o, err
}

// Compact has the running server forget its history before a revision; 0 is the newest.
func Compact(ctx context.Context, dir string, revision int64, out io.Writer) error {
	db, err := openToWrite(dir)
	if err != nil {
		return err
	}
	defer db.Close()
	var isLab bool
	err = db.GetContext(ctx, &isLab, `SELECT `+dbfile.IsLab)
	if err != nil {
		return fmt.Errorf("check whether the cluster is a lab: %w", err)
	}
	if isLab {
		return errors.New("cannot compact a lab's cluster, because grading needs its history")
	}
	if revision == 0 {
		if err := db.GetContext(ctx, &revision, `SELECT current_revision FROM store`); err != nil {
			return fmt.Errorf("read the newest revision: %w", err)
		}
	}
	before, err := countOld(ctx, db, revision)
	if err != nil {
		return fmt.Errorf("count old rows: %w", err)
	}
	if err := wish(ctx, dir, db, api.CompactKey, fmt.Sprint(revision)); err != nil {
		return err
	}
	server := watchdog{dir: dir}
	swept := func() (bool, error) {
		var through int64
		if err := db.GetContext(ctx, &through, `SELECT revision FROM sweep`); err != nil {
			return false, err
		}
		return through >= revision, server.check(through)
	}
	if err := poll(ctx, swept); err != nil {
		return fmt.Errorf("wait until old rows are deleted: %w", err)
	}
	after, err := countOld(ctx, db, revision)
	if err != nil {
		return fmt.Errorf("count remaining rows: %w", err)
	}
	fmt.Fprintf(out, "History now begins at revision %d: deleted %d old values and %d requests.\nA watch from an earlier revision fails with 410 Gone, and the client must list again.\n",
		revision, before.Changes-after.Changes, before.Requests-after.Requests)
	return nil
}

// wish puts a row into the table proposal, and returns when the server has dealt with it.
func wish(ctx context.Context, dir string, db *sqlx.DB, key, value string) error {
	var id int64
	if err := db.GetContext(ctx, &id, `INSERT INTO proposal (key, value) VALUES (?, ?) RETURNING id`, key, value); err != nil {
		return fmt.Errorf("insert a proposal: %w", err)
	}
	asked := time.Now()
	return poll(ctx, func() (bool, error) {
		var p struct{ Status, Error string }
		err := db.GetContext(ctx, &p, `SELECT status, coalesce(error, '') AS error FROM proposal WHERE id = ?`, id)
		switch {
		case err != nil:
			return false, fmt.Errorf("read the proposal's status: %w", err)
		case p.Status == sqlstore.ProposalRefused:
			return false, errors.New(p.Error)
		case p.Status != sqlstore.ProposalDone && time.Since(asked) > unheard:
			_, err := db.ExecContext(ctx, `DELETE FROM proposal WHERE id = ? AND status = 'pending'`, id)
			return false, errors.Join(fmt.Errorf("no server responded; start one with %s", StartCommand(dir)), err)
		}
		return p.Status == sqlstore.ProposalDone, nil
	})
}

// poll looks again and again, until it is so.
func poll(ctx context.Context, look func() (bool, error)) error {
	tick := time.NewTicker(50 * time.Millisecond)
	defer tick.Stop()
	for {
		if done, err := look(); done || err != nil {
			return err
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-tick.C:
		}
	}
}
