package webui

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"sync/atomic"
	"time"

	"github.com/jmoiron/sqlx"

	"kuberow/internal/base/dbfile"
	"kuberow/server/datadir"
	"kuberow/sqlstore"
)

// source is the history that a page shows. The exported methods are those of sqlstore.Store.
type source interface {
	Reader() *sqlx.DB
	Path() string
	Revision() int64
	Wait(ctx context.Context, after int64) error
	// keysAt returns the ID and key of each row below a prefix that was current at a revision, ordered by key.
	// Revision 0 is the latest.
	keysAt(ctx context.Context, prefix string, revision int64) ([]sqlstore.KV, error)
}

// storeSource reads the store of a server in this process.
type storeSource struct{ *sqlstore.Store }

func (s storeSource) keysAt(ctx context.Context, prefix string, revision int64) ([]sqlstore.KV, error) {
	query := sqlstore.Query{From: prefix, To: sqlstore.PrefixEnd(prefix), Revision: revision, KeysOnly: true}
	page, err := s.Range(ctx, query)
	switch sqlstore.CodeOf(err) {
	case sqlstore.CodeCompacted: // the timeline reaches further back than the API
		return keysInHistory(ctx, s.Reader(), prefix, revision)
	case sqlstore.CodeFuture:
		return nil, &problem{http.StatusGone, err.Error()}
	}
	return page.Rows, err
}

// fileSource reads a database that another process may be writing. Opening a Store would lock and change the file.
type fileSource struct {
	viewer    *datadir.Viewer
	revision  atomic.Int64
	clusterID atomic.Int64
}

// SQLite does not notify other processes of a commit.
const pollInterval = 100 * time.Millisecond

// timelineStart is the first revision that a page shows. Heartbeats before compact_revision are gone, but the other
// history is not. The bound exists because the feed has a mark for every revision, even a missing one.
const timelineStart = `max(` + dbfile.OldestRevision + `, compact_revision - 330000)`

const selectRevisions = `SELECT current_revision, ` + timelineStart + ` FROM store`

// firstRevision returns timelineStart.
func firstRevision(ctx context.Context, from source) (first int64, err error) {
	if err := from.Reader().GetContext(ctx, &first, `SELECT `+timelineStart+` FROM store`); err != nil {
		return 0, fmt.Errorf("read where history begins: %w", err)
	}
	return first, nil
}

func (f *fileSource) Reader() *sqlx.DB { return f.viewer.DB }
func (f *fileSource) Path() string     { return f.viewer.Path }
func (f *fileSource) Revision() int64  { return f.revision.Load() }

func (f *fileSource) Wait(ctx context.Context, after int64) error {
	for {
		if err := f.refresh(ctx); err != nil {
			return err
		}
		if f.Revision() > after {
			return nil
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(pollInterval):
		}
	}
}

// refresh reads the revisions. It fails if the file no longer continues the history that was read so far.
func (f *fileSource) refresh(ctx context.Context) error {
	if err := f.viewer.Check(ctx); err != nil {
		return err
	}
	var id, current int64
	row := f.Reader().QueryRowContext(ctx, `SELECT cluster_id, current_revision FROM store`)
	if err := row.Scan(&id, &current); err != nil {
		return fmt.Errorf("read %s: %w", f.Path(), err)
	}
	if before := f.clusterID.Swap(id); before != 0 && before != id {
		return fmt.Errorf("%s now holds another cluster", f.Path())
	}
	if current < f.Revision() {
		return fmt.Errorf("%s went back to revision %d", f.Path(), current)
	}
	f.revision.Store(current)
	return nil
}

func (f *fileSource) keysAt(ctx context.Context, prefix string, revision int64) ([]sqlstore.KV, error) {
	return keysInHistory(ctx, f.Reader(), prefix, cmp.Or(revision, f.Revision()))
}

func keysInHistory(ctx context.Context, db *sqlx.DB, prefix string, revision int64) (rows []sqlstore.KV, err error) {
	// With max, SQLite takes the other columns from the row that has the maximum.
	const query = `SELECT id, kv.key FROM kv JOIN (
			SELECT id, max(mod_revision) FROM kv WHERE key >= ? AND key < ? AND mod_revision <= ? GROUP BY key
		) USING (id) WHERE version > 0 ORDER BY kv.key`
	tx, err := db.BeginTxx(ctx, nil) // compaction must not come between the check and the query
	if err != nil {
		return nil, err
	}
	defer func() { _ = tx.Rollback() }()
	var current, compact int64
	if err := tx.QueryRowContext(ctx, selectRevisions).Scan(&current, &compact); err != nil {
		return nil, err
	}
	if revision < compact || revision > current {
		return nil, outsideHistory(revision, compact, current)
	}
	err = tx.SelectContext(ctx, &rows, query, prefix, sqlstore.PrefixEnd(prefix), revision)
	return rows, err
}
