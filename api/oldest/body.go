package oldest

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"reflect"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/yaml"
)

// maxCopy exceeds the server's limit for an object. Only a proxied request can be longer, and it is not checked.
const maxCopy = 4 << 20

// A bodyCopy keeps what the server reads from a request.
type bodyCopy struct {
	io.ReadCloser
	data []byte
}

func (b *bodyCopy) Read(p []byte) (int, error) {
	n, err := b.ReadCloser.Read(p)
	if len(b.data) < maxCopy {
		b.data = append(b.data, p[:n]...)
	}
	return n, err
}

// decode returns what the client sent as partial objects of type t: one for each operation of a JSON patch, and
// otherwise just one. The other kinds of patch have the shape of the object.
func (r *request) decode(t reflect.Type) ([]map[string]any, error) {
	var document map[string]any
	var err error
	switch {
	case strings.HasPrefix(r.contentType, string(types.JSONPatchType)):
		return decodeJSONPatch(r.body.data)
	case strings.HasPrefix(r.contentType, runtime.ContentTypeProtobuf):
		document, err = decodeProtobuf(r.body.data, t)
	case json.Valid(r.body.data):
		err = json.Unmarshal(r.body.data, &document)
	default:
		err = yaml.Unmarshal(r.body.data, &document)
	}
	return []map[string]any{document}, err
}

func decodeProtobuf(body []byte, t reflect.Type) (map[string]any, error) {
	var envelope runtime.Unknown
	if err := envelope.Unmarshal(bytes.TrimPrefix(body, []byte("k8s\x00"))); err != nil {
		return nil, err
	}
	obj, ok := reflect.New(t.Elem()).Interface().(interface{ Unmarshal([]byte) error })
	if !ok {
		return nil, fmt.Errorf("%s has no protobuf encoding", t)
	}
	if err := obj.Unmarshal(envelope.Raw); err != nil {
		return nil, err
	}
	return runtime.DefaultUnstructuredConverter.ToUnstructured(obj)
}

// decodeJSONPatch wraps each value in one map for each segment of its path, so a list becomes a map of indexes.
func decodeJSONPatch(body []byte) (documents []map[string]any, err error) {
	var operations []struct {
		Op, Path string
		Value    any
	}
	if err := json.Unmarshal(body, &operations); err != nil {
		return nil, err
	}
	for _, operation := range operations {
		if operation.Op != "add" && operation.Op != "replace" {
			continue
		}
		value := operation.Value
		for _, segment := range slices.Backward(strings.Split(operation.Path, "/")[1:]) {
			value = map[string]any{segment: value}
		}
		if document, ok := value.(map[string]any); ok {
			documents = append(documents, document)
		}
	}
	return documents, nil
}
