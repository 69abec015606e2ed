package format

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"

	strictjson "sigs.k8s.io/json"
)

var jsonTypes = map[reflect.Kind]string{
	reflect.String: "a string", reflect.Slice: "an array", reflect.Struct: "an object", reflect.Map: "an object",
}

// decode reads a JSON file, and returns the paths of the fields that value lacks.
func (src *Source) decode(name string, value any) (unknown []string, err error) {
	text, err := src.text(name)
	if err != nil {
		return nil, err
	}
	position := func(offset int64) string {
		return fmt.Sprintf("%s:%d", src.display(name), 1+bytes.Count(text[:min(int(offset), len(text))], []byte("\n")))
	}
	problems, err := strictjson.UnmarshalStrict(text, value, strictjson.DisallowUnknownFields)
	if isSyntax, offset := strictjson.SyntaxErrorOffset(err); isSyntax {
		return nil, fmt.Errorf("%s: invalid JSON: %w", position(offset), err)
	}
	if wrong, ok := errors.AsType[*json.UnmarshalTypeError](err); ok {
		return nil, fmt.Errorf("%s: %s: expected %s, got %s",
			position(wrong.Offset), cmp.Or(wrong.Field, "top level"), jsonTypes[wrong.Type.Kind()], wrong.Value)
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", src.display(name), err)
	}
	for _, problem := range problems {
		if field, ok := errors.AsType[strictjson.FieldError](problem); ok {
			unknown = append(unknown, field.FieldPath())
		}
	}
	return unknown, nil
}
