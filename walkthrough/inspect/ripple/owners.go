package ripple

// An ordinary edit takes over each field that it sets, so that needs no line. This file finds the other changes of
// metadata.managedFields: a field kept its value, as when a second manager applies the same one, or it passed from one
// server-side apply to another, which takes a forced conflict.

import (
	"bytes"
	"context"
	"encoding/json"
	"maps"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/jmoiron/sqlx"

	"kuberow/internal/base/fielddiff"
)

// changedOwners compares two rows of an object. The Path of each result ends in "(owners)".
func changedOwners(ctx context.Context, db sqlx.QueryerContext, before, after int64) ([]Field, error) {
	if after == 0 {
		return nil, nil
	}
	p, err := readPair(ctx, db, before, after)
	if err != nil {
		return nil, err
	}
	return p.changedOwners(), nil
}

func (p versionPair) changedOwners() []Field {
	if bytes.Equal(p.wasManaged, p.nowManaged) {
		return nil
	}
	values := pair{p.was.decoded(), p.now.decoded()}
	was := ownersOf(p.wasManaged, values)
	now := ownersOf(p.nowManaged, values)
	all := maps.Clone(was)
	maps.Copy(all, now)
	var fields []Field
	for _, path := range slices.Sorted(maps.Keys(all)) {
		f := Field{Path: path + " (owners)", Was: was.of(path), Now: now.of(path), isOwners: true}
		isForced := was[path].isApplied && now[path].isApplied
		if f.Was != f.Now && (isForced || !all[path].hasNewValue) {
			fields = append(fields, f)
		}
	}
	return fields
}

// A pair is the two versions of a value. Either is nil if it is absent.
type pair struct{ was, now any }

// owners has the ownership of each field that both versions have, by path.
type owners map[string]ownership

type ownership struct {
	managers    []string
	isApplied   bool // one of the managers uses server-side apply
	hasNewValue bool
}

// applySuffix marks a manager's applies, which are a separate owner from its updates.
const applySuffix = " (apply)"

func (o owners) of(path string) string {
	return strings.Join(slices.Compact(slices.Sorted(slices.Values(o[path].managers))), ", ")
}

func ownersOf(managedFields []byte, values pair) owners {
	var entries []struct {
		Manager, Operation string
		FieldsV1           map[string]any
	}
	_ = json.Unmarshal(managedFields, &entries) // an object that has none, or unreadable ones, has no owners
	found := owners{}
	for _, e := range entries {
		if e.Operation == "Apply" {
			e.Manager += applySuffix
		}
		found.add(e.Manager, "", e.FieldsV1, values)
	}
	return found
}

// add follows a set in the format FieldsV1 through both versions. An empty set stands for the value itself.
func (o owners) add(manager, path string, set map[string]any, values pair) {
	if values.was == nil || values.now == nil {
		return
	}
	if len(set) == 0 && path != "" {
		o[path] = ownership{
			managers:    append(o[path].managers, manager),
			isApplied:   o[path].isApplied || strings.HasSuffix(manager, applySuffix),
			hasNewValue: !reflect.DeepEqual(values.was, values.now),
		}
	}
	for element, inner := range set {
		innerSet, _ := inner.(map[string]any)
		step, was := descend(element, values.was)
		_, now := descend(element, values.now)
		o.add(manager, strings.TrimPrefix(path+step, "."), innerSet, pair{was, now})
	}
}

// descend returns the part of a value that an element of FieldsV1 selects, and the step that a path has for it.
func descend(element string, value any) (step string, part any) {
	form, selector, _ := strings.Cut(element, ":")
	object, _ := value.(map[string]any)
	list, _ := value.([]any)
	switch form {
	case "f": // a field
		if strings.ContainsAny(selector, "./") {
			return "[" + selector + "]", object[selector]
		}
		return "." + selector, object[selector]
	case "k", "v": // a list's item with these keys, or with this value
		wanted := fielddiff.Decode([]byte(selector))
		if i := slices.IndexFunc(list, func(item any) bool { return matches(item, wanted) }); i >= 0 {
			return "[" + itemName(wanted, i) + "]", list[i]
		}
	}
	return "", nil
}

func matches(item, wanted any) bool {
	keys, hasKeys := wanted.(map[string]any)
	if !hasKeys {
		return reflect.DeepEqual(item, wanted)
	}
	fields, _ := item.(map[string]any)
	for name, value := range keys {
		if !reflect.DeepEqual(fields[name], value) {
			return false
		}
	}
	return true
}

// itemName returns an item's only key, or else its position.
func itemName(wanted any, position int) string {
	keys, _ := wanted.(map[string]any)
	for _, value := range keys {
		if name, isText := value.(string); isText && len(keys) == 1 {
			return name
		}
	}
	return strconv.Itoa(position)
}
