package criteria

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strconv"
	"strings"

	yamlv3 "go.yaml.in/yaml/v3"

	"kuberow/internal/base/fielddiff"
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
func summarize(items []any, item shape, at fielddiff.Path) string {
	var parts []string
	hasNames := !slices.ContainsFunc(items, func(value any) bool { return labelOf(value, at) == "" })
	for _, value := range items {
		if hasNames {
			value = labelOf(value, at)
		}
		parts = append(parts, show(value, item))
	}
	return screen.Cut("["+strings.Join(parts, ", ")+"]", maxShown)
}

// lacks is the text for a list without a wanted item.
func lacks(want *node, s shape, items []any, at fielddiff.Path) string {
	expected := describe(want, s)
	isAlike := func(item any) bool { return show(item, s) == expected }
	if i := slices.IndexFunc(items, isAlike); i >= 0 && isCut(expected) {
		gotEnd, wantEnd := withoutCommonStart(items[i], want.decoded())
		return fmt.Sprintf("%s has %s, but lacks %s", at, show(gotEnd, s), show(wantEnd, s))
	}
	return fmt.Sprintf("%s is %s, which lacks %s", at, summarize(items, s, at), expected)
}

func isCut(shown string) bool { return strings.HasSuffix(shown, "…") }

// withoutCommonStart shortens two strings or two lists, so that show does not cut them before they differ.
func withoutCommonStart(a, b any) (_, _ any) {
	const kept = 30 // characters before the first difference
	switch a := a.(type) {
	case string:
		b, _ := b.(string)
		runesA := []rune(a)
		runesB := []rune(b)
		if start := commonLength(runesA, runesB) - kept; start > 0 {
			return "…" + string(runesA[start:]), "…" + string(runesB[start:])
		}
	case []any:
		if b, isList := b.([]any); isList {
			start := commonLength(a, b)
			restA := slices.Clone(a[start:])
			restB := slices.Clone(b[start:])
			if len(restA) > 0 && len(restB) > 0 {
				restA[0], restB[0] = withoutCommonStart(restA[0], restB[0])
			}
			omitted := []any{"…"}[:min(start, 1)]
			return slices.Concat(omitted, restA), slices.Concat(omitted, restB)
		}
	}
	return a, b
}

func commonLength[T any](a, b []T) (n int) {
	for n < len(a) && n < len(b) && reflect.DeepEqual(a[n], b[n]) {
		n++
	}
	return n
}

// describe returns the words for an expected value.
func describe(want *node, s shape) string {
	switch {
	case want.form == null || testsPresence(want, s) && want.fields["present"].value == false:
		return "it to be absent"
	case testsPresence(want, s):
		return "a value"
	case hasAnyOf(want, s) && len(want.fields) == 1:
		return describeForms(want.fields["anyOf"].items, s)
	case hasOperators(want) && (s.isScalar() || s.is == anyType):
		return testOf(want).String()
	}
	return show(want.decoded(), s)
}
