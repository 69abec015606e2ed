package webui

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"
	"sync"
	"time"

	"kuberow/sqlstore"
	"kuberow/tables"
	"kuberow/walkthrough/inspect/redact"
)

// The rows of a table's page.
const (
	defaultPageSize = 25
	largestPageSize = 500
)

// selection is the part of a table that the browser asks for.
type selection struct {
	namespace string // "*" is all, and "" is all but the system namespaces
	filter    string // words that must all occur in a row
	page      int    // from 1
	pageSize  int    // 0 for the default
	sort      string // a heading, after "-" for descending order; any other text puts failing objects first
}

var systemNamespaces = []string{"kube-system", "kube-public", "kube-node-lease"}

func (s selection) includes(namespace string) bool {
	if s.namespace == "" {
		return !slices.Contains(systemNamespaces, namespace)
	}
	return s.namespace == "*" || s.namespace == namespace
}

// cells is one row of the table. An age is a number: the Unix time that it counts from. See also agedText.
type cells struct {
	ID      int64  `json:"id"`
	Lane    string `json:"lane"`
	Cells   []any  `json:"cells"`
	Failure string `json:"failure,omitempty"`
}

func namespaceOf(key string, t tables.Table) string {
	if !t.Namespaced {
		return ""
	}
	namespace, _, _ := strings.Cut(strings.TrimPrefix(key, t.Prefix), "/")
	return namespace
}

// table fills in one page of the table.
func (p *Page) table(ctx context.Context, s *state, t tables.Table, all []sqlstore.KV, want selection) error {
	rows, withNamespace := s.selectNamespace(t, all, want)
	summaries, err := p.summarize(ctx, idsOf(rows))
	if err != nil {
		return err
	}
	if rows, err = p.filter(ctx, s, t, rows, summaries, want.filter); err != nil {
		return err
	}
	var columns []cellFunc
	s.Heads, columns = tableColumns(t, withNamespace, summaries)
	heading, descending := strings.CutPrefix(want.sort, "-")
	if i := slices.Index(s.Heads, heading); i >= 0 {
		texts, err := p.render(ctx, t, rows, s.At)
		if err != nil {
			return err
		}
		sortRows(rows, func(kv sqlstore.KV) any { return columns[i](kv, texts[kv.ID]) }, s.At, descending)
		s.Sort = want.sort
	} else {
		rows = failingFirst(rows, func(kv sqlstore.KV) bool { return s.found.failure(kv.Key, summaries[kv.ID]) != "" })
	}

	rows = s.paginate(rows, want)
	texts, err := p.render(ctx, t, rows, s.At)
	if err != nil {
		return err
	}
	s.Rows = make([]cells, len(rows))
	for i, kv := range rows {
		s.Rows[i] = cells{ID: kv.ID, Lane: summaries[kv.ID].lane, Failure: s.found.failure(kv.Key, summaries[kv.ID])}
		for _, cell := range columns {
			s.Rows[i].Cells = append(s.Rows[i].Cells, cell(kv, texts[kv.ID]))
		}
	}
	return nil
}

// paginate returns the rows of the page that is nearest to the wanted one.
func (s *state) paginate(rows []sqlstore.KV, want selection) []sqlstore.KV {
	s.PageSize = min(cmp.Or(max(want.pageSize, 0), defaultPageSize), largestPageSize)
	s.Total = len(rows)
	s.Pages = max(1, (len(rows)+s.PageSize-1)/s.PageSize)
	s.Page = min(max(want.page, 1), s.Pages)
	return rows[(s.Page-1)*s.PageSize : min(len(rows), s.Page*s.PageSize)]
}

// cellFunc returns a row's cell in one column, given what render returned for the row.
type cellFunc func(kv sqlstore.KV, row rendered) any

// tableColumns returns the columns that kubectl get prints.
func tableColumns(
	t tables.Table, withNamespace bool, summaries map[int64]summary,
) (heads []string, columns []cellFunc) {
	if withNamespace {
		heads = append(heads, "NAMESPACE")
		columns = append(columns, func(kv sqlstore.KV, _ rendered) any { return namespaceOf(kv.Key, t) })
	}
	for i, c := range t.Columns {
		if !c.Declared() || c.Priority != 0 {
			continue
		}
		heads = append(heads, strings.ToUpper(c.Name))
		columns = append(columns, func(kv sqlstore.KV, row rendered) any {
			if summaries[kv.ID].failure == unreadable {
				return unreadableCell(c.Name, kv.Key)
			}
			return row.cells[i]
		})
	}
	return heads, columns
}

// selectNamespace lists the namespaces that have rows, and reports whether the selected rows need a column for it.
func (s *state) selectNamespace(t tables.Table, all []sqlstore.KV, want selection) (rows []sqlstore.KV, column bool) {
	if !t.Namespaced {
		return slices.Clone(all), false
	}
	s.Namespaces = []string{}
	rows = make([]sqlstore.KV, 0, len(all))
	for _, kv := range all {
		namespace := namespaceOf(kv.Key, t)
		if n := len(s.Namespaces); n == 0 || s.Namespaces[n-1] != namespace {
			s.Namespaces = append(s.Namespaces, namespace)
		}
		if want.includes(namespace) {
			rows = append(rows, kv)
			column = column || namespace != "default" && namespace != want.namespace
		}
	}
	return rows, column
}

// failingFirst reorders the items in place, because a saved page does so for every write. The order is otherwise kept.
func failingFirst[T any](items []T, fails func(T) bool) []T {
	failing := []T{}
	for i, item := range slices.Backward(items) {
		if fails(item) {
			failing = append(failing, item)
		} else if len(failing) > 0 {
			items[i+len(failing)] = item
		}
	}
	slices.Reverse(failing)
	copy(items, failing)
	if len(items) == 0 {
		return failing // which is encoded as a list, unlike nil
	}
	return items
}

// filter keeps the rows that have every word in their namespace, their failure or a column of kubectl get -o wide.
func (p *Page) filter(
	ctx context.Context, s *state, t tables.Table, rows []sqlstore.KV, summaries map[int64]summary, filter string,
) ([]sqlstore.KV, error) {
	words := strings.Fields(strings.ToLower(filter))
	if len(words) == 0 {
		return rows, nil
	}
	texts, err := p.render(ctx, t, rows, s.At)
	return slices.DeleteFunc(rows, func(kv sqlstore.KV) bool {
		searched := append(texts[kv.ID].texts, namespaceOf(kv.Key, t), s.found.failure(kv.Key, summaries[kv.ID]))
		line := strings.ToLower(strings.Join(searched, " "))
		return slices.ContainsFunc(words, func(word string) bool { return !strings.Contains(line, word) })
	}), err
}

// rendered is every column of a row.
type rendered struct {
	texts []string
	cells []any // the texts, but a duration that still grows is the Unix time that it counts from
}

// renderedTable is a result of render.
type renderedTable struct {
	now  int64
	rows map[int64]rendered
}

// isCacheable reports whether a row always has the same lasting cells. A CRD's columns can change.
func isCacheable(t tables.Table) bool { return !t.IsCustom && lastingKinds()[t.Name] }

// lastingKinds saves searching a view's SQL for every table that is rendered.
var lastingKinds = sync.OnceValue(func() map[string]bool {
	kinds := map[string]bool{}
	for _, t := range tables.All() {
		kinds[t.Name] = t.Lasting()
	}
	return kinds
})

// render returns the rows by id, with durations as of now.
func (p *Page) render(ctx context.Context, t tables.Table, rows []sqlstore.KV, now int64) (map[int64]rendered, error) {
	encoded, err := p.lastingCells(ctx, t, rows)
	if err != nil {
		return nil, fmt.Errorf("render %s: %w", t.Name, err)
	}
	all := make(map[int64]rendered, len(rows))
	previous := p.lastTables[t.Name]
	for _, kv := range rows {
		if row, found := previous.rows[kv.ID]; found && previous.now == now {
			all[kv.ID] = row
			continue
		}
		if t.IsCustom {
			if encoded[kv.ID], err = p.redactCells(ctx, t, kv, encoded[kv.ID]); err != nil {
				return nil, err
			}
		}
		var values []any
		decoder := json.NewDecoder(bytes.NewReader(encoded[kv.ID]))
		decoder.UseNumber()
		if decoder.Decode(&values) != nil || values == nil { // the view could not render the row
			values = []any{path.Base(kv.Key)}
		}
		all[kv.ID] = renderRow(ctx, t, values, now)
	}
	if p.lastTables != nil && isCacheable(t) {
		p.lastTables[t.Name] = renderedTable{now, all}
	}
	return all, nil
}

// renderRow takes lasting cells.
func renderRow(ctx context.Context, t tables.Table, values []any, now int64) rendered {
	row := rendered{make([]string, len(t.Columns)), make([]any, len(t.Columns))}
	for i, c := range t.Columns {
		var lasting string
		if i < len(values) && values[i] != nil {
			lasting = fmt.Sprint(values[i])
		}
		row.texts[i] = tables.FillText(lasting, time.Unix(now, 0))
		if c.SQL == "message" {
			row.texts[i] = redact.SharedText(ctx, row.texts[i])
		}
		row.cells[i] = row.texts[i]
		if began, grows := tables.CountsFrom(lasting); grows && began <= now+1 { // kubectl calls later ones invalid
			row.cells[i] = began
		} else if aged, found := findAge(lasting, now); found {
			row.cells[i] = aged
		}
	}
	return row
}

// agedText is a cell that contains an age, such as "2 (14s ago)". The browser fills in the age.
type agedText struct {
	Before string `json:"before"`
	Since  int64  `json:"since"` // Unix time
	After  string `json:"after"`

	text string // as of the revision, for sorting
}

// findAge looks for an age in parentheses, in a lasting cell.
func findAge(lasting string, now int64) (agedText, bool) {
	before, rest, _ := strings.Cut(lasting, "(")
	word, after, _ := strings.Cut(rest, " ")
	since, grows := tables.CountsFrom(word)
	if !grows || since > now+1 {
		return agedText{}, false
	}
	fill := func(text string) string { return tables.FillText(text, time.Unix(now, 0)) }
	return agedText{Before: fill(before) + "(", Since: since, After: " " + fill(after), text: fill(lasting)}, true
}

// lastingCells is tables.LastingCells with a cache. It leaves out malformed rows.
func (p *Page) lastingCells(ctx context.Context, t tables.Table, rows []sqlstore.KV) (map[int64][]byte, error) {
	found := make(map[int64][]byte, len(rows))
	var missing []int64
	for _, kv := range rows {
		var cached bool
		if found[kv.ID], cached = p.rendered.Get(kv.ID); !cached {
			missing = append(missing, kv.ID)
		}
	}
	if len(missing) == 0 {
		return found, nil
	}
	var read func(ids []int64) error
	read = func(ids []int64) error {
		batch, err := tables.LastingCells(ctx, p.db, t, ids)
		if malformed(err) && len(ids) > 1 {
			return errors.Join(read(ids[:len(ids)/2]), read(ids[len(ids)/2:]))
		}
		if malformed(err) {
			return nil
		}
		for id, encoded := range batch {
			found[id] = encoded
			if isCacheable(t) {
				p.rendered.Put(id, encoded, cacheEntryBytes+len(encoded))
			}
		}
		return err
	}
	return found, read(missing)
}

// redactCells renders a custom resource again if it embeds a Secret, which a printer column could point into.
func (p *Page) redactCells(ctx context.Context, t tables.Table, kv sqlstore.KV, cells []byte) ([]byte, error) {
	var value []byte
	if err := p.store.Reader().GetContext(ctx, &value, `SELECT value FROM kv WHERE id = ?`, kv.ID); err != nil {
		return nil, fmt.Errorf("read row %d: %w", kv.ID, err)
	}
	if hidden := redact.SharedValue(ctx, redact.Value(kv.Key, value), redact.Hide); !bytes.Equal(hidden, value) {
		return tables.LastingCellsOf(ctx, p.store.Reader(), t, string(hidden))
	}
	return cells, nil
}

// malformed reports whether a view failed on a field of the wrong JSON type, which an etcd client can store.
func malformed(err error) bool { return err != nil && strings.Contains(err.Error(), "malformed JSON") }

// unreadableCell replaces the defaults that a view shows for missing fields, such as 0/0.
func unreadableCell(column, key string) string {
	switch column {
	case "Name":
		return path.Base(key)
	case "Status":
		return unreadable
	}
	return ""
}
