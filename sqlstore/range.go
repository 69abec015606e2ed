package sqlstore

import (
	"context"
	"database/sql"
	"errors"
	"slices"
)

// Range reads keys in order. Now is a scan of live, with the selector's terms
// as conditions, and mostly memory: see present.go. So is a range that has not changed since the revision asked for.
// Otherwise the past goes through history from key to key and takes the newest row of each at or
// below the revision. Both read one snapshot, which keeps SQLite from
// checkpointing the WAL as long as it lasts: so a caller with a big list sets
// Limit, and asks on with From just after the last key and Revision = Page.Revision.

// noEnd as Query.To means that the range has no end, as in etcd.
const noEnd = "\x00"

// PrefixEnd is the Query.To of all keys that begin with prefix.
func PrefixEnd(prefix string) string {
	end := []byte(prefix)
	for i := len(end) - 1; i >= 0; i-- {
		if end[i] < 0xff {
			end[i]++
			return string(end[:i+1])
		}
	}
	return noEnd
}

// KeyAfter is the Query.From that goes on after key.
func KeyAfter(key string) string { return key + "\x00" }

// Range answers a Query.
func (s *Store) Range(ctx context.Context, q Query) (Page, error) {
	var page Page
	before := s.newest.known()
	err := s.read(ctx, "read keys from "+q.From, func(c *conn) error {
		var current, compact int64
		if err := c.get(`SELECT current_revision, compact_revision FROM store`, nil, &current, &compact); err != nil {
			return err
		}
		page.Revision = current
		if q.Revision != 0 {
			if err := inHistory(q.Revision, current, compact); err != nil {
				return err
			}
			page.Revision = q.Revision
		}
		var err error
		if page.Revision == current || s.unchangedSince(&q, current) {
			known := s.newest.known()
			if known != before {
				known = nil // a snapshot was installed meanwhile, and this read may be of the time before
			}
			err = present(ctx, c, &q, known, &page)
		} else {
			err = past(ctx, c, &q, &page)
		}
		if err != nil || !page.More || !q.Count {
			return err
		}
		page.Remaining, err = s.remaining(c, &q, &page, current)
		return err
	})
	if err != nil {
		return Page{}, err
	}
	return page, nil
}

// unchangedSince reports whether the query's range is known to be the same at current as at the query's revision.
// It is for most pages of a long list, whatever happens to other resources meanwhile.
func (s *Store) unchangedSince(q *Query, current int64) bool {
	b, known := s.ring.after(q.From, q.To, q.Revision, 1)
	return known && len(b.changes) == 0 && b.through >= current
}

// A statement is SQL with its arguments, in parts: its reader puts the columns between them.
type statement struct {
	with string // common table expressions
	from string // FROM ... WHERE ...
	end  string // ORDER BY
	args []any
}

// pastStatement finds the keys one by one, each by a seek in the index kv_key, and for each the newest row at or
// below the revision by another one: so a list costs its keys and not their history, which is long where nodes
// send heartbeats. The order is that in which the keys are found. Tombstones are for run to drop.
// Terms cannot be answered there, since label and field speak of now.
func pastStatement(q *Query) (statement, error) {
	if len(q.Terms) > 0 {
		return statement{}, newError(CodeInvalid, "read keys at old revision %d: selectors need a range that has not changed since", q.Revision)
	}
	before, end := ` AND key < ?`, []any{q.To}
	switch q.To {
	case "":
		end[0] = KeyAfter(q.From)
	case noEnd:
		before, end = ``, nil
	}
	return statement{
		with: `WITH RECURSIVE k (key) AS (
			SELECT min(key) FROM kv WHERE key >= ?` + before + `
			UNION ALL SELECT (SELECT min(key) FROM kv WHERE key > k.key` + before + `) FROM k WHERE k.key IS NOT NULL) `,
		from: `FROM k CROSS JOIN kv ON kv.id = (SELECT id FROM kv AS n WHERE n.key = k.key AND n.mod_revision <= ? ORDER BY n.mod_revision DESC LIMIT 1)`,
		args: slices.Concat([]any{q.From}, end, end, []any{q.Revision}),
	}, nil
}

// keyRange is the condition that column lies in the query's range.
func keyRange(column string, q *Query) (string, []any) {
	switch q.To {
	case "":
		return column + ` = ?`, []any{q.From}
	case noEnd:
		return column + ` >= ?`, []any{q.From}
	}
	return column + ` >= ? AND ` + column + ` < ?`, []any{q.From, q.To}
}

// inRange says whether key is in the range from from to to, which are as in Query.
func inRange(key, from, to string) bool {
	if to == "" {
		return key == from
	}
	return key >= from && (to == noEnd || key < to)
}

// past reads a range as it was into page. One row more than the limit is read to learn whether there is more.
func past(ctx context.Context, c *conn, q *Query, page *Page) error {
	st, err := pastStatement(q)
	if err != nil {
		return err
	}
	columns := listColumns
	if q.KeysOnly {
		columns = listColumnsKeysOnly
	}
	if q.Limit > 0 {
		page.Rows = make([]KV, 0, min(q.Limit, 1024)+1)
	}
	bytes := 0
	err = c.each(st.with+`SELECT `+columns+` `+st.from+st.end, st.args, func(rows *sql.Rows) error {
		n := len(page.Rows)
		page.Rows = append(page.Rows, KV{})
		row := &page.Rows[n]
		if err := scanListed(rows, row); err != nil {
			return err
		}
		switch {
		case row.Version == 0:
			page.Rows = page.Rows[:n]
		case n > 0 && (n == q.Limit || q.Bytes > 0 && bytes >= q.Bytes):
			page.Rows, page.More = page.Rows[:n], true
			return errEnough
		default:
			bytes += len(row.Value) + len(row.ManagedFields)
		}
		return ctx.Err()
	})
	return ignoreEnough(err)
}

// ignoreEnough tells a scan that stopped by itself from a failure.
func ignoreEnough(err error) error {
	if errors.Is(err, errEnough) {
		return nil
	}
	return err
}
