package criteria

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	yamlv3 "go.yaml.in/yaml/v3"

	"kuberow/internal/base/screen"
)

// maxShown bounds a value in a message, which may be a whole file.
const maxShown = 200

// show returns a value in YAML's flow style.
func show(value any, s shape) string {
	var parts []string
	switch value := value.(type) {
	case nil:
		return "null"
	case string:
		return screen.Cut(showString(value, s), maxShown)
	case []any:
		for _, item := range value {
			parts = append(parts, show(item, s.item()))
		}
		return screen.Cut("["+strings.Join(parts, ", ")+"]", maxShown)
	case map[string]any:
		for _, key := range slices.Sorted(maps.Keys(value)) {
			field, _ := s.field(key)
			parts = append(parts, key+": "+show(value[key], field))
		}
		return screen.Cut("{"+strings.Join(parts, ", ")+"}", maxShown)
	}
	return fmt.Sprint(value)
}

// showString adds quotes where they matter: around spaces, and to tell "80" from 80 in a field that can have either.
func showString(text string, s shape) string {
	isAmbiguous := (s.is == anyType || s.is == intOrStringType) && scalarValue(&yamlv3.Node{Value: text}) != text
	if text == "" || isAmbiguous || strings.ContainsAny(text, " \t\r\n,") {
		return strconv.Quote(text)
	}
	return text
}

// summarize shows a list, or only the names of its items if all have one.
func summarize(items []any, item shape) string {
	var parts []string
	hasNames := !slices.ContainsFunc(items, func(value any) bool { return nameOf(value) == "" })
	for _, value := range items {
		if hasNames {
			value = nameOf(value)
		}
		parts = append(parts, show(value, item))
	}
	return screen.Cut("["+strings.Join(parts, ", ")+"]", maxShown)
}

// describe returns the words for an expected value.
func describe(want *node, s shape) string {
	switch {
	case want.form == null || testsPresence(want, s) && want.fields["present"].value == false:
		return "it to be absent"
	case testsPresence(want, s):
		return "a value"
	case hasOperators(want) && (s.isScalar() || s.is == anyType):
		return describeOperators(want)
	}
	return show(want.decoded(), s)
}
