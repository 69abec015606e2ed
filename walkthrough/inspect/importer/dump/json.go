package dump

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
)

// readJSON reads any number of concatenated documents.
func (f *file) readJSON(r io.Reader, depth int) error {
	for in := json.NewDecoder(r); ; {
		first, err := in.Token()
		if errors.Is(err, io.EOF) {
			return nil
		} else if err == nil {
			err = f.newDocument(depth).decode(in, first)
		}
		switch {
		case errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF):
			return errors.New("the JSON is truncated")
		case errors.As(err, new(*json.SyntaxError)):
			return fmt.Errorf("invalid JSON after byte %d: %w", in.InputOffset(), err)
		case err != nil:
			return err
		}
	}
}

// decode reads the rest of a document after its first token.
func (d *document) decode(in *json.Decoder, first json.Token) error {
	if first == json.Delim('[') { // as jq .items prints it
		d.startBareList()
		err := eachValue(in, d.item)
		if err == nil {
			d.endList()
		}
		return err
	}
	if first != json.Delim('{') {
		return d.Visit(Object{})
	}
	if err := eachField(in, func(name string) error { return d.decodeField(in, name) }); err != nil {
		return err
	}
	return d.finish()
}

// eachField has decode consume the value of each remaining field of an object, and consumes the closing brace.
func eachField(in *json.Decoder, decode func(name string) error) error {
	for in.More() {
		name, err := in.Token()
		if err == nil {
			err = decode(fmt.Sprint(name))
		}
		if err != nil {
			return err
		}
	}
	_, err := in.Token()
	return err
}

// openItems consumes the first token of the field items, and reports whether it opens an array. It may be null.
func openItems(in *json.Decoder) (bool, error) {
	switch first, err := in.Token(); {
	case err != nil || first == nil:
		return false, err
	case first != json.Delim('['):
		return false, errors.New("the top-level field items is not a list")
	}
	return true, nil
}

func (d *document) decodeField(in *json.Decoder, name string) error {
	d.decoded++
	if d.decoded > maxTopLevelFields {
		return errTooManyFields
	}
	if name != "items" {
		var value json.RawMessage
		err := in.Decode(&value)
		d.fields[name] = value
		return err
	}
	if open, err := openItems(in); !open {
		return err
	}
	d.fields[name] = json.RawMessage("[]") // in case this is a custom resource; see finish
	d.updateHeader()
	return eachValue(in, d.item)
}
