package ripple

import (
	"context"
	"encoding/json"
	"fmt"

	"github.com/jmoiron/sqlx"

	"kuberow/internal/base/screen"
)

// Tracer explains many rows. The rows of a rollout share long chains of causes, which [Because] and [DeletionAt]
// would read again for each of them.
type Tracer struct {
	DB sqlx.QueryerContext

	loaded map[int64]tracedRow
}

type tracedRow struct {
	Row
	CauseID int64 `db:"cause_id"` // 0 if it has no cause
}

// Load reads rows and all their causes with one query. It must not run concurrently with another method.
func (t *Tracer) Load(ctx context.Context, ids []int64) error {
	list, err := json.Marshal(ids)
	if err != nil {
		return err
	}
	var rows []tracedRow
	// A cause is older than its effect. Checking that keeps a damaged file from making a chain endless.
	err = sqlx.SelectContext(ctx, t.DB, &rows, `
		WITH RECURSIVE wanted (id) AS (
			SELECT value FROM json_each(?)
			UNION
			SELECT q.cause_id FROM wanted CROSS JOIN kv USING (id) CROSS JOIN request AS q ON q.id = kv.request_id
		)
		SELECT `+columns()+`, iif(q.cause_revision <> 0 AND q.cause_id < kv.id, q.cause_id, 0) AS cause_id
		FROM wanted CROSS JOIN kv ON kv.id = wanted.id CROSS JOIN request AS q ON q.id = kv.request_id `+joined,
		string(list))
	if err != nil {
		return fmt.Errorf("read the causes of %s: %w", screen.Count(len(ids), "row"), err)
	}
	t.loaded = make(map[int64]tracedRow, len(rows))
	for _, r := range rows {
		r.Row = named([]Row{r.Row})[0]
		t.loaded[r.ID] = r
	}
	return nil
}

// chain returns a loaded row followed by its causes, or nil.
func (t *Tracer) chain(id int64) (rows []Row) {
	for r, ok := t.loaded[id]; ok; r, ok = t.loaded[r.CauseID] {
		rows = append(rows, r.Row)
	}
	return rows
}

// Because is the function [Because], without a query if the row is loaded.
func (t *Tracer) Because(ctx context.Context, id int64) ([]Row, error) {
	if chain := t.chain(id); chain != nil {
		return chain, nil
	}
	return Because(ctx, t.DB, id)
}

// causesOf is the function causesOf. Only its query can continue a chain through compacted rows.
func (t *Tracer) causesOf(ctx context.Context, id int64) ([]Row, error) {
	chain := t.chain(id)
	if chain == nil || chain[len(chain)-1].Cause != 0 {
		return causesOf(ctx, t.DB, id)
	}
	return chain, nil
}
