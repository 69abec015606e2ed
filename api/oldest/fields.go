package oldest

import (
	"fmt"
	"maps"
	"path"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// A walker follows a JSON value and its Go type together. Facts belong to the fields of types, so one fact about
// PodSpec covers every kind that has a pod template.
type walker struct {
	*Checker
	resource string
	strict   bool // see request
	uses     []use
}

// walk skips the features of floor and earlier versions, so a new field is reported without the fields inside it.
func (w *walker) walk(t reflect.Type, value any, at string, floor Version) {
	switch t.Kind() {
	case reflect.Pointer:
		w.walk(t.Elem(), value, at, floor)
	case reflect.Struct:
		if object, ok := value.(map[string]any); ok {
			w.walkStruct(t, object, at, floor)
		}
	case reflect.Slice, reflect.Map:
		w.walkItems(t.Elem(), value, at, floor)
	}
}

func (w *walker) walkItems(t reflect.Type, value any, at string, floor Version) {
	switch items := value.(type) {
	case []any:
		for i, item := range items {
			w.walk(t, item, at+"["+itemKey(item, i)+"]", floor)
		}
	case map[string]any:
		for _, key := range slices.Sorted(maps.Keys(items)) {
			w.walk(t, items[key], at+"["+key+"]", floor)
		}
	}
}

// itemKey prefers a name, because a patch may have only some of a list's items.
func itemKey(item any, index int) string {
	object, _ := item.(map[string]any)
	if name, _ := object["name"].(string); name != "" {
		return name
	}
	return strconv.Itoa(index)
}

func (w *walker) walkStruct(t reflect.Type, object map[string]any, at string, floor Version) {
	for field := range t.Fields() {
		name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		if field.Anonymous && name == "" {
			w.walk(field.Type, object, at, floor)
			continue
		}
		value := object[name]
		if isEmpty(value) {
			continue
		}
		id := typeName(t) + "." + name
		here := strings.TrimPrefix(at+"."+name, ".")
		reached := floor
		if f := w.facts.fields[id]; f.enabled > floor && !w.hasNoEffect(id, value) {
			w.uses = append(w.uses, use{here, f.explain(w.oldest)})
			reached = f.enabled
		}
		w.checkValue(id, setting{resource: w.resource, field: here, value: value}, reached)
		w.walk(field.Type, value, here, reached)
	}
}

// typeName returns the name that facts.txt uses, such as core/v1.PodSpec.
func typeName(t reflect.Type) string {
	return fmt.Sprintf("%s/%s.%s", path.Base(path.Dir(t.PkgPath())), path.Base(t.PkgPath()), t.Name())
}

// isEmpty recognizes what typed clients send for a field that is not set, and what removes a field in a patch.
func isEmpty(value any) bool {
	switch v := value.(type) {
	case []any:
		return len(v) == 0
	case map[string]any:
		return len(v) == 0
	}
	return value == nil || value == ""
}

var listItem = regexp.MustCompile(`\[[^\]]*\]`)

// withoutItems returns the path that all items of the lists in a field's path share.
func withoutItems(field string) string { return listItem.ReplaceAllString(field, "[]") }
