package dump

import (
	"bytes"
	"errors"
)

// Decoded, an object can take a hundred times the memory of its text. These limits are checked on the text, and are
// above anything that etcd would have stored.
const (
	// MaxObjectSize bounds an object's JSON without spaces.
	MaxObjectSize = 2 << 20
	// maxNestedObjects bounds the objects within it: {} is two bytes, but 400 as a container.
	maxNestedObjects = 250_000
	// maxYAMLValues bounds what the YAML parser holds at once. That can be a whole list in flow style.
	maxYAMLValues = 1_000_000
	// maxTopLevelFields bounds the fields of a document, which are collected before its size is known.
	maxTopLevelFields = 10_000
)

// ErrTooLarge is the reason for skipping an object that exceeds these limits.
var ErrTooLarge = errors.New("too large: an object may have 1.5 MiB as JSON, and 250,000 objects within it")

var errTooManyFields = errors.New("a document has more than 10,000 top-level fields")

func jsonTooLarge(text []byte) bool {
	if len(text) <= maxNestedObjects {
		return false
	}
	return len(text)-bytes.Count(text, []byte(" ")) > MaxObjectSize || bytes.Count(text, []byte("{")) > maxNestedObjects
}

// yamlTooLarge estimates the number of keys and values from the characters that can begin or separate them.
func yamlTooLarge(text []byte) bool {
	if len(text) <= maxYAMLValues {
		return false
	}
	values := 0
	for line := range bytes.Lines(text) {
		line = bytes.TrimSpace(line)
		separators := 0
		for _, separator := range []string{",", "[", "{", "- "} {
			separators += bytes.Count(line, []byte(separator))
		}
		keys := bytes.Count(line, []byte(":"))
		values += keys + max(separators, min(len(line), 1))
	}
	return values > maxYAMLValues
}
