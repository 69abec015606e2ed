package dump

import (
	"cmp"
	"encoding/json"
	"encoding/json/jsontext"
	"errors"
	"io"

	"kuberow/internal/base/jsonwalk"
)

// ErrNotAList reports a response, such as a proxy's, that must not be mistaken for an empty list.
var ErrNotAList = errors.New("the response is not a list of objects")

// Page is the metadata of a list response.
type Page struct{ ResourceVersion, Continue string }

// ReadPage calls visit for each item of an API server's response to a list request. It ignores the list's kind, which
// a CRD can choose freely, so the items may have no type.
func ReadPage(body io.Reader, visit func(Object) error) (page Page, err error) {
	in := newDecoder(body)
	hasItems := false
	if first, err := in.ReadToken(); first.Kind() != jsontext.KindBeginObject {
		return page, cmp.Or(err, ErrNotAList)
	}
	err = jsonwalk.EachRemaining(in, jsontext.KindBeginObject, func(name string) error {
		switch name {
		case "metadata":
			metadata, err := in.ReadValue()
			if err != nil {
				return err
			}
			return json.Unmarshal(metadata, &page)
		case "items":
			hasItems = true
			if open, err := openItems(in); !open {
				return err
			}
			return eachValue(in, func(item []byte) error { return visit(Parse(item)) })
		}
		return in.SkipValue()
	})
	if err == nil && !hasItems && page.ResourceVersion == "" {
		err = ErrNotAList
	}
	return page, err
}
