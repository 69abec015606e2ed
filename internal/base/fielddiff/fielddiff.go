// Package fielddiff finds the fields in which two JSON values differ.
//
// The result is complete: it is empty only for equal values, and applying it to the old value gives the new one. An
// absent field, null, an empty value and a moved list item all count. Callers decide what to leave out of a summary.
package fielddiff

import (
	"bytes"
	"encoding/json"
	"maps"
	"reflect"
	"slices"
)

// A Change is a field with its values in two versions. A value is nil if the field is absent, and [Null] if it is null.
type Change struct {
	Path     Path
	Was, Now any
	Moved    bool // a list item changed its order; changes within the item are listed separately
	Shared   int  // how many steps of Path both versions have

	IsHeading bool // the changes that follow have its contents; see Options.Leaves
}

// Null is JSON's null as the value of a [Change]. Inside a map or list, null remains nil.
type Null struct{}

// MarshalJSON implements [json.Marshaler].
func (Null) MarshalJSON() ([]byte, error) { return []byte("null"), nil }

// Options select how a difference is divided into changes.
type Options struct {
	// Leaves lists each value inside an added or removed map or list, in place of one change for all of it.
	// If the other version has an empty or another kind of value there, a heading precedes them.
	Leaves bool
	// Renames treats a list item that has taken the place of one with another key as an edit of that item.
	Renames bool
	// WholeLists treats a list of anything but objects, such as a command, as a single value.
	WholeLists bool
}

// Decode returns a value for [Compare], with exact numbers. It returns nil for text that is not JSON.
func Decode(text []byte) (value any) {
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.UseNumber()
	if decoder.Decode(&value) != nil || len(bytes.TrimSpace(text[decoder.InputOffset():])) > 0 {
		return nil
	}
	return present(value)
}

// Compare returns the changes between two decoded values, in the order of field names and list items.
func Compare(was, now any, o Options) []Change {
	w := walker{Options: o}
	w.compare(nil, 0, was, now)
	return w.changes
}

type walker struct {
	Options
	changes []Change
}

func (w *walker) add(c Change) {
	c.Path = slices.Clone(c.Path) // siblings share the array during the walk
	w.changes = append(w.changes, c)
}

func (w *walker) compare(path Path, shared int, was, now any) {
	if equal(was, now) {
		return
	}
	inBoth := was != nil && now != nil
	if inBoth {
		shared = len(path)
	}
	change := Change{Path: path, Was: was, Now: now, Shared: shared}
	isSameKind := reflect.TypeOf(was) == reflect.TypeOf(now)
	isWhole := w.WholeLists && (isPlainList(was) || isPlainList(now))
	if isWhole || !hasParts(was) && !hasParts(now) || !isSameKind && !w.Leaves {
		w.add(change)
		return
	}
	if w.Leaves && inBoth && (!isSameKind || hasParts(was) != hasParts(now)) {
		change.IsHeading = true
		w.add(change)
	}
	w.compareMembers(change)
	w.compareItems(change)
}

// equal is reflect.DeepEqual, without its cost for the types that Decode returns.
func equal(a, b any) bool {
	switch a := a.(type) {
	case string:
		return b == a
	case json.Number:
		return b == a
	case map[string]any:
		b, ok := b.(map[string]any)
		return ok && (a == nil) == (b == nil) && maps.EqualFunc(a, b, equal)
	case []any:
		b, ok := b.([]any)
		return ok && (a == nil) == (b == nil) && slices.EqualFunc(a, b, equal)
	}
	return reflect.DeepEqual(a, b)
}

func (w *walker) compareMembers(parent Change) {
	was, _ := parent.Was.(map[string]any)
	now, _ := parent.Now.(map[string]any)
	names := slices.AppendSeq(slices.Collect(maps.Keys(was)), maps.Keys(now))
	slices.Sort(names)
	for _, name := range slices.Compact(names) {
		w.compare(append(parent.Path, Step{Name: name}), parent.Shared, member(was, name), member(now, name))
	}
}

func (w *walker) compareItems(parent Change) {
	was, _ := parent.Was.([]any)
	now, _ := parent.Now.([]any)
	if len(was)+len(now) == 0 {
		return
	}
	keyOf := Key
	if n := len(parent.Path); n > 0 && parent.Path[n-1].Name == "finalizers" { // a set of names
		keyOf = ownKey
	}
	for _, pair := range align(was, now, keyOf, w.Renames) {
		path := append(parent.Path, Step{Item: &pair})
		if pair.Moved {
			w.add(Change{Path: path, Was: at(was, pair.Was), Now: at(now, pair.Now), Moved: true, Shared: len(path)})
		}
		w.compare(path, parent.Shared, at(was, pair.Was), at(now, pair.Now))
	}
}

func present(value any) any {
	if value == nil {
		return Null{}
	}
	return value
}

func member(object map[string]any, name string) any {
	if value, ok := object[name]; ok {
		return present(value)
	}
	return nil
}

func at(list []any, i int) any {
	if i < 0 {
		return nil
	}
	return present(list[i])
}

func hasParts(value any) bool {
	object, _ := value.(map[string]any)
	list, _ := value.([]any)
	return len(object)+len(list) > 0
}

func isPlainList(value any) bool {
	list, _ := value.([]any)
	return slices.ContainsFunc(list, func(item any) bool {
		_, isObject := item.(map[string]any)
		return !isObject
	})
}
