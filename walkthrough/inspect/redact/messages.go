package redact

import (
	"bytes"
	"encoding/json/jsontext"
	"slices"
	"strings"

	"kuberow/internal/base/jsonwalk"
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
	w := messageWalker{Decoder: jsonwalk.NewDecoder(value), inEvent: inEvent}
	if w.walk(nil) != nil || !jsonwalk.AtEnd(w.Decoder) {
		return value
	}
	var out []byte
	done := 0
	for _, m := range w.found {
		text, _ := jsontext.AppendUnquote(nil, value[m.start:m.end]) // invalid UTF-8 is replaced
		if hidden := rewrite(m.name, string(text)); hidden != string(text) {
			out = append(append(out, value[done:m.start]...), encode(hidden)...)
			done = m.end
		}
	}
	if out == nil {
		return value
	}
	return append(out, value[done:]...)
}

// A messageWalker finds the free text in a JSON value.
type messageWalker struct {
	*jsontext.Decoder
	inEvent bool
	found   []span // each with its field, and including its quotes
}

// leadsToFreeText reports whether isFreeText can hold for a path or a longer one.
func (w *messageWalker) leadsToFreeText(path []string) bool {
	return len(path) == 0 || path[0] == "status" || isFreeText(path, w.inEvent) ||
		len(path) < len(changeCause) && slices.Equal(path, changeCause[:len(path)])
}

func (w *messageWalker) walk(path []string) error {
	kind := w.PeekKind()
	if kind != '{' && kind != '[' || !w.leadsToFreeText(path) {
		value, err := w.ReadValue()
		if err == nil && kind == '"' && len(path) > 0 && isFreeText(path, w.inEvent) {
			end := int(w.InputOffset())
			w.found = append(w.found, span{strings.Join(path, "."), end - len(value), end})
		}
		return err
	}
	return jsonwalk.EachMember(w.Decoder, func(name string) error {
		if kind == '[' {
			return w.walk(path)
		}
		return w.walk(append(path, name))
	})
}
