// Package jsonwalk reads JSON one member at a time, so that a caller can skip or cache what it need not decode.
package jsonwalk

import (
	"bytes"
	"encoding/json/jsontext"
	"errors"
	"io"
)

// NewDecoder accepts what package json accepts. The values that it reads are parts of text.
func NewDecoder(text []byte) *jsontext.Decoder {
	return jsontext.NewDecoder(bytes.NewBuffer(text), jsontext.AllowDuplicateNames(true), jsontext.AllowInvalidUTF8(true))
}

// EachMember reads an object or an array. read must consume one value, whose name in an array is empty.
func EachMember(d *jsontext.Decoder, read func(name string) error) error {
	opening, err := d.ReadToken()
	if err != nil {
		return err
	}
	return EachRemaining(d, opening.Kind(), read)
}

// EachRemaining is EachMember for a caller that has read the opening token.
func EachRemaining(d *jsontext.Decoder, opening jsontext.Kind, read func(name string) error) error {
	for d.PeekKind() != '}' && d.PeekKind() != ']' {
		name := ""
		if opening == '{' {
			token, err := d.ReadToken()
			if err != nil {
				return err
			}
			name = token.String()
		}
		if err := read(name); err != nil {
			return err
		}
	}
	_, err := d.ReadToken()
	return err
}

// AtEnd reports whether nothing follows the values that were read.
func AtEnd(d *jsontext.Decoder) bool {
	_, err := d.ReadToken()
	return errors.Is(err, io.EOF)
}
