package dump

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
)

// Page is the metadata of a list response.
type Page struct{ ResourceVersion, Continue string }

// ReadPage calls visit for each item of an API server's response to a list request.
func ReadPage(body io.Reader, visit func(Object) error) (page Page, err error) {
	in, d := json.NewDecoder(body), newDocument(visit)
	first, err := in.Token()
	if err == nil {
		err = d.decode(in, first)
	}
	if err == nil && d.fields["metadata"] != nil {
		err = json.Unmarshal(d.fields["metadata"], &page)
	}
	return page, err
}

// readJSON reads any number of concatenated documents.
func readJSON(r io.Reader, visit func(Object) error) error {
	for in := json.NewDecoder(r); ; {
		first, err := in.Token()
		if errors.Is(err, io.EOF) {
			return nil
		} else if err == nil {
			err = newDocument(visit).decode(in, first)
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
		d.header = Object{APIVersion: "v1", Kind: "List"}
		return eachValue(in, d.item)
	}
	if first != json.Delim('{') {
		return d.visit(Object{})
	}
	for in.More() {
		name, err := in.Token()
		if err == nil {
			err = d.decodeField(in, fmt.Sprint(name))
		}
		if err != nil {
			return err
		}
	}
	if _, err := in.Token(); err != nil {
		return err
	}
	return d.finish()
}

func (d *document) decodeField(in *json.Decoder, name string) error {
	if name != "items" {
		var value json.RawMessage
		err := in.Decode(&value)
		d.fields[name] = value
		return err
	}
	switch first, err := in.Token(); {
	case err != nil || first == nil:
		return err
	case first != json.Delim('['):
		return errors.New("the top-level field items is not a list")
	}
	d.fields[name] = json.RawMessage("[]") // in case this is a custom resource; see finish
	d.updateHeader()
	return eachValue(in, d.item)
}
