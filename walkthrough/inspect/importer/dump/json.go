package dump

import (
	"encoding/json"
	"encoding/json/jsontext"
	"errors"
	"fmt"
	"io"

	"kuberow/internal/base/jsonwalk"
)

// newDecoder accepts what encoding/json does. Unlike its decoder, it tells truncated input from a syntax error.
func newDecoder(r io.Reader) *jsontext.Decoder {
	return jsontext.NewDecoder(r, jsontext.AllowDuplicateNames(true), jsontext.AllowInvalidUTF8(true))
}

// readJSON reads any number of concatenated documents.
func (f *file) readJSON(r io.Reader, depth int) error {
	for in := newDecoder(r); ; {
		first, err := in.ReadToken()
		if errors.Is(err, io.EOF) {
			return nil
		} else if err == nil {
			err = f.newDocument(depth).decode(in, first.Kind())
		}
		syntax, isSyntax := errors.AsType[*jsontext.SyntacticError](err)
		switch {
		case errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF):
			return errors.New("the JSON is truncated")
		case isSyntax:
			return fmt.Errorf("invalid JSON after byte %d: %w", syntax.ByteOffset, syntax.Err)
		case err != nil:
			return err
		}
	}
}

// decode reads the rest of a document after its first token.
func (d *document) decode(in *jsontext.Decoder, first jsontext.Kind) error {
	if first == jsontext.KindBeginArray { // as jq .items prints it
		d.startBareList()
		err := eachValue(in, d.item)
		if err == nil {
			d.endList()
		}
		return err
	}
	if first != jsontext.KindBeginObject {
		return d.Visit(Object{})
	}
	err := jsonwalk.EachRemaining(in, first, func(name string) error { return d.decodeField(in, name) })
	if err != nil {
		return err
	}
	return d.finish()
}

// openItems consumes the first token of the field items, and reports whether it opens an array. It may be null.
func openItems(in *jsontext.Decoder) (bool, error) {
	switch first, err := in.ReadToken(); {
	case err != nil || first.Kind() == jsontext.KindNull:
		return false, err
	case first.Kind() != jsontext.KindBeginArray:
		return false, errors.New("the top-level field items is not a list")
	}
	return true, nil
}

func (d *document) decodeField(in *jsontext.Decoder, name string) error {
	d.decoded++
	if d.decoded > maxTopLevelFields {
		return errTooManyFields
	}
	if name != "items" {
		value, err := in.ReadValue()
		d.fields[name] = value.Clone()
		return err
	}
	if open, err := openItems(in); !open {
		return err
	}
	d.fields[name] = json.RawMessage("[]") // in case this is a custom resource; see finish
	d.updateHeader()
	return eachValue(in, d.item)
}
