package importer

import (
	"context"
	"encoding/json"
	"time"

	"kuberow/internal/base/dbfile"
	"kuberow/internal/model/importgaps"
	"kuberow/sqlstore"
)

// upkeepInterval is how often a recording renews its row, and so how much a kill adds to the next gap.
const upkeepInterval = 10 * time.Second

// withHeartbeats is the part of history in which heartbeats are kept, and which the API reaches.
var withHeartbeats = sqlstore.Retention{Revisions: 100_000, Bytes: 256 << 20}

// upkeep shows that the recording is alive, and applies Options.RetainFor.
func (f *follower) upkeep(ctx context.Context) {
	now := time.Now()
	f.enqueue(0, func(ctx context.Context) error {
		return f.saveRecording(ctx, now.Add(-catchUpWindow), false) // newer events may still be waiting
	})
	if f.options.RetainFor == 0 {
		return
	}
	if err := f.discardBefore(ctx, now.Add(-f.options.RetainFor)); err != nil && ctx.Err() == nil {
		f.report.add("Failed to discard old history", err.Error())
	}
}

func (w *writer) saveRecording(ctx context.Context, until time.Time, stopped bool) error {
	text, err := json.Marshal(importgaps.Recording{Until: until.UTC(), Stopped: stopped, RetainFor: w.options.RetainFor})
	if err != nil {
		return err
	}
	settings := []sqlstore.Pair{{Name: importgaps.RecordingSetting, Value: string(text)}}
	_, err = w.raft.Propose(ctx, &sqlstore.Command{PodData: &sqlstore.PodData{Settings: settings}})
	return err
}

// discardBefore gives up the history that is not needed to read the state at limit, and old heartbeats after it.
func (w *writer) discardBefore(ctx context.Context, limit time.Time) error {
	// The search goes forward, so it reads only the requests that are about to be discarded. The web UI needs at
	// least one revision after the compaction.
	const query = `SELECT oldest, coalesce((
			SELECT max(revision) FROM request WHERE revision < coalesce(
				(SELECT revision FROM request WHERE revision > oldest AND at > ? ORDER BY revision LIMIT 1), newest)), 0)
		FROM (SELECT ` + dbfile.OldestRevision + ` AS oldest, current_revision AS newest FROM store)`
	var oldest, history int64
	if err := w.store.Reader().QueryRowContext(ctx, query, limit.UnixNano()).Scan(&oldest, &history); err != nil {
		return err
	}
	thinned, err := w.store.RetentionRevision(ctx, withHeartbeats)
	if err != nil || history <= oldest && thinned <= w.store.CompactRevision() {
		return err
	}
	compact := &sqlstore.Compact{Revision: max(history, thinned), History: &history}
	_, err = w.raft.Propose(ctx, &sqlstore.Command{Request: w.ownRequest(), Compact: compact})
	if sqlstore.CodeOf(err) == sqlstore.CodeCompacted { // --retain-revisions came first
		return nil
	}
	return err
}
