package recording

import (
	"fmt"
	"slices"
	"strings"

	"kuberow/golden/internal/varying"
	"kuberow/internal/base/lazyregexp"
)

// The schema of a CRD can have ten thousand lines, so an update folds each of its parts to a hash. A replay folds
// whichever parts the file has as hashes. The choice of parts can therefore change, but hashOf cannot.

const (
	largestPart   = 200 // fields; a larger part is divided, so that a failure points closer to the change
	largestListed = 20  // fields of a changed part that a report shows
)

var (
	schemaKey  = lazyregexp.New(`^spec\.versions\[\d+\]\.schema\.openAPIV3Schema$`)
	foldedText = lazyregexp.New(`^<hash [0-9a-f]{12}>$`)
)

func (l line) isFolded() bool {
	return strings.HasPrefix(l.text, "<hash ") && foldedText().MatchString(l.text)
}

// hashOf takes the fields of a run at or below a key. It ignores masks, because a constant may get one elsewhere.
func hashOf(key string, fields []line) string {
	var b strings.Builder
	for _, l := range fields {
		value := l.raw
		if value == "" {
			value = l.text
		}
		fmt.Fprintf(&b, "%s %t %q\n", l.key[len(key):], l.typed, value)
	}
	return "<hash " + hash(b.String()) + ">"
}

// fold replaces the fields at or below each of some keys with their hash.
func fold(fields []line, keys map[string]bool, asSent func(line) line) (lines []line) {
	if len(keys) == 0 {
		return fields
	}
	places := map[string]int{}
	for _, l := range fields {
		key := enclosing(l.key, keys)
		if key == "" {
			lines = append(lines, l)
			continue
		}
		if _, found := places[key]; !found {
			places[key] = len(lines)
			lines = append(lines, line{key: key})
		}
		lines[places[key]].folded = append(lines[places[key]].folded, asSent(l))
	}
	for key, i := range places {
		lines[i].text = hashOf(key, lines[i].folded)
	}
	return lines
}

// enclosing returns the one of some keys that is the given key or above it, or "".
func enclosing(key string, keys map[string]bool) string {
	for key != "" && !keys[key] {
		key = key[:max(0, strings.LastIndexAny(key, ".["))]
	}
	return key
}

// foldedLike folds the parts of a run's body that the recorded one has as hashes.
func foldedLike(want, got []line) []line {
	keys := map[string]bool{}
	for _, l := range want {
		if l.isFolded() {
			keys[l.key] = true
		}
	}
	return fold(got, keys, func(l line) line { return l })
}

// contents shows what a small part of a schema is now.
func (l line) contents() (lines []string) {
	if len(l.folded) == 0 || len(l.folded) > largestListed {
		return nil
	}
	for _, field := range l.folded {
		field.key = "..." + strings.TrimPrefix(field.key[len(l.key):], ".")
		lines = append(lines, prefixed(indent, field.fieldLines())...)
	}
	return lines
}

// foldSchemas leaves out of a merged request's hashes what is masked, and what the user has edited in the recorded one,
// which may be nil.
func (r *request) foldSchemas(was *request) {
	if !strings.Contains(r.class(), " apiextensions.k8s.io customresourcedefinitions ") {
		return
	}
	f := &folder{fields: r.sent, edited: map[string]bool{}, keys: map[string]bool{}}
	if was != nil {
		for _, l := range was.sent {
			isMask := varying.Pattern(l.text).HasHoles() || l.typed && strings.HasPrefix(l.text, "<")
			f.edited[l.key] = isMask || len(l.comments) > 0 && !l.isFolded()
		}
	}
	f.visit(newTree(r.sent), "", -1)
	r.sent = fold(r.sent, f.keys, func(l line) line { return l.samples[0] })
}

// A folder chooses the parts to fold.
type folder struct {
	fields []line
	edited map[string]bool // by key
	keys   map[string]bool // of the chosen parts
}

// visit takes the depth of a node within its schema, or -1 outside one.
func (f *folder) visit(t *tree, key string, depth int) {
	const depthOfAField = 4 // as in properties.spec.properties.replicas
	if depth < 0 && schemaKey().MatchString(key) {
		depth = 0
	}
	hasFields := t.name == "properties" || t.latest[segment{name: "properties"}] != nil
	if depth >= depthOfAField || depth > 0 && !hasFields {
		if part := t.leaves(f.fields); len(part) <= largestPart && !slices.ContainsFunc(part, f.mustStay) {
			if len(part) > 1 || len(part[0].fieldLines()) > 1 {
				f.keys[key] = true
			}
			return
		}
	}
	if depth >= 0 {
		depth++
	}
	for _, child := range t.children {
		f.visit(child, child.below(key), depth)
	}
}

func (f *folder) mustStay(l line) bool {
	isMasked := func(s line) bool { return s.raw != "" && s.text != escape(s.raw) }
	varies := func(s line) bool {
		return s.key != l.key || s.text != l.samples[0].text || s.typed != l.samples[0].typed
	}
	return f.edited[l.key] || l.optional || strings.Contains(l.key, "<") ||
		slices.ContainsFunc(l.samples, isMasked) || slices.ContainsFunc(l.samples, varies)
}
