package manifests

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"

	utiljson "k8s.io/apimachinery/pkg/util/json"

	"kuberow/internal/base/lazyregexp"
	"kuberow/internal/base/textfile"
	"kuberow/internal/base/yamllimit"
)

// A document is one YAML or JSON value of a file. Each is judged alone, so that splitting a file changes nothing.
type document struct {
	text  []byte
	value any
	err   error
}

// decodeText replaces invalid bytes, as kubectl does, so that a comment in a legacy encoding does no harm.
func decodeText(raw []byte) []byte {
	if text, err := textfile.Decode("", raw); err == nil {
		return text
	}
	return bytes.ToValidUTF8(raw, []byte("\uFFFD"))
}

var separator = lazyregexp.New(`(?m)^---(\s|$)`)

// documents omits the empty ones.
func documents(text []byte) (all []document) {
	if values, ok := jsonDocuments(text); ok {
		return values
	}
	start := 0
	lines := 0
	for _, next := range append(separator().FindAllIndex(text, -1), []int{len(text)}) {
		d := yamlDocument(text[start:next[0]], lines)
		if d.value != nil || d.err != nil {
			all = append(all, d)
		}
		start = next[0]
		lines += bytes.Count(d.text, []byte("\n"))
	}
	return all
}

func yamlDocument(text []byte, linesBefore int) document {
	d := document{text: text}
	encoded, err := yamllimit.ToJSON(text)
	if err == nil {
		d.err = utiljson.Unmarshal(encoded, &d.value)
		return d
	}
	// Parse again in its place, so that the error counts lines from the start of the file.
	if _, d.err = yamllimit.ToJSON(append(bytes.Repeat([]byte("\n"), linesBefore), text...)); d.err == nil {
		d.err = err
	}
	return d
}

// jsonDocuments reads a series of JSON values, which is not valid YAML.
func jsonDocuments(text []byte) (all []document, ok bool) {
	decoder := json.NewDecoder(bytes.NewReader(text))
	for {
		var raw json.RawMessage
		if err := decoder.Decode(&raw); err != nil {
			return all, errors.Is(err, io.EOF)
		}
		d := document{text: raw}
		d.err = utiljson.Unmarshal(raw, &d.value)
		all = append(all, d)
	}
}
