package recording

import (
	"strconv"
	"strings"

	"kuberow/golden/internal/varying"
	"kuberow/internal/base/lazyregexp"
	"kuberow/internal/base/textmask"
)

// A segment is one step of a field's key, such as spec.ports[0]["a.b"].
type segment struct {
	kind  segmentKind
	name  string
	index int
}

type segmentKind int

const (
	memberSegment segmentKind = iota
	itemSegment
	noteSegment // not a field of the body, such as "(Content-Type)"
)

// bodyKey stands for a body that is not an object with fields.
const bodyKey = "(body)"

var noteKey = lazyregexp.New(`^\([!-'*-~]+\)$`)

func isPlainKey(name string) bool {
	for i := range len(name) {
		if !textmask.IsAlphanumeric(name[i]) && strings.IndexByte("_$/-", name[i]) < 0 {
			return false
		}
	}
	return name != ""
}

// below returns the key of the segment within a parent.
func (s segment) below(parent string) string {
	switch {
	case s.kind == itemSegment:
		return strings.TrimPrefix(parent, bodyKey) + "[" + strconv.Itoa(s.index) + "]"
	case s.kind == noteSegment:
		return s.name
	case !isPlainKey(s.name):
		return parent + "[" + strconv.Quote(s.name) + "]"
	case parent == "" || strings.HasSuffix(parent, " "): // as in "(set) "
		return parent + s.name
	}
	return parent + "." + s.name
}

func joinKey(path []segment) (key string) {
	for _, s := range path {
		key = s.below(key)
	}
	return key
}

// splitKey is the inverse of joinKey. The first segment is never an item. A key that is no path, which format 3
// allows, becomes a single name.
func splitKey(key string) (path []segment) {
	if noteKey().MatchString(key) {
		return []segment{{kind: noteSegment, name: key}}
	}
	rest := key
	for _, prefix := range []string{setPrefix, droppedPrefix} {
		if after, found := strings.CutPrefix(key, prefix); found {
			path = append(path, segment{kind: noteSegment, name: prefix})
			rest = after
		}
	}
	for rest != "" || path == nil {
		s, after, ok := cutSegment(rest)
		if !ok {
			return []segment{{name: key}}
		}
		if path == nil && s.kind == itemSegment {
			path = append(path, segment{kind: noteSegment, name: bodyKey})
		}
		path = append(path, s)
		rest = after
	}
	return path
}

func cutSegment(text string) (s segment, rest string, ok bool) {
	inside, bracketed := strings.CutPrefix(text, "[")
	if !bracketed {
		text = strings.TrimPrefix(text, ".")
		end := strings.IndexAny(text, ".[")
		if end < 0 {
			end = len(text)
		}
		return segment{name: text[:end]}, text[end:], end > 0
	}
	if quoted, err := strconv.QuotedPrefix(inside); err == nil {
		s.name, _ = strconv.Unquote(quoted) // QuotedPrefix has checked it
		rest, ok = strings.CutPrefix(inside[len(quoted):], "]")
		return s, rest, ok
	}
	digits, rest, closed := strings.Cut(inside, "]")
	index, err := strconv.Atoi(digits)
	return segment{kind: itemSegment, index: index}, rest, closed && err == nil && index >= 0
}

// isBelow reports whether a key is within the map or list of another.
func isBelow(key, parent string) bool {
	rest, found := strings.CutPrefix(key, parent)
	return found && strings.IndexAny(rest, ".[") == 0
}

// nesting returns a key without the names of members.
func nesting(key string) string {
	path := splitKey(key)
	for i, s := range path {
		if s.kind == memberSegment {
			path[i].name = "_"
		}
	}
	return joinKey(path)
}

// literalKey returns the pattern that matches only the given key.
func literalKey(key string) string {
	if !strings.Contains(key, "<") {
		return key
	}
	path := splitKey(key)
	for i := range path {
		path[i].name = string(varying.Literal(path[i].name))
	}
	return joinKey(path)
}

// fitKey matches name by name. It first tries the key as one text, because a hole of format 3 may span several names.
func fitKey(want, got string) (filling, bool) {
	if !strings.Contains(want, "<") && !strings.Contains(got, "<") {
		return filling{}, want == got
	}
	if f, ok := fitText(want, got); ok {
		return f, true
	}
	wantPath := splitKey(want)
	gotPath := splitKey(got)
	if len(wantPath) != len(gotPath) || nesting(want) != nesting(got) {
		return filling{}, false
	}
	var all filling
	for i, s := range wantPath {
		f, ok := fitText(s.name, gotPath[i].name)
		if !ok {
			return filling{}, false
		}
		all.pattern += f.pattern + "\n" // so that two names cannot form a hole
		all.values = append(all.values, f.values...)
	}
	return all, true
}
