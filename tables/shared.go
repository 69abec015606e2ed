package tables

// Most objects in a long list are alike in what their cells depend on. An object's shape is its JSON without the fields
// that the view does not read (reads.go, prune.go), or only passes on (direct.go). SQLite renders each shape once.
// The shape of a healthy pod is about this:
//
//	{"metadata":{},"spec":{"containers":[{}]},"status":{"phase":"Running","conditions":[{"type":"Ready","status":"True"}],
//	 "containerStatuses":[{"state":{"running":{}},"lastState":{},"ready":true,"restartCount":0}]}}

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/jmoiron/sqlx"
)

const (
	// maxShapeBytes excludes objects that are unlikely to have an equal, and would only be copied once more.
	maxShapeBytes  = 4 << 10
	shapesPerQuery = 500
)

// SharedCells returns the same as [LastingCells], but is faster for many rows. values has the kv.value of each id.
func SharedCells(ctx context.Context, q sqlx.QueryerContext, t Table, ids []int64, values [][]byte) (map[int64][]byte, error) {
	p := t.printer()
	if p == nil {
		return LastingCells(ctx, q, t, ids)
	}
	out, rest, err := p.print(ctx, q, ids, values)
	if err != nil || len(rest) == 0 {
		return out, err
	}
	plain, err := LastingCells(ctx, q, t, rest)
	maps.Copy(out, plain)
	return out, err
}

// A printer is what SharedCells derives from a view. It is immutable.
type printer struct {
	direct []direct // for each column; nil if the column is shared
	take   *part    // the fields that the direct columns need
	slots  int
	shared Table // has only the shared columns
	keep   *part // the fields that they need
	query  string
}

var builtinPrinters sync.Map // by Table.Name

// printer returns nil if the analysis does not cover the view.
func (t Table) printer() *printer {
	if t.IsCustom {
		return newPrinter(t)
	}
	p, ok := builtinPrinters.Load(t.Name)
	if !ok {
		p, _ = builtinPrinters.LoadOrStore(t.Name, newPrinter(t))
	}
	return p.(*printer)
}

func newPrinter(t Table) *printer {
	object, row, isLasting := t.lasting()
	clock, err := viewBody("clock")
	if !isLasting || err != nil {
		return nil
	}
	objectColumns, _ := selectList(object)
	columns, from := selectList(row)
	joined, ok := trimTerms(from, "from", "object", "as", "o")
	if !ok || len(joined) > 0 && !joined[0].is(",") {
		return nil
	}
	compiler := directCompiler{object: objectColumns, take: &part{}}
	p := &printer{shared: Table{Name: t.Name}}
	var expressions [][]term
	for _, c := range t.Columns {
		expression, ok := columns[c.source()]
		if !ok {
			return nil
		}
		var compiled direct
		if !c.Bool {
			compiled = compiler.compile(expression)
		}
		p.direct = append(p.direct, compiled)
		if compiled == nil {
			p.shared.Columns = append(p.shared.Columns, c)
			expressions = append(expressions, expression)
		}
	}
	p.take = compiler.take
	p.slots = compiler.slots + 1
	if p.keep, ok = findReads(expressions, joined); !ok {
		return nil
	}
	// The shapes take the place of both uses of kv in the view object.
	object, _, _ = strings.Cut(object, "\nFROM kv ")
	p.query = "WITH clock AS (" + clock + "), shape AS MATERIALIZED (SELECT key AS id, '' AS key, value FROM json_each(?)), " +
		"object AS (" + strings.ReplaceAll(object, "kv.", "shown.") + "\nFROM shape AS shown) " +
		"SELECT " + strings.TrimSuffix("id, "+p.shared.columnList(""), ", ") + " FROM (" + row + ")"
	return p
}

// selectList returns the expressions of a view's columns by name, and the rest of its query.
func selectList(query string) (columns map[string][]term, from []term) {
	terms, _ := trimTerms(parseTerms(query), "select")
	list, from := cutTerms(terms, "from")
	columns = map[string][]term{}
	for _, item := range splitTerms(list, ",") {
		name, expression := resultColumn(item)
		columns[name] = expression
	}
	return columns, from
}

// A partialRow has its direct cells, and waits for those of its shape.
type partialRow struct {
	id    int64
	cells [][]byte
	shape int
}

// print renders the rows that it can, and returns the ids of the rest.
func (p *printer) print(ctx context.Context, q sqlx.QueryerContext, ids []int64, values [][]byte) (out map[int64][]byte, rest []int64, err error) {
	pruner := pruner{taken: make([][]byte, p.slots)}
	rows := make([]partialRow, 0, len(ids))
	numbers := map[string]int{}
	var shapes []string
	for i, id := range ids {
		cells, ok := p.directCells(&pruner, values[i])
		if !ok {
			rest = append(rest, id)
			continue
		}
		number, seen := numbers[string(pruner.out)]
		if !seen {
			number = len(shapes)
			shapes = append(shapes, string(pruner.out))
			numbers[shapes[number]] = number
		}
		rows = append(rows, partialRow{id, cells, number})
	}
	shared, err := p.sharedCells(ctx, q, shapes)
	if err != nil {
		return nil, nil, err
	}
	out = make(map[int64][]byte, len(ids))
	var text []byte
	for _, row := range rows {
		text = appendCells(text[:0], row.cells, shared[row.shape])
		out[row.id] = slices.Clone(text)
	}
	return out, rest, nil
}

// directCells returns a row with nil for each shared cell, and leaves the object's shape in the pruner.
func (p *printer) directCells(pruner *pruner, object []byte) (cells [][]byte, ok bool) {
	if !pruner.prune(object, p.keep, p.take) || len(pruner.out) > maxShapeBytes {
		return nil, false
	}
	cells = make([][]byte, len(p.direct))
	for i, evaluate := range p.direct {
		if evaluate == nil {
			continue
		}
		if cells[i], ok = evaluate(pruner.taken); !ok {
			return nil, false
		}
		if cells[i] == nil {
			cells[i] = []byte("null")
		}
	}
	return cells, true
}

// sharedCells returns the shared cells of each shape as JSON.
func (p *printer) sharedCells(ctx context.Context, q sqlx.QueryerContext, shapes []string) (all [][][]byte, err error) {
	for batch := range slices.Chunk(shapes, shapesPerQuery) {
		rendered, err := collect(ctx, q, p.shared, p.query, "["+strings.Join(batch, ",")+"]")
		if err != nil {
			return nil, err
		}
		for i := range batch {
			cells, ok := rendered[int64(i)]
			if !ok {
				return nil, fmt.Errorf("render %s: the view has no row for an object", p.shared.Name)
			}
			encoded := make([][]byte, len(cells))
			for j, cell := range cells {
				if encoded[j], err = json.Marshal(cell); err != nil {
					return nil, fmt.Errorf("encode cells of %s: %w", p.shared.Name, err)
				}
			}
			all = append(all, encoded)
		}
	}
	return all, nil
}

// appendCells appends a JSON array of cells. Each nil among them stands for the next shared cell.
func appendCells(dst []byte, cells, shared [][]byte) []byte {
	dst = append(dst, '[')
	for i, cell := range cells {
		if i > 0 {
			dst = append(dst, ',')
		}
		if cell == nil {
			cell = shared[0]
			shared = shared[1:]
		}
		dst = append(dst, cell...)
	}
	return append(dst, ']')
}
