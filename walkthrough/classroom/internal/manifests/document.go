package manifests

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"unicode/utf8"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
	utiljson "k8s.io/apimachinery/pkg/util/json"
	utilyaml "k8s.io/apimachinery/pkg/util/yaml"

	"kuberow/internal/base/lazyregexp"
	"kuberow/internal/base/yamllimit"
)

// A document is one YAML or JSON value of a file. Each is judged alone, so that splitting a file changes nothing.
type document struct {
	text        []byte
	linesBefore int
	value       any
	err         error
}

// decodeText decodes a file as kubectl does. It replaces invalid bytes, unless the file has UTF-8's byte order mark.
func decodeText(raw []byte) []byte {
	text, _, _ := transform.Bytes(unicode.BOMOverride(unicode.UTF8.NewDecoder()), raw) // these decoders do not fail
	return text
}

// withoutNULs makes the words of UTF-16 without a byte order mark visible, so that such a manifest is reported.
func withoutNULs(text []byte) []byte { return bytes.ReplaceAll(text, []byte{0}, nil) }

var (
	restOfLine = lazyregexp.New(`^[ \t\r]*\n?`)
	// separatorWithCR is one that kubectl misses or rejects, because a CR alone ends a line next to it.
	separatorWithCR = lazyregexp.New(`(?m)\r---\s|^---\r[^\r\n]`)

	errEncoding = errors.New("it has a NUL or invalid UTF-8; save it as UTF-8")
)

// documents splits a text as kubectl does, and omits the empty documents.
func documents(text []byte) []document {
	all, end, ok := jsonDocuments(text)
	if ok {
		return all
	}
	if len(all) == 1 && utilyaml.IsJSONBuffer(text) { // YAML may follow one JSON object
		end += len(restOfLine().Find(text[end:]))
	} else {
		all = nil
		end = 0
	}
	reader := utilyaml.NewYAMLReader(bufio.NewReader(bytes.NewReader(text[end:])))
	for lines := bytes.Count(text[:end], []byte("\n")); ; {
		next, err := reader.Read()
		if errors.Is(err, io.EOF) {
			return all
		}
		if err != nil { // an invalid separator, after which kubectl reads nothing
			parts := bytes.SplitN(text, []byte("\n"), lines+1)
			return append(all, document{text: parts[len(parts)-1], err: err})
		}
		d := yamlDocument(next, lines)
		if d.value != nil || d.err != nil {
			all = append(all, d)
		}
		lines += bytes.Count(next, []byte("\n")) + 1 // the reader drops the separator
	}
}

func yamlDocument(text []byte, linesBefore int) document {
	d := document{text: text, linesBefore: linesBefore}
	encoded, err := yamllimit.ToJSON(text)
	if err == nil {
		d.err = utiljson.Unmarshal(encoded, &d.value)
		return d
	}
	if !utf8.Valid(text) || bytes.IndexByte(text, 0) >= 0 {
		d.err = errEncoding
		return d
	}
	if _, d.err = yamllimit.ToJSON(d.inPlace()); d.err == nil {
		d.err = err
	}
	return d
}

// inPlace returns the text after empty lines, so that a parser counts lines from the start of the file. Each part of a
// joined file may have a byte order mark, which a parser accepts only at the start.
func (d *document) inPlace() []byte {
	return append(bytes.Repeat([]byte("\n"), d.linesBefore), bytes.TrimPrefix(d.text, []byte("\uFEFF"))...)
}

// jsonDocuments reads a series of JSON values, which is not valid YAML. They end at an offset, and ok means that
// nothing follows.
func jsonDocuments(text []byte) (all []document, end int, ok bool) {
	decoder := json.NewDecoder(bytes.NewReader(text))
	var start, lines int
	for {
		var raw json.RawMessage
		if err := decoder.Decode(&raw); err != nil {
			return all, end, errors.Is(err, io.EOF)
		}
		previous := start
		end = int(decoder.InputOffset())
		start = end - len(raw)
		lines += bytes.Count(text[previous:start], []byte("\n"))
		d := document{text: raw, linesBefore: lines}
		d.err = utiljson.Unmarshal(raw, &d.value)
		all = append(all, d)
	}
}
