package dump

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"errors"
	"io"
	"strings"
)

// header identifies a document. It is empty if the document is not a Kubernetes object.
type header struct {
	APIVersion, Kind string
	Metadata         struct{ Name string }
}

func headerOf(text []byte) (h header) {
	_ = json.Unmarshal(text, &h) // fields of the wrong type stay empty
	return h
}

// isList is false for an object whose kind happens to end in List, such as an AccessList.
func (h header) isList() bool { return strings.HasSuffix(h.Kind, "List") && h.Metadata.Name == "" }

// document is a top-level value that is being read. Its items are passed on as soon as their kind is known.
type document struct {
	visit    func(Object) error
	fields   map[string]json.RawMessage // other than items
	header   header                     // of the fields so far
	hasItems bool

	// With sorted keys, the kind of a typed list follows its items. Those wait here, compressed. They cannot go
	// to a temporary file, because they may be Secrets.
	waiting    bytes.Buffer
	compressor *gzip.Writer
}

func newDocument(visit func(Object) error) *document {
	return &document{visit: visit, fields: map[string]json.RawMessage{}}
}

// encode returns the fields as JSON, and updates the header.
func (d *document) encode() []byte {
	text, _ := json.Marshal(d.fields) // the values are valid JSON
	d.header = headerOf(text)
	return text
}

func (d *document) item(text []byte) error {
	d.hasItems = true
	switch h := headerOf(text); {
	case h.isList():
		return readJSON(bytes.NewReader(text), d.visit)
	case h.Kind != "" && h.APIVersion != "" && h.Metadata.Name != "":
		return d.visit(Object{h.APIVersion, h.Kind, text})
	case d.header.isList() && d.header.APIVersion != "":
		return d.typedItem(text)
	}
	if d.compressor == nil {
		d.compressor, _ = gzip.NewWriterLevel(&d.waiting, gzip.BestSpeed) // the level is valid
	}
	_, err := d.compressor.Write(append(text, '\n'))
	return err
}

func (d *document) typedItem(text []byte) error {
	return d.visit(Object{d.header.APIVersion, strings.TrimSuffix(d.header.Kind, "List"), text})
}

// finish passes on the remaining items of a list, or else the document itself.
func (d *document) finish() error {
	text := d.encode()
	switch {
	case d.header.isList():
		return d.eachWaiting(d.typedItem)
	case d.hasItems && d.header.Kind == "":
		return errors.New("a list has items but no kind; the file may be truncated")
	case d.hasItems: // an ordinary field of a custom resource
		var items [][]byte
		if err := d.eachWaiting(func(item []byte) error { items = append(items, item); return nil }); err != nil {
			return err
		}
		d.fields["items"] = json.RawMessage("[" + string(bytes.Join(items, []byte(","))) + "]")
		text = d.encode()
	}
	return d.visit(Object{d.header.APIVersion, d.header.Kind, text})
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
	if err := eachValue(json.NewDecoder(in), visit); !errors.Is(err, io.EOF) {
		return err
	}
	return nil
}

// eachValue visits the remaining values of an array and consumes its closing bracket. A stream ends with io.EOF.
func eachValue(in *json.Decoder, visit func([]byte) error) error {
	for in.More() {
		var value json.RawMessage
		if err := in.Decode(&value); err != nil {
			return err
		}
		if err := visit(value); err != nil {
			return err
		}
	}
	_, err := in.Token()
	return err
}
