package criteria

import (
	"cmp"
	"encoding/base64"
	"fmt"
	"maps"
	"slices"
	"strings"

	"kuberow/internal/base/fielddiff"

	"kuberow/walkthrough/inspect/predicate"
)

// A Difference is one field that does not have its expected value.
type Difference struct {
	Path  fielddiff.Path
	Found any    // the stored value, or nil
	IsSet bool   // Found is more than a zero value that the API omits
	Text  string // such as "spec.replicas is 1, expected 2"
}

// A comparison is the result for a value and all that it contains.
type comparison struct {
	differences []Difference
	matches     int // the fields that are as expected
	distance    int // of the name, for an object or an item
}

func (c comparison) ok() bool { return len(c.differences) == 0 }

func (c *comparison) add(other comparison) {
	c.differences = append(c.differences, other.differences...)
	c.matches += other.matches
}

// byFit sorts first the objects that match, and then those that fit most of a criterion.
func byFit(a, b comparison) int {
	if a.ok() || b.ok() {
		return cmp.Or(a.distance-b.distance, len(a.differences)-len(b.differences))
	}
	return cmp.Or(a.distance-b.distance, b.matches-a.matches)
}

// stated counts the differences outside the status. An object without any is the right one, but does not work.
func (c comparison) stated() (count int) {
	for _, d := range c.differences {
		if len(d.Path) == 0 || d.Path[0].Name != "status" {
			count++
		}
	}
	return count
}

// byCloseness sorts the closest first.
func byCloseness(a, b comparison) int {
	return cmp.Or(a.distance-b.distance, len(a.differences)-len(b.differences), b.matches-a.matches)
}

// A comparer compares the fields of one object.
type comparer struct {
	isSecret bool
	supposed *supposition
}

// compare takes nil for a value that is absent.
func (c comparer) compare(want *node, s shape, got any, at fielddiff.Path) comparison {
	fields, isMap := got.(map[string]any)
	items, isList := got.([]any)
	var ok bool
	switch {
	case want.form == null:
		ok = s.isUnset(got)
	case testsPresence(want, s):
		ok = want.fields["present"].value != s.isUnset(got)
	case hasAnyOf(want, s):
		return c.compareAnyOf(want, s, got, at)
	case hasQuantifiers(want, s) && (isList || got == nil):
		return c.compareQuantified(want, s.item(), items, at)
	case hasOperators(want) && (s.isScalar() || s.is == anyType && !isMap):
		ok = testOf(want).Accepts(got) != c.supposed.reverses(want, s, got)
	case want.form == scalar:
		ok = !isMap && !isList && equal(want.value, got, s) != c.supposed.reverses(want, s, got)
	case want.form == sequence && len(want.items) == 0:
		ok = got == nil || isList && len(items) == 0
	case want.form == sequence && isList && isOrdered(at):
		ok = c.equalInOrder(want.items, s.item(), items)
	case want.form == sequence && len(items) > 0:
		return c.compareItems(want.items, s, items, at)
	case want.form == mapping && len(want.fields) == 0: // an empty object, such as emptyDir, can mean something
		ok = isMap && len(fields) == 0 || got == nil && s.is == mapType
	case want.form == mapping && (isMap || got == nil):
		return c.compareFields(want, s, fields, at)
	}
	if ok {
		return comparison{matches: 1}
	}
	return differs(Difference{at, got, !s.isUnset(got), c.mismatch(want, s, got, at)})
}

func (c comparer) mismatch(want *node, s shape, got any, at fielddiff.Path) string {
	found := c.describe(got, want, s, at)
	expected := describe(want, s)
	switch {
	case c.isConfidential(at):
	case isCut(found) && (want.form == scalar || want.form == sequence):
		gotEnd, wantEnd := withoutCommonStart(got, want.decoded())
		found = show(gotEnd, s)
		expected = show(wantEnd, s)
	case hasOperators(want) && want.fields["matches"] == nil:
		expected += predicate.WhyNoAmount(got)
	case s.is == anyType && (hasOnlyQuantifiers(want) || want.fields["anyOf"] != nil):
		expected += " (these are names of fields, because no schema gives the type)"
	}
	return fmt.Sprintf("%s is %s, expected %s", at, found, expected)
}

func differs(d Difference) comparison { return comparison{differences: []Difference{d}} }

// compareFields takes nil for an object that is absent. Its fields then do not have their zero values either.
func (c comparer) compareFields(want *node, s shape, fields map[string]any, at fielddiff.Path) (all comparison) {
	for _, key := range want.keys() {
		field, _ := s.field(key)
		if key == anyKey && s.is == mapType {
			all.add(c.compareSomeValue(want.fields[key], field, fields, at))
			continue
		}
		got := fields[key]
		if got == nil && fields != nil {
			got = field.zero()
		}
		all.add(c.compare(want.fields[key], field, got, fieldPath(at, key)))
	}
	return all
}

// anyKey stands for some key of a map. No built-in map allows it as a name.
const anyKey = "*"

func (c comparer) compareSomeValue(want *node, s shape, entries map[string]any, at fielddiff.Path) comparison {
	for key, value := range entries {
		if c.compare(want, s, value, fieldPath(at, key)).ok() {
			return comparison{matches: 1}
		}
	}
	keys := show(toList(slices.Sorted(maps.Keys(entries))), shape{})
	text := fmt.Sprintf("%s has the keys %s, none with the expected value: %s", at, keys, describe(want, s))
	return differs(Difference{at, entries, len(entries) > 0, text})
}

func isOrdered(at fielddiff.Path) bool {
	name := at[len(at)-1].Name
	return name == "command" || name == "args"
}

func (c comparer) equalInOrder(wanted []*node, s shape, items []any) bool {
	return slices.EqualFunc(wanted, items, func(want *node, got any) bool {
		return c.compare(want, s, got, itemPath(nil, 0, "")).ok()
	})
}

// compareItems gives each wanted item a stored one of its own. One that has no match is compared with the closest of
// those that are left over.
func (c comparer) compareItems(wanted []*node, list shape, items []any, at fielddiff.Path) (all comparison) {
	s := list.item()
	table := make([][]comparison, len(wanted))
	paths := itemPaths(at, items)
	for w, want := range wanted {
		for i, item := range items {
			compared := c.compare(want, s, item, paths[i])
			compared.distance = itemDistance(want, item, list.key)
			table[w] = append(table[w], compared)
		}
	}
	partners := pairItems(table, func(w, i int) bool { return mayBeMeant(items[i], table[w][i]) })
	for w, want := range wanted {
		if i := slices.Index(partners, w); i >= 0 {
			all.add(table[w][i])
			continue
		}
		text := lacks(want, s, items, at)
		if slices.ContainsFunc(table[w], comparison.ok) {
			text = fmt.Sprintf("%s needs one more item that is %s", at, describe(want, s))
		}
		if spare := slices.Index(partners, unpaired); spare >= 0 && !slices.Contains(partners[spare+1:], unpaired) {
			all.add(differs(Difference{paths[spare], items[spare], true, text}))
		} else {
			all.add(differs(Difference{at, items, true, text}))
		}
	}
	return all
}

const unpaired = -1

// pairItems returns the wanted item of each stored one. First it pairs as many matching items as possible, with
// augmenting paths, because the first match of one may be the only match of another. Then it pairs the closest.
func pairItems(table [][]comparison, mayPair func(w, i int) bool) (partners []int) {
	partners = slices.Repeat([]int{unpaired}, len(table[0]))
	var assign func(w int, tried []bool) bool
	assign = func(w int, tried []bool) bool {
		for i, c := range table[w] {
			if !c.ok() || tried[i] {
				continue
			}
			tried[i] = true
			if partners[i] == unpaired || assign(partners[i], tried) {
				partners[i] = w
				return true
			}
		}
		return false
	}
	type pair struct{ w, i int }
	var pairs []pair
	for w := range table {
		if assign(w, make([]bool, len(partners))) {
			continue
		}
		for i := range partners {
			pairs = append(pairs, pair{w, i})
		}
	}
	slices.SortStableFunc(pairs, func(a, b pair) int { return byCloseness(table[a.w][a.i], table[b.w][b.i]) })
	for _, p := range pairs {
		if partners[p.i] == unpaired && !slices.Contains(partners, p.w) && mayPair(p.w, p.i) {
			partners[p.i] = p.w
		}
	}
	return partners
}

// itemDistance ranks the item that has the wanted key first. Without a key in the schema, that is its name or type.
func itemDistance(want *node, item any, key string) int {
	if key == "" && want.at("name") == nil {
		key = "type"
	}
	fields, _ := item.(map[string]any)
	switch wanted := want.at(key).literal(); {
	case wanted == "":
	case wanted == fmt.Sprint(fields[key]):
		return sameObject
	case key == "type" && fields[key] != nil:
		return otherType
	}
	return nameDistance(want.at("name").literal(), nameOf(item))
}

// mayBeMeant reports whether the differences of an item are worth listing. Those of another variable or condition
// are not.
func mayBeMeant(item any, c comparison) bool {
	_, isMap := item.(map[string]any)
	return isMap && c.distance != otherType && (c.distance <= similarName || c.matches > 0)
}

func nameOf(item any) string {
	fields, _ := item.(map[string]any)
	name, _ := fields["name"].(string)
	return name
}

// labelOf returns an item's name. In a status, an item such as a condition may have a type instead.
func labelOf(item any, at fielddiff.Path) string {
	fields, _ := item.(map[string]any)
	if itemType, hasType := fields["type"].(string); hasType && len(at) > 0 && at[0].Name == "status" {
		return cmp.Or(nameOf(item), itemType)
	}
	return nameOf(item)
}

// itemPaths identifies each item by its label if that is unique, and otherwise by its index.
func itemPaths(at fielddiff.Path, items []any) (paths []fielddiff.Path) {
	uses := map[string]int{}
	for _, item := range items {
		uses[labelOf(item, at)]++
	}
	for i, item := range items {
		name := labelOf(item, at)
		if uses[name] > 1 {
			name = ""
		}
		paths = append(paths, itemPath(at, i, name))
	}
	return paths
}

func fieldPath(at fielddiff.Path, name string) fielddiff.Path {
	return append(slices.Clip(at), fielddiff.Step{Name: name})
}

func itemPath(at fielddiff.Path, index int, name string) fielddiff.Path {
	item := &fielddiff.Pair{Was: index, Now: index, Key: name, IsUnique: name != ""}
	return append(slices.Clip(at), fielddiff.Step{Item: item})
}

// isConfidential reports whether a field is a Secret's data, or the annotation in which kubectl copies it.
// Feedback ends up in gradebooks and on GitHub, so it never quotes these.
func (c comparer) isConfidential(at fielddiff.Path) bool {
	return c.isSecret && (len(at) == 0 || at[0].Name == "data" || len(at) > 1 && at[1].Name == "annotations")
}

// describe returns the words for a stored value.
func (c comparer) describe(got any, want *node, s shape, at fielddiff.Path) string {
	switch {
	case got == nil || s.isUnset(got) && s.is != boolType && s.is != integerType:
		return "not set"
	case !c.isConfidential(at):
		return show(got, s)
	case want.form != scalar:
		return "set"
	}
	plain, _ := base64.StdEncoding.DecodeString(fmt.Sprint(got)) // any other text gets the general words
	if base64.StdEncoding.EncodeToString([]byte(strings.TrimRight(string(plain), "\r\n"))) == want.text {
		return "the right value with a newline at its end"
	}
	return "another value"
}
