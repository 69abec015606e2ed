package endstate

import (
	"fmt"
	"maps"
	"slices"

	"kuberow/internal/base/lazyregexp"
)

// A Difference concerns one field of an object, or with an empty Field all of it.
type Difference struct {
	Object, Field, Text string
	Other               *Difference // names the second field, if two disagree; ignoring either ignores the difference

	want, got any // of a field
}

const (
	missing    = "missing"
	unexpected = "should not exist"
	recreated  = "deleted and created again"
	rolled     = "its pods were rolled"
)

// Progress compares two snapshots of one run, to tell whether it has settled. A write that only refreshes a timestamp
// or a request ID is not progress.
func Progress(before, after *Snapshot) []Difference {
	a := before.view(&randomness{}).objects
	b := after.view(&randomness{}).objects
	return slices.DeleteFunc(compare(a, align(a, b)), func(d Difference) bool {
		return d.Field != "" && blur(show(d.want)) == blur(show(d.got))
	})
}

var uuid = lazyregexp.New(`<uid of deleted [^>]*>+|[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}`)

// blur replaces values by their looks.
func blur(text string) string {
	return timestamp().ReplaceAllString(uuid().ReplaceAllString(text, "<uid>"), anyTime)
}

// compare expects got to be aligned with want.
func compare(want, got objects) (all []Difference) {
	for _, name := range sortedKeys(want, got) {
		a, expected := want[name]
		b, exists := got[name]
		switch {
		case expected && exists:
			all = append(all, compareObject(name, a, b)...)
		case a.own:
			all = append(all, Difference{Object: name, Text: missing})
		case b.own:
			all = append(all, Difference{Object: name, Text: unexpected})
		}
	}
	return all
}

func compareObject(name string, a, b object) (all []Difference) {
	if !a.own && !b.own || a.setup && b.setup {
		return nil
	}
	want := a.fields()
	got := b.fields()
	for _, field := range sortedKeys(want, got) {
		if !matches(want[field], got[field]) && !onlyReordered(field, want, got) {
			text := show(got[field]) + " instead of " + show(want[field])
			all = append(all, Difference{Object: name, Field: field, Text: text, want: want[field], got: got[field]})
		}
	}
	return all
}

var plainItem = lazyregexp.New(`^(status\..*)\[\d+\]$`)

// onlyReordered reports whether a field is in a status's list of plain values that has the expected items in another
// order. Operators list such things as their members in the order of a cache, which is random.
func onlyReordered(field string, want, got fields) bool {
	match := plainItem().FindStringSubmatch(field)
	if match == nil || want[field] == nil || got[field] == nil {
		return false
	}
	expected := want.items(match[1])
	rest := got.items(match[1])
	if len(rest) == 0 || len(rest) != len(expected) {
		return false
	}
	for _, item := range expected {
		fixed := item != varies && item != optional
		same := func(other any) bool { return item == other || fixed && matches(item, other) }
		if i := slices.IndexFunc(rest, same); i >= 0 {
			rest = slices.Delete(rest, i, i+1)
		} else if item != varies {
			return false
		}
	}
	return true
}

// items returns a list of plain values.
func (f fields) items(list string) (all []any) {
	for i := 0; ; i++ {
		item := f[fmt.Sprintf("%s[%d]", list, i)]
		if item == nil {
			return all
		}
		all = append(all, item)
	}
}

// matches is not symmetric: a value that varies does not meet the expectation of a fixed one.
func matches(want, got any) bool {
	switch want {
	case optional:
		return true
	case varies:
		return got != nil && got != optional
	}
	return want == got
}

func show(value any) string {
	switch v := value.(type) {
	case nil:
		return "unset"
	case string:
		return fmt.Sprintf("%.200q", v)
	}
	return fmt.Sprint(value)
}

func sortedKeys[M ~map[string]V, V any](a, b M) []string {
	keys := slices.AppendSeq(slices.Collect(maps.Keys(a)), maps.Keys(b))
	slices.Sort(keys)
	return slices.Compact(keys)
}
