package dump

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"encoding/json"
	"encoding/json/jsontext"
	"errors"
	"fmt"
	"io"
	"strings"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"kuberow/internal/base/jsonwalk"
)

// maxListDepth bounds lists within lists, because each level holds a copy of all that it contains.
const maxListDepth = 10

// document is a top-level value that is being read. Its items are passed on as soon as their kind is known.
type document struct {
	*file
	fields   map[string]json.RawMessage // without the contents of items
	header   Object                     // of the fields so far
	hasItems bool
	bare     bool // an array
	decoded  int  // fields, including repeated ones
	depth    int  // the number of lists around it

	// With sorted keys, the kind of a typed list follows its items. Those wait here, compressed. They cannot go
	// to a temporary file, because they may be Secrets.
	waiting    bytes.Buffer
	compressor *gzip.Writer
}

func (f *file) newDocument(depth int) *document {
	return &document{file: f, depth: depth, fields: map[string]json.RawMessage{}}
}

func (d *document) updateHeader() {
	text, _ := json.Marshal(d.fields) // the values are valid JSON
	d.header = Parse(text)
}

func (d *document) item(text []byte) error {
	d.hasItems = true
	d.pending = 0
	o := Parse(text)
	o.InList = true
	switch {
	case o.isList() && d.depth+1 == maxListDepth:
		return fmt.Errorf("lists of objects are nested more than %d levels deep", maxListDepth)
	case o.isList():
		return d.readJSON(bytes.NewReader(o.JSON), d.depth+1)
	case o.Kind != "" && o.APIVersion != "" && o.Metadata.Name != "":
		return d.Visit(o)
	case d.header.isList() && d.header.APIVersion != "":
		return d.typedItem(o)
	}
	if d.compressor == nil {
		d.compressor, _ = gzip.NewWriterLevel(&d.waiting, gzip.BestSpeed) // the level is valid
	}
	_, err := d.compressor.Write(append(o.JSON, '\n'))
	return err
}

// typedItem passes on an item, which by default has the type of its list.
func (d *document) typedItem(o Object) error {
	o.InList = true
	o.APIVersion = cmp.Or(o.APIVersion, d.header.APIVersion)
	o.Kind = cmp.Or(o.Kind, strings.TrimSuffix(d.header.Kind, "List"))
	if o.Kind == "" {
		o.APIVersion, o.Kind = d.ItemType.ToAPIVersionAndKind()
	}
	return d.Visit(o)
}

// finish passes on the remaining items of a list, or else the document itself.
func (d *document) finish() error {
	d.updateHeader()
	d.pending = 0
	switch {
	case d.header.isList(), d.hasItems && d.header.Kind == "" && !d.ItemType.Empty():
		err := d.eachWaiting(func(item []byte) error { return d.typedItem(Parse(item)) })
		if err == nil {
			d.endList()
		}
		return err
	case d.hasItems && d.header.Kind == "":
		return d.skip(errors.New("a list has items but no kind; the file may be truncated"))
	case d.hasItems: // an ordinary field of a custom resource
		if err := d.restoreItems(); err != nil {
			return err
		}
	}
	return d.Visit(d.header)
}

func (d *document) restoreItems() error {
	items := []byte("[")
	err := d.eachWaiting(func(item []byte) error {
		items = append(append(items, item...), ',')
		if len(items) > 2*MaxObjectSize {
			return ErrTooLarge
		}
		return nil
	})
	if errors.Is(err, ErrTooLarge) {
		d.header.TooLarge = true
		return nil
	}
	d.fields["items"] = append(bytes.TrimSuffix(items, []byte(",")), ']')
	d.updateHeader()
	return err
}

func (d *document) startBareList() {
	d.header = bareList
	d.bare = true
}

func (d *document) endList() {
	l := List{ItemType: d.ItemType, Bare: d.bare, Continued: d.header.Metadata.Continue != ""}
	if kind := strings.TrimSuffix(d.header.Kind, "List"); kind != "" {
		l.ItemType = schema.FromAPIVersionAndKind(d.header.APIVersion, kind)
	}
	if d.EndList != nil {
		d.EndList(l)
	}
}

func (d *document) eachWaiting(visit func([]byte) error) error {
	if d.compressor == nil {
		return nil
	}
	if err := d.compressor.Close(); err != nil {
		return err
	}
	in, err := gzip.NewReader(&d.waiting)
	if err != nil {
		return err
	}
	if err := eachValue(newDecoder(in), visit); !errors.Is(err, io.EOF) {
		return err
	}
	return nil
}

// eachValue visits the remaining values of an array and consumes its closing bracket. A stream ends with io.EOF.
func eachValue(in *jsontext.Decoder, visit func([]byte) error) error {
	return jsonwalk.EachRemaining(in, jsontext.KindBeginArray, func(string) error {
		value, err := in.ReadValue()
		if err != nil {
			return err
		}
		return visit(value.Clone())
	})
}
