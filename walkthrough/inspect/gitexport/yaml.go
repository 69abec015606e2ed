package gitexport

import (
	"bytes"
	"encoding/binary"
	"maps"
	"slices"
	"strings"

	"go.yaml.in/yaml/v2"
)

// A yamlWriter returns the same text as yaml.Marshal, but faster for similar objects. Most of their lines repeat, so it
// has the library encode each distinct field once, and only assembles the blocks. The zero value is ready to use.
type yamlWriter struct {
	texts  map[yamlField]string
	orders map[string][]string // the library's order for a set of keys
	cached int                 // bytes in both maps

	out []byte
	err error
}

// A yamlField is a key with its value, or a list's item. The depth decides the indentation and where lines are folded.
type yamlField struct {
	depth  int
	key    string
	isItem bool
	value  any
}

const (
	maxCachedYAML = 16 << 20
	cacheOverhead = 128 // of an entry
	maxYAMLDepth  = 16  // below this, values are encoded whole, because each call must repeat the enclosing levels
)

// marshal takes the result of decoding JSON.
func (w *yamlWriter) marshal(object map[string]any) ([]byte, error) {
	if len(object) == 0 {
		return yaml.Marshal(object)
	}
	if w.texts == nil || w.cached > maxCachedYAML {
		*w = yamlWriter{texts: map[yamlField]string{}, orders: map[string][]string{}}
	}
	w.out = w.out[:0]
	w.writeMap(object, 0)
	return bytes.Clone(w.out), w.err
}

func (w *yamlWriter) writeMap(object map[string]any, depth int) {
	for _, key := range w.order(object) {
		value := object[key]
		members := membersOf(value)
		items, _ := value.([]any)
		if len(members)+len(items) == 0 || depth >= maxYAMLDepth || !w.writeHeading(key, depth) {
			w.out = append(w.out, w.text(yamlField{depth: depth, key: key, value: value})...)
			continue
		}
		w.writeObject(value, depth+1)
		for _, item := range items {
			w.writeItem(item, depth)
		}
	}
}

// writeObject reuses the text of a section. It writes nothing for a value that is no object.
func (w *yamlWriter) writeObject(v any, depth int) {
	s, isSection := v.(*section)
	if isSection && s.yaml != nil && s.depth == depth {
		w.out = append(w.out, s.yaml...)
		return
	}
	start := len(w.out)
	w.writeMap(membersOf(v), depth)
	if isSection {
		s.yaml = bytes.Clone(w.out[start:])
		s.depth = depth
	}
}

// writeHeading writes the line that starts a block. It reports false for a key that needs lines of its own.
func (w *yamlWriter) writeHeading(key string, depth int) bool {
	heading := strings.TrimSuffix(w.text(yamlField{depth: depth, key: key}), " null\n")
	if strings.HasPrefix(strings.TrimLeft(heading, " "), "? ") {
		return false
	}
	w.out = append(w.out, heading...)
	w.out = append(w.out, '\n')
	return true
}

func (w *yamlWriter) writeItem(item any, depth int) {
	if len(membersOf(item)) == 0 {
		w.out = append(w.out, w.text(yamlField{depth: depth, isItem: true, value: item})...)
		return
	}
	dash := len(w.out) + 2*depth // in the indentation of the first member
	w.writeObject(item, depth+1)
	if w.err == nil {
		w.out[dash] = '-'
	}
}

// digits is a string that YAML always puts in double quotes. Each file has another, so it is not worth a library call.
type digits string

// emptyMap stands for a map without members, which cannot be part of a key.
type emptyMap struct{}

func (w *yamlWriter) text(f yamlField) string {
	if members := membersOf(f.value); members != nil && len(members) == 0 {
		f.value = emptyMap{}
	}
	switch v := f.value.(type) {
	case digits:
		f.value = nil
		return strings.TrimSuffix(w.text(f), "null\n") + `"` + string(v) + "\"\n"
	case nil, bool, int64, string, emptyMap: // not float64, whose two zeros are equal
	default:
		return w.encode(f)
	}
	text, ok := w.texts[f]
	if !ok {
		text = w.encode(f)
		w.texts[f] = text
		w.cached += 2*len(text) + cacheOverhead
	}
	return text
}

// encode nests a field in maps to give it its depth, and removes their lines from the result.
func (w *yamlWriter) encode(f yamlField) string {
	document := yaml.MapSlice{{Key: f.key, Value: f.value}}
	enclosing := f.depth
	if f.isItem {
		document = yaml.MapSlice{{Key: "a", Value: []any{f.value}}}
		enclosing++
	}
	for range f.depth {
		document = yaml.MapSlice{{Key: "a", Value: document}}
	}
	text, err := yaml.Marshal(document)
	if err != nil {
		w.err = err
	}
	for range enclosing {
		_, text, _ = bytes.Cut(text, []byte("\n"))
	}
	return string(text)
}

// order returns the keys as the library sorts them, which compares the numbers in them by value.
func (w *yamlWriter) order(object map[string]any) []string {
	keys := slices.AppendSeq(make([]string, 0, len(object)), maps.Keys(object))
	if len(keys) < 2 {
		return keys
	}
	slices.Sort(keys)
	set := make([]byte, 0, 512)
	for _, key := range keys {
		set = binary.AppendUvarint(set, uint64(len(key)))
		set = append(set, key...)
	}
	if order, ok := w.orders[string(set)]; ok {
		return order
	}
	var order []string
	probes := map[string]orderProbe{}
	for _, key := range keys {
		probes[key] = func() { order = append(order, key) }
	}
	if _, err := yaml.Marshal(probes); err != nil {
		w.err = err
	}
	w.orders[string(set)] = order
	w.cached += 2*len(set) + len(keys)*cacheOverhead
	return order
}

// An orderProbe is a value that reports when it is encoded.
type orderProbe func()

func (p orderProbe) MarshalYAML() (any, error) {
	p()
	return 0, nil
}
