package ripple

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/jmoiron/sqlx"

	"kuberow/internal/base/screen"
)

// Summary returns the [Ripple.Sentence] of the ripple that began at a revision, or "" if it has no rows.
// Unlike Read and Fold, it reads no objects and keeps no rows in memory.
func Summary(ctx context.Context, db sqlx.QueryerContext, origin int64) (string, error) {
	// One group per agent, described by its first request: with min(), SQLite takes the other columns from that row.
	var groups []struct {
		Row
		Count    int   `db:"count"`
		Requests int   `db:"requests"`
		LastAt   int64 `db:"last_at"`
	}
	err := sqlx.SelectContext(ctx, db, &groups, `
		WITH written AS NOT MATERIALIZED (
			SELECT q.* FROM request AS q JOIN kv ON kv.mod_revision = q.revision WHERE q.origin = ? AND `+notMarker+`)
		SELECT min(revision) AS revision, at, user, agent, command, verb, step, count(*) AS count,
			impersonator <> '' AS impersonated, count(DISTINCT revision) AS requests,
			(SELECT at FROM written ORDER BY revision DESC LIMIT 1) AS last_at
		FROM written GROUP BY step = 0, agent ORDER BY 1`, origin)
	if err != nil {
		return "", fmt.Errorf("summarize the ripple of revision %d: %w", origin, err)
	}
	if len(groups) == 0 {
		return "", nil
	}
	first := &groups[0]
	r := Ripple{Title: Title(&first.Row), By: screen.Plain(first.Writer()), Took: time.Duration(first.LastAt - first.At)}
	for _, g := range groups {
		r.Rows += g.Count
		lane := laneOf(&g.Row)
		if g.Step == 0 {
			r.Yours += g.Count
		} else if !slices.Contains(r.Others, lane) {
			r.Others = append(r.Others, lane)
		}
	}
	r.nameRun(&first.Row, first.Step == 0 && first.Requests > 1)
	r.Origin = origin
	aftermath, err := r.Aftermath(ctx, db)
	return r.sentence(aftermath), err
}
