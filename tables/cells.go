package tables

// Cells: from kv rows to the cells of a Table answer. One query renders a batch
// of rows; the ids travel as one JSON array, so the statement is the same for
// any number of them.

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"strings"

	"github.com/jmoiron/sqlx"
)

// Cells renders kv rows by id: for each the cells of t.Columns in their order,
// an integer as int64, a number as float64, a boolean as bool, text as string,
// NULL as nil. An id that kv does not have is missing in the answer. The time
// is that of the view clock.
func Cells(ctx context.Context, q sqlx.QueryerContext, t Table, ids []int64) (map[int64][]any, error) {
	list, err := idList(t, ids)
	if err != nil {
		return nil, err
	}
	row, err := t.rowBody()
	if err != nil {
		return nil, err
	}
	return collect(ctx, q, t,
		"SELECT id, "+t.columnList("")+" FROM ("+row+") WHERE id IN (SELECT value FROM json_each(?))", list)
}

// maxJSONDepth is the deepest nesting that SQLite parses.
const maxJSONDepth = 1000

// CellsOf renders an object that is in no row, given as the JSON text that
// kv.value would have: what a dry run made, or a bookmark's empty one. The
// view's own text does it, with the one row put in kv's place.
func CellsOf(ctx context.Context, q sqlx.QueryerContext, t Table, value string) ([]any, error) {
	object, err := viewBody("object")
	if err != nil {
		return nil, err
	}
	row, err := t.rowBody()
	if err != nil {
		return nil, err
	}
	return cellsOf(ctx, q, t, object, row, value)
}

// cellsOf takes the queries of the views object and NAME_row.
func cellsOf(ctx context.Context, q sqlx.QueryerContext, t Table, object, row, value string) ([]any, error) {
	var named struct{ Metadata struct{ Name string } }
	if strings.Count(value, "{")+strings.Count(value, "[") >= maxJSONDepth {
		_ = json.Unmarshal([]byte(value), &named) // only a fallback, in case SQLite cannot parse the value
	}
	cells, err := collect(ctx, q, t, "WITH kv(id, version, prev_id, key, value) AS (SELECT 0, 1, NULL, ?, ?), object AS ("+object+
		") SELECT id, "+t.columnList("")+" FROM ("+row+")", named.Metadata.Name, value)
	return cells[0], err
}

// ownKind restricts NAME_row to the keys of its resource. With a range or GLOB, SQLite could choose to walk the
// resource's whole history instead of looking up rows by id.
func (t Table) ownKind() string { return "\nWHERE instr(o.kv_key, " + text(t.Prefix) + ") = 1" }

// rowBody is the query of NAME_row, for a caller that chooses the rows itself.
func (t Table) rowBody() (string, error) {
	for _, v := range t.Views {
		if v.Name == t.Name+"_row" {
			body, err := v.body()
			return strings.TrimSuffix(body, t.ownKind()), err
		}
	}
	return "", fmt.Errorf("render %s: it has no view of rows", t.Name)
}

// viewBody is the query of a built-in view.
func viewBody(name string) (string, error) {
	for _, t := range all() {
		for _, v := range t.Views {
			if v.Name == name {
				return v.body()
			}
		}
	}
	return "", errors.New("there is no view " + name)
}

// body is the query that the view is a name for.
func (v View) body() (string, error) {
	_, body, ok := strings.Cut(v.SQL, " AS\n")
	if !ok {
		return "", fmt.Errorf("view %s: no query", v.Name)
	}
	return strings.TrimSuffix(strings.TrimSpace(body), ";"), nil
}

// ListCells is Cells for the answer to a list: where upstream marks a name in a
// list and not elsewhere (the default StorageClass), so does this. The mark
// describes the current state, so a row that has been replaced or deleted has none.
func ListCells(ctx context.Context, q sqlx.QueryerContext, t Table, ids []int64) (map[int64][]any, error) {
	cells, err := Cells(ctx, q, t, ids)
	if err != nil || !t.ListName {
		return cells, err
	}
	list, err := idList(t, ids)
	if err != nil {
		return nil, err
	}
	marked, err := collect(ctx, q, t, t.listQuery(), list)
	maps.Copy(cells, marked)
	return cells, err
}

// listQuery takes the cells from NAME, which has no id: live finds it by the name.
func (t Table) listQuery() string {
	return "SELECT live.id, " + t.columnList("v.") + " FROM " + quote(t.Name) + " AS v" +
		" CROSS JOIN live ON live.key = " + text(t.Prefix) + " || replace(v.name, ' (default)', '')" +
		" WHERE live.id IN (SELECT value FROM json_each(?))"
}

func (t Table) columnList(prefix string) string {
	names := make([]string, len(t.Columns))
	for i, c := range t.Columns {
		names[i] = prefix + quote(c.source())
	}
	return strings.Join(names, ", ")
}

// source is the column of the view that has the cell.
func (c Column) source() string {
	if c.Display {
		return c.SQL + "_display"
	}
	return c.SQL
}

// idList is the argument of both queries.
func idList(t Table, ids []int64) (string, error) {
	if ids == nil {
		ids = []int64{} // null would be a list of one NULL
	}
	list, err := json.Marshal(ids)
	if err != nil {
		return "", fmt.Errorf("encode ids of %s: %w", t.Name, err)
	}
	return string(list), nil
}

// collect runs a query for an id and the cells of t.
func collect(ctx context.Context, q sqlx.QueryerContext, t Table, query string, args ...any) (map[int64][]any, error) {
	rows, err := q.QueryContext(ctx, query, args...)
	if err != nil {
		return nil, fmt.Errorf("render %s: %w", t.Name, err)
	}
	defer rows.Close()
	out := map[int64][]any{}
	scan := make([]any, len(t.Columns)+1)
	for rows.Next() {
		var id int64
		cells := make([]any, len(t.Columns))
		scan[0] = &id
		for i := range cells {
			scan[i+1] = &cells[i]
		}
		if err := rows.Scan(scan...); err != nil {
			return nil, fmt.Errorf("read row of %s: %w", t.Name, err)
		}
		for i, c := range t.Columns {
			cells[i] = jsonCell(c, cells[i])
		}
		out[id] = cells
	}
	if err := rows.Err(); err != nil {
		return nil, fmt.Errorf("render %s: %w", t.Name, err)
	}
	return out, nil
}

// jsonCell gives a cell its JSON type. SQLite keeps the type of each value, but
// has no booleans: those are the texts true and false.
func jsonCell(c Column, cell any) any {
	if b, ok := cell.([]byte); ok {
		cell = string(b)
	}
	if !c.Bool {
		return cell
	}
	switch cell {
	case "true":
		return true
	case "false":
		return false
	}
	return cell
}
