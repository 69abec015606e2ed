package render

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"sync"
	"time"

	"kuberow/sqlstore"
	"kuberow/tables"
)

// Rendering a view takes ten times as long as sending its row. A kv row is never updated, so its
// cells, and its conditions after them, are kept by its id, with marks for the durations in them: see tables.Fill.

// cellsBytes bounds the cells that are kept.
const cellsBytes = 16 << 20

// lastingCells gives the cells of stored rows as text for tables.Fill, and the time to fill in.
func (t *tableWriter) lastingCells(ctx context.Context, rows []sqlstore.KV) (map[int64][]byte, time.Time, error) {
	if err := t.waitForViews(ctx); err != nil {
		return nil, time.Time{}, err
	}
	known := make(map[int64][]byte, len(rows))
	var missing []*sqlstore.KV
	for i := range rows {
		if text, ok := t.cellCache.Get(rows[i].ID); ok {
			known[rows[i].ID] = text
		} else {
			missing = append(missing, &rows[i])
		}
	}
	var mu sync.Mutex
	err := spread(len(missing), 50, func(from, to int) error {
		made, err := t.renderLasting(ctx, missing[from:to])
		mu.Lock()
		defer mu.Unlock()
		for id, text := range made {
			known[id] = text
			t.cellCache.Put(id, text, len(text))
		}
		return err
	})
	if err != nil {
		return nil, time.Time{}, err
	}
	now, err := tables.Now(ctx, t.store.TableReader())
	return known, now, err
}

func (t *tableWriter) renderLasting(ctx context.Context, rows []*sqlstore.KV) (map[int64][]byte, error) {
	if len(rows) == 0 {
		return nil, nil
	}
	ids := make([]int64, len(rows))
	values := make([][]byte, len(rows))
	for i, kv := range rows {
		ids[i] = kv.ID
		values[i] = kv.Value
	}
	var made map[int64][]byte
	var err error
	if len(rows) == 1 || t.mayBeEncrypted() {
		made, err = tables.LastingCells(ctx, t.store.TableReader(), t.table, ids)
	} else {
		made, err = tables.SharedCells(ctx, t.store.TableReader(), t.table, ids, values)
	}
	if err != nil {
		return nil, err
	}
	opaque, err := t.storedAsCiphertext(ctx, ids)
	if err != nil {
		return nil, err
	}
	for _, id := range opaque {
		delete(made, id)
	}
	for _, kv := range rows {
		if text, ok := made[kv.ID]; ok {
			if made[kv.ID], err = t.appendConditions(text, kv); err != nil {
				return nil, err
			}
		}
	}
	return made, nil
}

// Work on many rows that are independent of each other is spread over the
// processors: decoding a long list for protobuf, rendering its cells. Who waits for
// a list of five thousand waits half as long on two.

// spread calls do for ranges [from, to) that together are [0, n), at the same
// time, with no range shorter than least. A panic becomes an error: the
// request's own goroutine could not catch it.
func spread(n, least int, do func(from, to int) error) error {
	parts := max(1, min(runtime.GOMAXPROCS(0), n/max(least, 1)))
	if parts == 1 {
		return do(0, n)
	}
	errs := make([]error, parts)
	var all sync.WaitGroup
	for i := range parts {
		all.Go(func() {
			defer func() {
				if p := recover(); p != nil {
					errs[i] = fmt.Errorf("panic while processing rows: %v", p)
				}
			}()
			errs[i] = do(i*n/parts, (i+1)*n/parts)
		})
	}
	all.Wait()
	return errors.Join(errs...)
}
