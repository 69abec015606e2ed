package redact

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"

	"go.yaml.in/yaml/v2"

	"kuberow/internal/base/lazyregexp"
)

// Text can hold any number of JSON and YAML documents, whose strings can hold more. A document that has no Secret
// keeps its exact bytes.

const (
	// maxLayers and maxWork bound the decoding of one value. Text beyond them is hidden unread.
	maxLayers = 16
	maxWork   = 32 << 20

	// A YAML document beyond these is not parsed, because that takes many times its size in memory.
	maxYAMLBytes = 2 << 20
	maxYAMLDepth = 64
)

// The patterns for text that does not parse allow quotes at any depth of escaping.
const (
	colon          = `[\\"']*\s*:[\s\\"']*`
	kindPattern    = `kind` + colon + `Secret(List)?\b`
	versionPattern = `apiVersion` + colon + `[a-z0-9-]+(\.[a-z0-9-]+)+/v\w+`
	nextKey        = `(\\+[nr]|[\s\\"',])+`
)

var (
	separator = lazyregexp.New(`(?:^|[\r\n])\x{feff}?(---)(?:[ \t]|\r|(?m:$))`)
	jsonStart = lazyregexp.New(`^(?:[\s,\x{feff}]|#[^\r\n]*[\r\n])*[{\[]`)
	comment   = lazyregexp.New(`#[^\r\n]*`)

	secretKind = lazyregexp.New(kindPattern)
	secretData = lazyregexp.New(`(^|\W|\\[nrt])(data|stringData)` + colon)
	otherKind  = lazyregexp.New(versionPattern + nextKey + kindPattern + `|` + kindPattern + nextKey + versionPattern)
)

// text redacts the Secrets in a string, a stored value or a file.
func (r *redactor) text(text string) string {
	if r.observe != nil {
		r.observe(text)
	}
	if !mayHoldSecret(text) {
		return text
	}
	if r.work += len(text); r.layers == maxLayers || r.work > maxWork {
		return r.hide(text)
	}
	r.layers++
	defer func() { r.layers-- }()
	switch {
	case strings.HasPrefix(text, gzipMagic):
		return r.gzipped(text)
	case strings.Contains(text, "\x00"):
		return r.binary(text)
	}
	var out strings.Builder
	start := 0
	if strings.Contains(text, "---") {
		for _, match := range separator().FindAllStringSubmatchIndex(text, -1) {
			out.WriteString(r.documents(text[start:match[2]]) + "---")
			start = match[3]
		}
	}
	return out.String() + r.documents(text[start:])
}

// documents redacts the text between two separators: any number of JSON values, then at most one YAML document.
func (r *redactor) documents(text string) string {
	var out strings.Builder
	for {
		start := len(jsonStart().FindString(text)) - 1
		if start < 0 {
			break
		}
		var value any
		decoder := json.NewDecoder(strings.NewReader(text[start:]))
		decoder.UseNumber()
		if decoder.Decode(&value) != nil {
			break
		}
		end := start + int(decoder.InputOffset())
		out.WriteString(r.unparsed(text[:start]) + r.jsonDocument(text[start:end], value))
		text = text[end:]
	}
	return out.String() + r.yamlDocument(text)
}

func (r *redactor) jsonDocument(text string, value any) string {
	before := r.found
	value = r.walk(value, false)
	if r.found == before {
		return text
	}
	return string(encode(value))
}

// yamlDocument encodes a document again if it has a Secret. That drops its comments, which may repeat a value.
func (r *redactor) yamlDocument(text string) string {
	if !mayHoldSecret(text) {
		return text
	}
	value, ok := r.parseYAML(text)
	if !ok {
		return r.unparsed(text)
	}
	before := r.found
	r.unparsed(strings.Join(comment().FindAllString(text, -1), "\n")) // counts a Secret that is commented out
	value = r.walk(value, false)
	if r.found == before {
		return text
	}
	encoded, err := yaml.Marshal(value)
	if err != nil {
		return inPlaceOf(text, r.hide(text))
	}
	if !strings.HasSuffix(strings.TrimRight(text, " \t"), "\r") && !strings.Contains(text, "\r\n") {
		return lineStart(text) + string(encoded)
	}
	return strings.ReplaceAll(lineStart(text)+string(encoded), "\n", "\r\n")
}

// parseYAML succeeds only if the result is a map or a list that represents all of text.
func (r *redactor) parseYAML(text string) (any, bool) {
	if len(text) > maxYAMLBytes || r.aliases.Check([]byte(text)) != nil {
		return nil, false
	}
	var value any
	decoder := yaml.NewDecoder(strings.NewReader(text))
	decoder.SetStrict(true) // a repeated key would replace a value unseen
	if decoder.Decode(&value) != nil || !errors.Is(decoder.Decode(&nextDocument{}), io.EOF) {
		return nil, false
	}
	switch value.(type) {
	case map[any]any, []any:
		return withStringKeys(value, maxYAMLDepth)
	}
	return nil, false
}

// nextDocument is not decoded, because its aliases were not checked.
type nextDocument struct{}

// UnmarshalYAML implements yaml.Unmarshaler.
func (*nextDocument) UnmarshalYAML(func(any) error) error { return nil }

// withStringKeys converts YAML's maps to JSON's. It fails if a key has spaces or quotes and may hold a Secret, as
// when an error message quotes a manifest before a colon.
func withStringKeys(value any, depth int) (_ any, ok bool) {
	switch value := value.(type) {
	case map[any]any:
		object := make(map[string]any, len(value))
		for key, field := range value {
			name := fmt.Sprint(key)
			if depth == 0 || strings.ContainsAny(name, ` "`) && mayHoldSecret(name) {
				return nil, false
			}
			if object[name], ok = withStringKeys(field, depth-1); !ok {
				return nil, false
			}
		}
		return object, true
	case []any:
		for i := range value {
			if depth == 0 {
				return nil, false
			}
			if value[i], ok = withStringKeys(value[i], depth-1); !ok {
				return nil, false
			}
		}
	}
	return value, true
}

// unparsed handles a template, a script or prose. Where a Secret ends in such text is unknown, so all of it is hidden.
func (r *redactor) unparsed(text string) string {
	if strings.Contains(text, "Secret") && secretKind().MatchString(text) && secretData().MatchString(text) &&
		secretKind().MatchString(otherKind().ReplaceAllString(text, "")) {
		return inPlaceOf(text, r.hide(text))
	}
	return r.base64Runs(text)
}

// inPlaceOf keeps the separators before and after a document on their own lines.
func inPlaceOf(document, replacement string) string {
	return lineStart(document) + replacement + document[len(strings.TrimRight(document, "\r\n\ufeff")):]
}

// lineStart returns a line break if the document starts with white space, as it does after a separator.
func lineStart(document string) string {
	if strings.IndexAny(document, " \t\r\n") == 0 {
		return "\n"
	}
	return ""
}
