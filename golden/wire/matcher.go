package wire

import (
	"cmp"
	"maps"
	"slices"
	"strings"
)

// matcher compares the fields of a recorded exchange with those of one that was sent.
type matcher struct {
	strict bool // a write must have exactly the recorded fields
	ignore ignoreRules

	controller bool // the command watches, so its reads race with its writes
}

// mismatches returns the keys of the fields that differ, most informative first.
// With a binding, each placeholder must also keep its meaning.
func (m matcher) mismatches(recorded, sent *spoken, b *binding) []string {
	exact := m.strict && recorded.isWrite()
	keys := slices.Collect(maps.Keys(recorded.fields))
	for key := range sent.fields {
		if _, known := recorded.fields[key]; exact && !known && inRequestBody(key) {
			keys = append(keys, key)
		}
	}
	slices.SortFunc(keys, func(a, b string) int { return cmp.Or(keyRank(a)-keyRank(b), strings.Compare(a, b)) })
	return slices.DeleteFunc(keys, func(key string) bool {
		switch {
		case m.ignore.field(sent, key):
			return true
		case m.controller && recorded.isStatus() && !inRequest(key) && key != statusKey:
			return true // the response is described relative to an intermediate status
		case exact && inRequestBody(key):
			return sameBodyField(recorded, sent, key, b)
		}
		return sameField(recorded, sent, key, b)
	})
}

// keyRank puts the request before the response, which follows from it, and fields before other lines.
func keyRank(key string) int {
	rank := min(strings.Count(key, `"`), 1)
	if !inRequest(key) {
		rank += 2
	}
	return rank
}

func inRequest(key string) bool {
	return !strings.HasPrefix(key, answers) && !strings.HasPrefix(key, events)
}

func inRequestBody(key string) bool {
	return inRequest(key) && key != "sends" && key != "accepts" && key != "upgrades to"
}

// sameBodyField distinguishes an empty value from a missing one.
func sameBodyField(recorded, sent *spoken, key string, b *binding) bool {
	was, wasSet := recorded.fields[key]
	now, isSet := sent.fields[key]
	switch {
	case wasSet && isSet:
		if !same(was, now, b) {
			return false
		}
		// Masking adjusts the spaces after a placeholder, and quoted keys are summary lines. Elsewhere space is data.
		return was == now || name().MatchString(was) || strings.Contains(key, `"`)
	case was == "{}" || was == "[]": // the children are reported, or ignored, under their own keys
		return sent.hasChildren(key)
	case now == "{}" || now == "[]":
		return recorded.hasChildren(key)
	}
	return false
}

func (s *spoken) hasChildren(parent string) bool {
	for key := range s.fields {
		if strings.HasPrefix(key, parent+".") {
			return true
		}
	}
	return false
}

// sameField compares a read by its result. Format 1 describes it relative to the previous poll, which varies.
func sameField(recorded, sent *spoken, key string, b *binding) bool {
	was := recorded.fields[key]
	now := sent.value(key)
	if recorded.isWrite() {
		return same(was, now, b)
	}
	if _, result, changed := strings.Cut(was, " → "); changed && sent.object != nil && !same(was, now, nil) {
		return same(result, valueOf(sent.object[key]), b)
	}
	return same(strings.TrimSuffix(was, asBefore), strings.TrimSuffix(now, asBefore), b)
}
