package redact

import (
	"bytes"
	"encoding/json"
	"encoding/json/jsontext"
	"errors"
	"io"
	"slices"
)

// newDecoder accepts what package json accepts.
func newDecoder(text []byte) *jsontext.Decoder {
	return jsontext.NewDecoder(bytes.NewBuffer(text), jsontext.AllowDuplicateNames(true), jsontext.AllowInvalidUTF8(true))
}

// eachMember reads an object or an array. read must consume one value, whose name in an array is empty.
func eachMember(d *jsontext.Decoder, read func(name string) error) error {
	opening, err := d.ReadToken()
	isObject := opening.Kind() == '{'
	for err == nil && d.PeekKind() != '}' && d.PeekKind() != ']' {
		name := ""
		if isObject {
			token, err := d.ReadToken()
			if err != nil {
				return err
			}
			name = token.String()
		}
		err = read(name)
	}
	if err == nil {
		_, err = d.ReadToken()
	}
	return err
}

// An opaque is the JSON of one of opaqueFields. Most objects have no credentials, so it is never decoded.
type opaque []byte

// MarshalJSON sorts the keys, as for the rest of the object.
func (o opaque) MarshalJSON() ([]byte, error) {
	var v any
	decoder := json.NewDecoder(bytes.NewReader(o))
	decoder.UseNumber()
	if err := decoder.Decode(&v); err != nil {
		return nil, err
	}
	return json.Marshal(v)
}

// decodeForSearch decodes like package json with UseNumber, except for opaqueFields.
func decodeForSearch(text string) (v any, isJSON bool) {
	d := newDecoder([]byte(text))
	v, err := decodeValue(d, false)
	return v, err == nil && atEnd(d)
}

func atEnd(d *jsontext.Decoder) bool {
	_, err := d.ReadToken()
	return errors.Is(err, io.EOF)
}

func decodeValue(d *jsontext.Decoder, isOpaque bool) (any, error) {
	switch kind := d.PeekKind(); {
	case isOpaque && (kind == '{' || kind == '['):
		value, err := d.ReadValue()
		return opaque(value.Clone()), err
	case kind == '{':
		object := map[string]any{}
		return object, eachMember(d, func(name string) (err error) {
			object[name], err = decodeValue(d, slices.Contains(opaqueFields, name))
			return err
		})
	case kind == '[':
		items := []any{}
		err := eachMember(d, func(string) error {
			item, err := decodeValue(d, false)
			items = append(items, item)
			return err
		})
		return items, err
	}
	switch token, err := d.ReadToken(); {
	case err != nil || token.Kind() == 'n':
		return nil, err
	case token.Kind() == '"':
		return token.String(), nil
	case token.Kind() == '0':
		return json.Number(token.String()), nil
	default:
		return token.Bool(), nil
	}
}
