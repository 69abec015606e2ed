package sqlstore

import (
	"cmp"
	"context"
	"database/sql"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"

	"kuberow/sqlstore/cache"
)

// Lists of now. SQLite says which rows live in the range: one text with their ids. What
// is in them mostly is in memory already, as somebody wrote or listed it a moment ago. A row of kv is never updated, so there is nothing
// to keep in step: an id that is found means the same as the row.

// rows holds rows of kv by their id, without Sub, PrevID and RequestID.
type rows = cache.Cache[int64, *KV]

// rowsBytes bounds them by default. Those of the newest changes are in newest as well.
const rowsBytes = 256 << 20

// room is the configured limit, or less where GOMEMLIMIT is small.
func room(limit int) int {
	return int(min(int64(cmp.Or(limit, rowsBytes)), debug.SetMemoryLimit(-1)/16))
}

// size is about what a row takes in memory.
func (kv *KV) size() int { return len(kv.Key) + len(kv.Value) + len(kv.ManagedFields) + 200 }

// present reads a range as it is now into page. known may be nil.
func present(ctx context.Context, c *conn, q *Query, known *rows, page *Page) error {
	ids, err := living(c, q)
	if err != nil {
		return err
	}
	if q.Limit > 0 && len(ids) > q.Limit {
		ids, page.More = ids[:q.Limit], true
	}
	found := make([]*KV, len(ids))
	if known != nil {
		for i, id := range ids {
			found[i], _ = known.Get(id)
		}
	}
	all, err := complete(ctx, c, q, ids, found, known)
	if err != nil {
		return err
	}
	page.Rows = make([]KV, 0, len(ids))
	bytes := 0
	for _, kv := range found {
		if kv == nil && all {
			continue // live points at nothing: see kuberow check
		}
		if kv == nil || q.Bytes > 0 && bytes >= q.Bytes {
			page.More = true
			return nil
		}
		bytes += len(kv.Value) + len(kv.ManagedFields)
		page.Rows = append(page.Rows, *kv)
		if q.KeysOnly {
			last := &page.Rows[len(page.Rows)-1]
			last.Value, last.ManagedFields = nil, nil
		}
	}
	return nil
}

// living gives the ids of the rows that live in a range, in the order of their keys: one more than the limit, if there is.
func living(c *conn, q *Query) ([]int64, error) {
	st, err := liveStatement(q)
	if err != nil {
		return nil, err
	}
	most := -1
	if q.Limit > 0 {
		most = q.Limit + 1
	}
	var text sql.NullString
	// The LIMIT also keeps SQLite from leaving out the order of what is inside.
	if err := c.get(`SELECT group_concat(id) FROM (SELECT live.id `+st.from+st.end+` LIMIT ?)`, append(st.args, most), &text); err != nil || !text.Valid {
		return nil, err
	}
	ids := make([]int64, 0, strings.Count(text.String, ",")+1)
	for id := range strings.SplitSeq(text.String, ",") {
		n, err := strconv.ParseInt(id, 10, 64)
		if err != nil {
			return nil, err
		}
		ids = append(ids, n)
	}
	return ids, nil
}

// complete reads the rows that are not found yet. It ends early, and says so, when they hold as much as the page may.
func complete(ctx context.Context, c *conn, q *Query, ids []int64, found []*KV, known *rows) (all bool, err error) {
	next := slices.Index(found, nil)
	if next < 0 {
		return true, nil
	}
	missing := []byte{'['}
	for i, id := range ids {
		if found[i] == nil {
			missing = append(strconv.AppendInt(missing, id, 10), ',')
		}
	}
	missing[len(missing)-1] = ']'
	columns := listColumns
	if q.KeysOnly {
		columns = listColumnsKeysOnly
	}
	bytes := 0
	err = c.each(`SELECT `+columns+` FROM json_each(?) AS missing CROSS JOIN kv ON kv.id = missing.value`, []any{string(missing)}, func(r *sql.Rows) error {
		if q.Bytes > 0 && bytes >= q.Bytes {
			return errEnough
		}
		kv := &KV{}
		if err := scanListed(r, kv); err != nil {
			return err
		}
		for ids[next] != kv.ID {
			next++
		}
		found[next] = kv
		bytes += len(kv.Value) + len(kv.ManagedFields)
		if known != nil && !q.KeysOnly {
			known.Offer(kv.ID, kv, kv.size())
		}
		return ctx.Err()
	})
	return err == nil, ignoreEnough(err)
}
