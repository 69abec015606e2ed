package wire

import (
	"bytes"
	"encoding/json"
	"strings"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/kubernetes/scheme"

	"kuberow/internal/base/yamllimit"
)

// object is any object as JSON has it, whatever it was sent as.
type object = map[string]any

const protobufType = "application/vnd.kubernetes.protobuf"

// Decode reads a body. It gives nil for what is no object, or of a kind that only its server knows.
func Decode(mediaType string, body []byte) any {
	switch {
	case len(bytes.TrimSpace(body)) == 0:
		return nil
	case mediaType == protobufType:
		o, kind, err := scheme.Codecs.UniversalDeserializer().Decode(body, nil, nil)
		if err != nil {
			return nil
		}
		o.GetObjectKind().SetGroupVersionKind(*kind)
		plain, err := runtime.DefaultUnstructuredConverter.ToUnstructured(o)
		if err != nil {
			return nil
		}
		return plain
	case strings.HasSuffix(mediaType, "yaml"):
		var err error
		if body, err = yamllimit.ToJSON(body); err != nil {
			return nil
		}
	case !strings.HasSuffix(mediaType, "json"):
		return nil
	}
	d := json.NewDecoder(bytes.NewReader(body))
	d.UseNumber()
	var v any
	if d.Decode(&v) != nil {
		return nil
	}
	return v
}

// at follows names into an object; nil where there is nothing.
func at(v any, names ...string) any {
	for _, name := range names {
		o, _ := v.(object)
		v = o[name]
	}
	return v
}

// text is a string in an object, "" where there is none.
func text(v any, names ...string) string {
	s, _ := at(v, names...).(string)
	return s
}

// items are the elements of a list in an object.
func items(v any, names ...string) []any {
	l, _ := at(v, names...).([]any)
	return l
}
