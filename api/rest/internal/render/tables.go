package render

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"sync"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metainternal "k8s.io/apimachinery/pkg/apis/meta/internalversion/scheme"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/validation"
	"k8s.io/apimachinery/pkg/runtime"

	"kuberow/api/wire"
	"kuberow/sqlstore"
	"kuberow/tables"
)

// Tables. The cells come from the kind's SQL view, by kv id; around them stand
// the column definitions and, for each row, the object or its metadata.

// tableWriter writes rows of one resource as a Table.
type tableWriter struct {
	Encoder
	table   tables.Table
	known   bool // the resource has a view
	version string
	include metav1.IncludeObjectPolicy
}

// newTable reads the table options of the request.
func (c *Response) newTable() (*tableWriter, error) {
	o, query := &metav1.TableOptions{}, c.Req.URL.Query()
	if err := metainternal.ParameterCodec.DecodeParameters(query, metav1.SchemeGroupVersion, o); err != nil {
		return nil, apierrors.NewBadRequest(err.Error())
	}
	if errs := validation.ValidateTableOptions(o); len(errs) > 0 {
		return nil, apierrors.NewBadRequest(fmt.Sprintf("Unable to convert to Table as requested: %v", errs[0]))
	}
	t := &tableWriter{Encoder: c.Encoder, version: c.Out.As.Version, include: o.IncludeObject}
	if t.table, t.known = tables.For(c.res.Group, c.res.Name); c.version.Printer != nil {
		t.table, t.known = tables.Custom(*c.version.Printer), true
	}
	return t, nil
}

// columns are the definitions, as JSON.
func (t *tableWriter) columns() ([]byte, error) { return json.Marshal(t.definitions()) }

func (t *tableWriter) definitions() (defs []metav1.TableColumnDefinition) {
	if !t.known {
		doc := metav1.ObjectMeta{}.SwaggerDoc()
		defs = []metav1.TableColumnDefinition{
			{Name: "Name", Type: "string", Format: "name", Description: doc["name"]},
			{Name: "Created At", Type: "date", Description: doc["creationTimestamp"]},
		}
	}
	for _, c := range t.table.Columns {
		if c.Declared() {
			defs = append(defs, metav1.TableColumnDefinition{
				Name: c.Name, Type: c.Type, Format: c.Format, Description: c.Description, Priority: c.Priority,
			})
		}
	}
	return defs
}

// head is the Table up to its rows.
func (t *tableWriter) head(m metav1.ListMeta, columns []byte) ([]byte, error) {
	list, err := json.Marshal(m)
	if err != nil {
		return nil, fmt.Errorf("encode list metadata: %w", err)
	}
	return fmt.Appendf(nil, `{"kind":"Table","apiVersion":"meta.k8s.io/%s","metadata":%s,"columnDefinitions":%s,"rows":`,
		t.version, list, columns), nil
}

// nullRows tells whether a table without rows has null rather than an empty list of them: so it is where
// upstream collects rows one by one, in the tables that also say when an object was created instead of its age.
func (t *tableWriter) nullRows() bool {
	created := func(c metav1.TableColumnDefinition) bool { return c.Name == "Created At" }
	return !t.res.Custom && slices.ContainsFunc(t.definitions(), created)
}

// cells renders the rows; inList marks names as a list does.
func (t *tableWriter) cells(ctx context.Context, rows []sqlstore.KV, inList bool) (map[int64][]any, error) {
	if !t.known {
		return nil, nil
	}
	if err := t.waitForViews(ctx); err != nil {
		return nil, err
	}
	if len(rows) == 1 && rows[0].ID == 0 && (!t.res.Custom || t.Splices(&rows[0])) { // what a dry run made
		cells, err := tables.CellsOf(ctx, t.store.Reader(), t.table, string(rows[0].Value))
		return map[int64][]any{0: cells}, err
	}
	var err error
	if t.Encoder, err = t.together(rows); err != nil {
		return nil, err
	}
	ids := make([]int64, 0, len(rows))
	all := make(map[int64][]any, len(rows))
	for i := range rows {
		switch row := &rows[i]; {
		case t.res.Custom && (!t.Splices(row) || TooDeep(row.Value, row.ManagedFields)):
			if all[row.ID], err = t.convertedCells(ctx, row); err != nil {
				return nil, err
			}
		case row.ID != 0:
			ids = append(ids, row.ID)
		}
	}
	opaque, err := t.storedAsCiphertext(ctx, ids)
	if err != nil {
		return nil, err
	}
	for _, id := range opaque {
		row := &rows[slices.IndexFunc(rows, func(kv sqlstore.KV) bool { return kv.ID == id })]
		if all[id], err = t.convertedCells(ctx, row); err != nil {
			return nil, err
		}
	}
	ids = slices.DeleteFunc(ids, func(id int64) bool { return all[id] != nil })
	render := tables.Cells
	if inList {
		render = tables.ListCells
	}
	var mu sync.Mutex
	return all, spread(len(ids), 50, func(from, to int) error {
		cells, err := render(ctx, t.store.Reader(), t.table, ids[from:to])
		mu.Lock()
		defer mu.Unlock()
		maps.Copy(all, cells)
		return err
	})
}

// convertedCells renders an object that stands in its row in another form than the one that is asked for.
func (t *tableWriter) convertedCells(ctx context.Context, kv *sqlstore.KV) ([]any, error) {
	value, err := t.appendJSON(nil, kv, false)
	if err != nil {
		return nil, err
	}
	value, _ = clipDepth(value, MaxDepth)
	return tables.CellsOf(ctx, t.store.Reader(), t.table, string(value))
}

// appendRow appends one row. shown is the row whose object stands beside the
// cells: the same one, but for a tombstone, whose object is the previous value.
func (t *tableWriter) appendRow(dst []byte, cells []any, shown *sqlstore.KV) ([]byte, error) {
	if cells == nil {
		var err error
		if cells, err = t.plainCells(shown); err != nil {
			return dst, err
		}
	}
	b, err := json.Marshal(cells)
	if err != nil {
		return dst, fmt.Errorf("encode cells of %s: %w", shown.Key, err)
	}
	if dst, err = t.appendConditions(append(append(dst, `{"cells":`...), b...), shown); err != nil {
		return dst, err
	}
	return t.appendObject(dst, shown)
}

// appendObject appends what stands in a row after its cells and conditions.
func (t *tableWriter) appendObject(dst []byte, shown *sqlstore.KV) ([]byte, error) {
	var err error
	dst = append(dst, `,"object":`...)
	switch t.include {
	case metav1.IncludeNone:
		dst = append(dst, "null"...)
	case metav1.IncludeObject:
		if dst, err = t.appendJSON(dst, shown, false); err != nil {
			return dst, err
		}
	default:
		if dst, err = t.appendPartial(dst, shown, t.version); err != nil {
			return dst, err
		}
	}
	return append(dst, '}'), nil
}

func (t *tableWriter) appendConditions(dst []byte, kv *sqlstore.KV) ([]byte, error) {
	if t.res.RowConditions == nil || t.res.MayHaveRowConditions != nil && !t.res.MayHaveRowConditions(kv.Value) {
		return dst, nil
	}
	obj, err := t.objects.Transient(kv, t.res)
	if err != nil {
		return dst, err
	}
	conditions := t.res.RowConditions(obj)
	if len(conditions) == 0 {
		return dst, nil
	}
	b, err := json.Marshal(conditions)
	return append(append(dst, `,"conditions":`...), b...), err
}

// Computed writes objects that are stored nowhere as a Table.
func (c *Response) Computed(obj runtime.Object) error {
	objs := []runtime.Object{obj}
	if meta.IsListType(obj) {
		var err error
		if objs, err = meta.ExtractList(obj); err != nil {
			return fmt.Errorf("render %s: %w", c.res.Name, err)
		}
	}
	return c.answerRows(objs, c.res.Table(objs))
}

// OneRow writes an object that no view has, such as a Scale, as a Table with the given columns.
func (c *Response) OneRow(obj runtime.Object, resourceVersion string, columns tables.Table, cells ...any) error {
	t, err := c.newTable()
	if err != nil {
		return err
	}
	t.table, t.known = columns, true
	return c.answerRows([]runtime.Object{obj}, &metav1.Table{
		ListMeta: metav1.ListMeta{ResourceVersion: resourceVersion}, ColumnDefinitions: t.definitions(),
		Rows: []metav1.TableRow{{Cells: cells}},
	})
}

// answerRows writes a Table whose cells were computed in Go, with the metadata of each row's object.
func (c *Response) answerRows(objs []runtime.Object, table *metav1.Table) error {
	for i := range table.Rows {
		m, err := meta.Accessor(objs[i])
		if err != nil {
			return fmt.Errorf("render %s: %w", c.res.Name, err)
		}
		p := meta.AsPartialObjectMetadata(m)
		p.SetGroupVersionKind(c.Out.As.GroupVersion().WithKind("PartialObjectMetadata"))
		table.Rows[i].Object.Object = p
	}
	table.SetGroupVersionKind(*c.Out.As)
	return wire.WriteObject(c.W, c.Req, http.StatusOK, wire.Output{MediaType: c.Out.MediaType, Pretty: c.Out.Pretty}, table)
}

// plainCells are the name and the age: for a kind without a view.
func (t *tableWriter) plainCells(kv *sqlstore.KV) ([]any, error) {
	obj, err := wire.Decoded(kv, t.res)
	if err != nil {
		return nil, err
	}
	m, err := meta.Accessor(obj)
	if err != nil {
		return nil, fmt.Errorf("render %s: %w", kv.Key, err)
	}
	return []any{m.GetName(), m.GetCreationTimestamp().UTC().Format(time.RFC3339)}, nil
}

// answerTable writes a Table of rows that are all at hand.
func (c *Response) answerTable(code int, m metav1.ListMeta, rows []sqlstore.KV, inList bool) error {
	t, err := c.newTable()
	if err != nil {
		return err
	}
	columns, err := t.columns()
	if err != nil {
		return err
	}
	head, err := t.head(m, columns)
	if err != nil {
		return err
	}
	appendRow, err := t.prepare(c.Ctx, rows, inList)
	if err != nil {
		return err
	}
	return c.stream(code, func(write writeFunc) error { return t.stream(write, head, rows, appendRow) })
}

// stream writes a Table whose cells are known.
func (t *tableWriter) stream(write writeFunc, buf []byte, rows []sqlstore.KV, appendRow rowFunc) (err error) {
	if len(rows) == 0 && t.nullRows() {
		_, err := write(append(buf, "null}\n"...))
		return err
	}
	buf = append(buf, '[')
	for i := range rows {
		if i > 0 {
			buf = append(buf, ',')
		}
		if buf, err = appendRow(buf, &rows[i]); err != nil {
			return err
		}
		if len(buf) >= streamed {
			if _, err := write(buf); err != nil {
				return err
			}
			buf = buf[:0]
		}
	}
	_, err = write(append(buf, "]}\n"...))
	return err
}

// rowFunc appends a row of a Table.
type rowFunc func(dst []byte, kv *sqlstore.KV) ([]byte, error)

// prepare renders the cells of all rows, and puts these into the table's order.
func (t *tableWriter) prepare(ctx context.Context, rows []sqlstore.KV, inList bool) (rowFunc, error) {
	if len(rows) > 0 && rows[0].ID != 0 && t.known && !t.res.Custom && t.table.Lasting() {
		cells, now, err := t.lastingCells(ctx, rows)
		return func(dst []byte, kv *sqlstore.KV) ([]byte, error) {
			if text := cells[kv.ID]; text != nil {
				return t.appendObject(tables.Fill(append(dst, `{"cells":`...), text, now), kv)
			}
			computed, err := t.convertedCells(ctx, kv)
			if err != nil {
				return dst, err
			}
			return t.appendRow(dst, computed, kv)
		}, err
	}
	cells, err := t.cells(ctx, rows, inList)
	if err == nil && inList {
		t.sort(rows, cells)
	}
	return func(dst []byte, kv *sqlstore.KV) ([]byte, error) { return t.appendRow(dst, cells[kv.ID], kv) }, err
}

// sort orders a list's rows as the table wants them; most want the order of the keys.
func (t *tableWriter) sort(rows []sqlstore.KV, cells map[int64][]any) {
	if len(t.table.Order) == 0 {
		return
	}
	slices.SortStableFunc(rows, func(a, b sqlstore.KV) int { return t.table.Compare(cells[a.ID], cells[b.ID]) })
}

// listTable writes a list as a Table. All rows are collected: a kind may want them sorted, and widths are small.
func (c *Response) listTable(l Lister, m metav1.ListMeta, rows []sqlstore.KV) error {
	rows, err := l.All(c.Ctx, rows)
	if err != nil {
		return err
	}
	return c.answerTable(http.StatusOK, m, rows, true)
}
