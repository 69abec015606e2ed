package endstate

import (
	"cmp"
	"maps"
	"slices"

	"kuberow/internal/base/lazyregexp"
)

// Nothing identifies objects, keys and items whose names or order are random. The rules for values that vary therefore
// apply to a place, which pools them.

var keyNumber = lazyregexp.New(`([>*])#\d+`)

func placeOf(object, field string) place {
	field = plainItem().ReplaceAllString(field, "$1[*]")
	return place{unnumbered(object), keyNumber().ReplaceAllString(field, "$1")}
}

func (at place) String() string { return at.object + " " + at.field }

func (at place) difference(text string) Difference {
	return Difference{Object: at.object, Field: at.field, Text: text}
}

// reports tells a field that describes the operator's work from one that configures something.
func (at place) reports() bool { return inStatus(at.field) || isBelow(at.field, "metadata") }

func comparePlaces(a, b place) int {
	return cmp.Or(cmp.Compare(a.object, b.object), cmp.Compare(a.field, b.field))
}

// A sample is one value at a place.
type sample struct {
	field   string
	value   any // never to be shown, because a Secret's is in the clear
	shown   any
	rawHash string // of a Secret's value
}

// A sampler reads the places of one run. It is not safe for concurrent use.
type sampler struct {
	*view
	cache map[*Version]map[place][]sample
}

func newSampler(v *view) *sampler { return &sampler{v, map[*Version]map[place][]sample{}} }

// existing returns the objects of a name at the end of the run.
func (s *sampler) existing(name string) []*life {
	return slices.DeleteFunc(slices.Clone(s.lives[name]), func(l *life) bool { return l.removed || !l.own })
}

// final returns the values at the end of the run.
func (s *sampler) final(at place) (all []sample) {
	for _, l := range s.existing(at.object) {
		all = append(all, s.of(l, l.last())[at]...)
	}
	return all
}

func (s *sampler) of(l *life, version *Version) map[place][]sample {
	if known := s.cache[version]; known != nil {
		return known
	}
	all := map[place][]sample{}
	flat := s.flatten(l, version)
	for _, field := range slices.Sorted(maps.Keys(flat.fields)) {
		one := sample{field: field, value: flat.fields[field], shown: flat.fields[field]}
		if secret, isSecret := flat.secrets[field]; isSecret {
			one.value = secret.text
			one.rawHash = secret.rawHash
		}
		at := placeOf(s.names[l], field)
		all[at] = append(all[at], one)
	}
	s.cache[version] = all
	return all
}

func textsOf(samples []sample) (all []string) {
	for _, s := range samples {
		if text, isText := s.value.(string); isText {
			all = append(all, text)
		}
	}
	return all
}

const stringType = "string"

func typeOf(value any) string {
	switch value.(type) {
	case string:
		return stringType
	case int64, float64:
		return "number"
	case bool:
		return "boolean"
	}
	return "empty value"
}
