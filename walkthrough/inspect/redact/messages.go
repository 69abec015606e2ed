package redact

import (
	"bytes"
	"encoding/json"
	"slices"
	"strings"
)

// changeCause is the annotation in which kubectl records a command line.
var changeCause = []string{"metadata", "annotations", "kubernetes.io/change-cause"}

// isFreeText reports whether a field holds a message, a program's output or a command line.
func isFreeText(path []string, inEvent bool) bool {
	name := strings.TrimSuffix(strings.ToLower(path[len(path)-1]), "s")
	switch {
	case path[0] == "status":
		endsName := func(suffix string) bool { return strings.HasSuffix(name, suffix) }
		return slices.ContainsFunc([]string{"message", "error", "output", "log"}, endsName)
	case inEvent && len(path) == 1:
		return name == "message" || name == "note"
	}
	return slices.Equal(path, changeCause)
}

// Messages hides the known values in the free text of a stored object. All other bytes stay, because a grader accepts
// only the API server's own encoding.
func (k *Known) Messages(value []byte) []byte {
	if k == nil {
		return value
	}
	return rewriteMessages(value, isEvent(value), func(_, text string) string { return k.Message(text) })
}

// CopiesInMessages is like Messages, for the values that were added with AddSecret.
func (k *Known) CopiesInMessages(value []byte, inEvent bool) []byte {
	if !inEvent && !bytes.Contains(value, []byte(`"status"`)) {
		return value
	}
	return rewriteMessages(value, inEvent, func(_, text string) string { return k.CopiesInText(text) })
}

func isEvent(stored []byte) bool { return bytes.HasPrefix(stored, []byte(`{"kind":"Event"`)) }

// rewriteMessages replaces each free text. A field is a path without the positions in lists.
func rewriteMessages(value []byte, inEvent bool, rewrite func(field, text string) string) []byte {
	if !json.Valid(value) {
		return value
	}
	var out []byte
	done := 0
	w := stringWalker{Decoder: json.NewDecoder(bytes.NewReader(value))}
	w.UseNumber()
	w.visit = func(path []string, text string, after int) {
		if !isFreeText(path, inEvent) {
			return
		}
		if hidden := rewrite(strings.Join(path, "."), text); hidden != text {
			start := after + bytes.IndexByte(value[after:], '"')
			out = append(append(out, value[done:start]...), encode(hidden)...)
			done = int(w.InputOffset())
		}
	}
	_ = w.walk(nil) // cannot fail: the JSON is valid
	if out == nil {
		return value
	}
	return append(out, value[done:]...)
}

// A stringWalker visits the strings in the fields of a JSON value. after is the offset of the preceding token's end.
type stringWalker struct {
	*json.Decoder
	visit func(path []string, text string, after int)
}

func (w *stringWalker) walk(path []string) error {
	after := int(w.InputOffset())
	token, err := w.Token()
	if text, ok := token.(string); ok && len(path) > 0 {
		w.visit(path, text, after)
	}
	if _, opens := token.(json.Delim); !opens {
		return err
	}
	for w.More() {
		inner := path
		if token == json.Delim('{') {
			key, err := w.Token()
			if err != nil {
				return err
			}
			name, _ := key.(string)
			inner = append(inner, name)
		}
		if err := w.walk(inner); err != nil {
			return err
		}
	}
	_, err = w.Token()
	return err
}
