package gitexport

import (
	"encoding/json"
	"encoding/json/jsontext"

	utiljson "k8s.io/apimachinery/pkg/util/json"

	"kuberow/internal/base/jsonwalk"
	"kuberow/walkthrough/inspect/redact"
)

// Most of an object is the same as in its previous version, or in its siblings. So each nested JSON object, a section,
// is decoded, searched for credentials and encoded only once.

const (
	maxSectionBytes = 8 << 20 // counts JSON; the decoded sections take several times as much
	maxSectionDepth = 6       // each level scans the text again
)

// A sectionCache decodes and encodes objects with one redact.Known. The zero value is ready to use.
type sectionCache struct {
	yaml     yamlWriter
	sections map[sectionKey]*section
	bytes    int
}

type sectionKey struct{ field, json string }

// A section is shared, so nothing may change its members.
type section struct {
	members map[string]any // with their credentials hidden
	hides   bool
	yaml    []byte // nil until it is needed
	depth   int    // of yaml
}

func (s *section) MarshalYAML() (any, error)    { return s.members, nil }
func (s *section) MarshalJSON() ([]byte, error) { return json.Marshal(s.members) }

// membersOf returns nil unless v is a decoded object.
func membersOf(v any) map[string]any {
	if s, ok := v.(*section); ok {
		return s.members
	}
	members, _ := v.(map[string]any)
	return members
}

// decode returns an object with its credentials hidden, and whether it has any. Other values give nil.
func (c *sectionCache) decode(value []byte, known *redact.Known) (object map[string]any, hides bool) {
	r := sectionReader{sectionCache: c, known: known, in: jsonwalk.NewDecoder(value)}
	if r.in.PeekKind() != '{' {
		return nil, false
	}
	object, err := r.members()
	if err != nil || !jsonwalk.AtEnd(r.in) {
		return nil, false
	}
	return object, redact.Credentials(object, known, redact.Hide) || r.hides
}

// A sectionReader decodes one section.
type sectionReader struct {
	*sectionCache
	known *redact.Known
	in    *jsontext.Decoder
	depth int
	hides bool // a section within it does
}

func (r *sectionReader) members() (map[string]any, error) {
	members := map[string]any{}
	return members, jsonwalk.EachMember(r.in, func(field string) (err error) {
		members[field], err = r.value(field)
		return err
	})
}

func (r *sectionReader) value(field string) (any, error) {
	kind := r.in.PeekKind()
	if kind == '"' {
		token, err := r.in.ReadToken()
		if err != nil {
			return nil, err
		}
		return token.String(), nil
	}
	splits := r.depth < maxSectionDepth && redact.IsSearchedAlone(field)
	if kind == '[' && splits {
		items := []any{}
		err := jsonwalk.EachMember(r.in, func(string) error {
			item, err := r.value(field)
			items = append(items, item)
			return err
		})
		return items, err
	}
	text, err := r.in.ReadValue()
	if err != nil {
		return nil, err
	}
	if kind == '{' && splits {
		return r.section(field, text)
	}
	var v any
	err = utiljson.Unmarshal(text, &v) // fails if a number is out of range
	return v, err
}

func (r *sectionReader) section(field string, text []byte) (*section, error) {
	s := r.sections[sectionKey{field, string(text)}]
	if s == nil {
		inner := sectionReader{sectionCache: r.sectionCache, known: r.known, depth: r.depth + 1}
		inner.in = jsonwalk.NewDecoder(text)
		members, err := inner.members()
		if err != nil {
			return nil, err
		}
		hides := redact.Credentials(map[string]any{field: members}, r.known, redact.Hide)
		s = &section{members: members, hides: hides || inner.hides}
		if r.sections == nil || r.bytes > maxSectionBytes {
			r.sections = map[sectionKey]*section{}
			r.bytes = 0
		}
		r.sections[sectionKey{field, string(text)}] = s
		r.bytes += len(text) + cacheOverhead
	}
	r.hides = r.hides || s.hides
	return s, nil
}
