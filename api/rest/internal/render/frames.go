package render

import (
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"kuberow/api/wire"
	"kuberow/sqlstore"
	"kuberow/sqlstore/cache"
)

// A frame is one event as it goes over the wire. Many watchers want the same
// frame of the same change, so the newest ones are kept.
type frames = cache.Cache[frameKey, []byte]

const frameBytes = 4 << 20

type frameKey struct {
	id      int64 // kv.id of the change
	event   string
	variant string // media type, version, and what was asked for instead of the object
}

// Framer makes the frames of one watch.
type Framer struct {
	Encoder
	out     wire.Output
	table   *tableWriter // nil unless a Table was asked for
	headed  bool         // the column definitions were sent
	variant string
}

// NewFramer prepares the frames of a watch.
func (c *Response) NewFramer() (*Framer, error) {
	f := &Framer{Encoder: c.Encoder, out: c.Out}
	f.variant = c.Out.MediaType + " " + c.version.GVK.String()
	if c.Out.As != nil {
		f.variant += " " + c.Out.As.String()
	}
	if c.Out.IsTable() {
		var err error
		if f.table, err = c.newTable(); err != nil {
			return nil, err
		}
	}
	return f, nil
}

// ErrNoFrame ends a watch that asked for its objects as lists: upstream finds out
// at the first event that an object is none, and says nothing more.
var ErrNoFrame = errors.New("a watch event cannot be a PartialObjectMetadataList")

func (f *Framer) wantsLists() bool {
	return f.out.As != nil && f.out.As.Kind == "PartialObjectMetadataList"
}

// Frame gives the frame of an event. id is the kv row that the event is
// about, shown the row whose object it carries.
func (f *Framer) Frame(event string, id int64, shown *sqlstore.KV, cells []any) ([]byte, error) {
	if f.wantsLists() {
		return nil, ErrNoFrame
	}
	if f.table != nil {
		return f.tableFrame(event, shown, cells)
	}
	k := frameKey{id: id, event: event, variant: f.variant}
	if b, ok := f.frames.Get(k); ok {
		return b, nil
	}
	b, err := f.encode(event, shown)
	if err == nil {
		f.frames.Put(k, b, len(b))
	}
	return b, err
}

func (f *Framer) encode(event string, shown *sqlstore.KV) ([]byte, error) {
	if f.out.MediaType == wire.Protobuf {
		obj, err := f.message(f.out, shown)
		if err != nil {
			return nil, err
		}
		return protobufFrame(event, obj)
	}
	b := eventHead(event, len(shown.Value)+len(shown.ManagedFields)+96)
	b, err := f.appendAs(b, f.out, shown, false)
	return append(b, "}\n"...), err
}

func eventHead(event string, size int) []byte {
	b := append(make([]byte, 0, size), `{"type":"`...)
	b = append(b, event...)
	return append(b, `","object":`...)
}

// protobufFrame is a WatchEvent behind its length.
func protobufFrame(event string, obj runtime.Object) ([]byte, error) {
	raw, err := wire.EncodeProtobuf(obj)
	if err != nil {
		return nil, err
	}
	e := metav1.WatchEvent{Type: event, Object: runtime.RawExtension{Raw: raw}}
	b, err := e.Marshal()
	if err != nil {
		return nil, fmt.Errorf("encode event: %w", err)
	}
	return append(binary.BigEndian.AppendUint32(nil, uint32(len(b))), b...), nil
}

// tableFrame is a Table of one row; the first carries the column definitions.
func (f *Framer) tableFrame(event string, shown *sqlstore.KV, cells []any) ([]byte, error) {
	columns := []byte("null")
	if !f.headed {
		var err error
		if columns, err = f.table.columns(); err != nil {
			return nil, err
		}
		f.headed = true
	}
	head, err := f.table.head(metav1.ListMeta{ResourceVersion: strconv.FormatInt(shown.ModRevision, 10)}, columns)
	if err != nil {
		return nil, err
	}
	b := append(append(eventHead(event, 512), head...), '[')
	if shown.Value != nil {
		if b, err = f.table.appendRow(b, cells, shown); err != nil {
			return nil, err
		}
	}
	return append(b, "]}}\n"...), nil
}

const initialEventsEnd = "k8s.io/initial-events-end"

// Bookmark is the event that only says how far the watch is.
func (f *Framer) Bookmark(ctx context.Context, revision int64, endOfInitial bool) ([]byte, error) {
	if f.wantsLists() {
		return nil, ErrNoFrame
	}
	obj := f.version.New()
	obj.GetObjectKind().SetGroupVersionKind(f.version.GVK)
	m, ok := obj.(metav1.Object)
	if !ok {
		return nil, fmt.Errorf("bookmark of %s: it has no metadata", f.res.Name)
	}
	m.SetResourceVersion(strconv.FormatInt(revision, 10))
	if endOfInitial {
		m.SetAnnotations(map[string]string{initialEventsEnd: "true"})
	}
	if f.out.IsMetadata() || f.table != nil && f.table.include != metav1.IncludeObject {
		p := &metav1.PartialObjectMetadata{ObjectMeta: metav1.ObjectMeta{
			ResourceVersion: m.GetResourceVersion(), Annotations: m.GetAnnotations(),
		}}
		p.SetGroupVersionKind(f.out.As.GroupVersion().WithKind("PartialObjectMetadata"))
		obj = p
	}
	if f.table != nil {
		return f.tableBookmark(ctx, m, obj)
	}
	if f.out.MediaType == wire.Protobuf {
		return protobufFrame("BOOKMARK", obj)
	}
	return jsonEvent("BOOKMARK", obj)
}

// tableBookmark shows an object that has nothing but its revision, as one row.
func (f *Framer) tableBookmark(ctx context.Context, m metav1.Object, obj runtime.Object) ([]byte, error) {
	empty := sqlstore.KV{Value: []byte(`{"metadata":{"name":""}}`)}
	cells, err := f.table.cells(ctx, []sqlstore.KV{empty}, false)
	if err != nil {
		return nil, err
	}
	row := cells[0]
	if row == nil {
		if row, err = f.table.plainCells(&empty); err != nil {
			return nil, err
		}
	}
	t := metav1.Table{
		TypeMeta: metav1.TypeMeta{Kind: "Table", APIVersion: f.out.As.GroupVersion().String()},
		ListMeta: metav1.ListMeta{ResourceVersion: m.GetResourceVersion()},
		Rows:     []metav1.TableRow{{Cells: row, Object: runtime.RawExtension{Object: obj}}},
	}
	if !f.headed {
		t.ColumnDefinitions, f.headed = f.table.definitions(), true
	}
	return jsonEvent("BOOKMARK", &t)
}

func jsonEvent(event string, obj any) ([]byte, error) {
	b, err := json.Marshal(obj)
	if err != nil {
		return nil, fmt.Errorf("encode event: %w", err)
	}
	return append(append(eventHead(event, len(b)+40), b...), "}\n"...), nil
}

// Failure is the event that ends a watch which cannot go on.
func (f *Framer) Failure(s metav1.Status) ([]byte, error) {
	s.Kind, s.APIVersion = "Status", "v1"
	if f.out.MediaType == wire.Protobuf {
		return protobufFrame("ERROR", &s)
	}
	return jsonEvent("ERROR", &s)
}

// Cells renders rows for Frame if a Table was requested.
func (f *Framer) Cells(ctx context.Context, rows []sqlstore.KV) (map[int64][]any, error) {
	if f.table == nil {
		return nil, nil
	}
	return f.table.cells(ctx, rows, false)
}
