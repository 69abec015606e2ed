package redact

import (
	"bytes"
	"encoding/json"
	"encoding/json/jsontext"
	"slices"

	"kuberow/internal/base/jsonwalk"
)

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
	d := jsonwalk.NewDecoder([]byte(text))
	v, err := decodeValue(d, false)
	return v, err == nil && jsonwalk.AtEnd(d)
}

func decodeValue(d *jsontext.Decoder, isOpaque bool) (any, error) {
	switch kind := d.PeekKind(); {
	case isOpaque && (kind == '{' || kind == '['):
		value, err := d.ReadValue()
		return opaque(value.Clone()), err
	case kind == '{':
		object := map[string]any{}
		return object, jsonwalk.EachMember(d, func(name string) (err error) {
			object[name], err = decodeValue(d, slices.Contains(opaqueFields, name))
			return err
		})
	case kind == '[':
		items := []any{}
		err := jsonwalk.EachMember(d, func(string) error {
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
