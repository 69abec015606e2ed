package ripple

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
)

// Namer names an element of a list, for its path.
type Namer func(list string, i int, v any) string

// CompareBy compares the results of [Flatten]. Unlike [Compare], it can miss empty values and items that share a name.
func CompareBy(element Namer, was, now []byte) (changed []Field) {
	before := Flatten(element, was)
	after := Flatten(element, now)
	for path, v := range after {
		if before[path] != v {
			changed = append(changed, Field{Path: path, Was: before[path], Now: v})
		}
	}
	for path, v := range before {
		if _, ok := after[path]; !ok && v != "{}" && v != "[]" {
			changed = append(changed, Field{Path: path, Was: v})
		}
	}
	slices.SortFunc(changed, func(x, y Field) int { return strings.Compare(x.Path, y.Path) })
	return changed
}

// Flatten returns every value of an object that contains no others, by its path.
func Flatten(element Namer, object []byte) map[string]string {
	flat := map[string]string{}
	d := json.NewDecoder(bytes.NewReader(object))
	d.UseNumber()
	var v any
	if d.Decode(&v) == nil {
		flattenInto(flat, element, "", v)
	}
	return flat
}

func flattenInto(flat map[string]string, element Namer, path string, v any) {
	switch v := v.(type) {
	case map[string]any:
		for name, value := range v {
			if strings.ContainsAny(name, "./") {
				name = "[" + name + "]"
			} else if path != "" {
				name = "." + name
			}
			flattenInto(flat, element, path+name, value)
		}
		if len(v) == 0 {
			flat[path] = "{}"
		}
	case []any:
		for i, value := range v {
			flattenInto(flat, element, path+"["+element(path, i, value)+"]", value)
		}
		if len(v) == 0 {
			flat[path] = "[]"
		}
	case nil: // as good as absent
	default:
		flat[path] = fmt.Sprint(v)
	}
}
