package recording

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// A body that resembles the latest earlier one of its object is written as a difference (like_write.go):
//
//	(like): deployments/web
//	spec.replicas: 2
//	- spec.template.spec.containers[0].args[1]
//
// Reading expands it, so nothing else in this package knows about differences. If the earlier body was deleted, the
// "(like)" line stays among the fields. No run matches it, and an update replaces it.
const likeKey = "(like)"

// mostInherited bounds the memory that a short file can demand.
const mostInherited = 1_000_000

// bodies holds the latest request with a whole body for each object.
type bodies struct {
	latest    map[string]*request
	inherited int // fields so far
}

// reference names a request's object within the API group and namespace of its path, or is "".
func (r *request) reference() string {
	if hasKey(r.sent, likeKey) {
		return r.field(likeKey)
	}
	if r.object() == "" || r.isPartial() || len(r.sent) == 0 {
		return ""
	}
	t := r.target()
	return strings.TrimSuffix(t.resource+"/"+r.name()+"/"+t.subresource, "/")
}

func (r *request) target() target {
	_, path, _ := strings.Cut(r.route(), " ")
	return parsePath(path)
}

func (r *request) qualified(reference string) string {
	t := r.target()
	return t.group + " " + t.namespace + " " + reference
}

func (b *bodies) add(r *request) {
	if b.latest == nil {
		b.latest = map[string]*request{}
	}
	if reference := r.reference(); reference != "" {
		b.latest[r.qualified(reference)] = r
	}
}

// find returns the body that a request refers to, or fields that stand for a deleted one.
func (b *bodies) find(r *request, reference string) []line {
	if earlier := b.latest[r.qualified(reference)]; earlier != nil {
		return earlier.sent
	}
	_, name, _ := strings.Cut(reference, "/")
	return []line{{key: likeKey, text: reference}, {key: "metadata.name", text: name}}
}

// read sets a request's body from YAML or from a difference, and returns the comments after its last field.
func (b *bodies) read(r *request, text []string) (comments []string, err error) {
	defer b.add(r)
	first := slices.IndexFunc(text, func(s string) bool { return s != "" && !strings.HasPrefix(strings.TrimSpace(s), "#") })
	reference, found := strings.CutPrefix(strings.TrimSpace(text[max(0, first)]), likeKey+":")
	if !found {
		r.sent, comments, err = readYAML(text, r.head.number)
		return comments, err
	}
	if reference, err = unquote(strings.TrimSpace(reference)); err != nil {
		return nil, fmt.Errorf("line %d: %w", r.head.number+1+first, err)
	}
	base := b.find(r, reference)
	if b.inherited += len(base); b.inherited > mostInherited {
		return nil, fmt.Errorf("line %d: the bodies repeat more than %d fields; split the recording",
			r.head.number+1+first, mostInherited)
	}
	text[first] = ""
	r.sent, comments, err = readEdits(each(base, asInherited), text, r.head.number)
	return comments, err
}

// asInherited drops the traits of numbered holes, because a number ties its places together.
func asInherited(l line) line {
	l.inherited = true
	l.comments = nil
	l.traits = slices.DeleteFunc(slices.Clone(l.traits), func(trait string) bool {
		subject, _, _ := strings.Cut(trait, " ")
		return numberedHole().MatchString(subject)
	})
	return l
}

// readEdits applies lines to a body, one after the other. above is the number of the line before them.
func readEdits(base []line, text []string, above int) (fields []line, comments []string, err error) {
	fields = slices.Clone(base)
	p := &parser{lines: text}
	afterField := false
	for p.number < len(text) && err == nil {
		edit := strings.TrimSpace(p.next())
		trait, isTrait := strings.CutPrefix(edit, traitComment)
		switch m := fieldSyntax().FindStringSubmatch(edit); {
		case edit == "":
		case isTrait && afterField:
			last := &fields[len(fields)-1]
			last.traits = append(last.traits, trait)
		case isTrait:
			err = errors.New(`a "# ~" line must be below a field of a request`)
		case edit[0] == '#':
			comments = append(comments, indent+printableInYAML(edit))
		case m == nil && strings.HasPrefix(edit, removed):
			fields = shifted(withoutField(fields, edit[len(removed):]), edit[len(removed):], -1)
			afterField = false
		case m == nil && strings.HasPrefix(edit, added):
			fields = shifted(fields, edit[len(added):], 1)
			afterField = false
		case m != nil && joinKey(splitKey(m[1])) == m[1]:
			l := line{key: m[1], number: above + p.number, comments: comments}
			err = p.value(&l, m[2])
			fields = append(withoutField(fields, l.key), l)
			comments = nil
			afterField = true
		default:
			err = fmt.Errorf(`expected "PATH: VALUE", "- PATH" or "+ PATH" below %s, got %.80q`, likeKey, edit)
		}
	}
	if err != nil {
		return nil, nil, fmt.Errorf("line %d: %w", above+p.number, err)
	}
	return fields, comments, nil
}

// withoutField removes a field with its contents, and any single value that stands in the place of its parent.
func withoutField(fields []line, key string) []line {
	return slices.DeleteFunc(fields, func(l line) bool { return l.key == key || isBelow(l.key, key) || isBelow(key, l.key) })
}

// shifted moves the items of a list from a key's position on. It does nothing if the key is not that of an item.
func shifted(fields []line, key string, by int) []line {
	list := key[:strings.LastIndex(key, "[")+1]
	from, err := strconv.Atoi(strings.TrimSuffix(key[len(list):], "]"))
	if list == "" || err != nil {
		return fields
	}
	for i, l := range fields {
		rest, inList := strings.CutPrefix(l.key, list)
		digits, rest, _ := strings.Cut(rest, "]")
		if index, err := strconv.Atoi(digits); inList && err == nil && index >= from {
			fields[i].key = list + strconv.Itoa(max(0, index+by)) + "]" + rest
		}
	}
	return fields
}

// missingBase explains the difference of a request whose earlier body was deleted.
func missingBase(w *request) []change {
	if !hasKey(w.sent, likeKey) {
		return nil
	}
	return single("  The file has no earlier body of " + w.field(likeKey) + " to refer to. --update repairs that.")
}
