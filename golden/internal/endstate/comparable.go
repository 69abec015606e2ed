package endstate

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// Comparable returns a copy of a decoded object without what differs after a harmless retry, by the rules of a
// snapshot's fields. kuberow replay masks and writes it in its own notation.
func Comparable(resource string, object map[string]any) map[string]any {
	metadata, _ := object["metadata"].(map[string]any)
	kept, _ := normalizer{resource, metadata["generation"]}.value("", object)
	fields, _ := kept.(map[string]any)
	return fields
}

type normalizer struct {
	resource   string
	generation any
}

func (n normalizer) value(at string, value any) (kept any, counts bool) {
	if isBookkeeping(n.resource, at) || at == "metadata.resourceVersion" || at == "metadata.managedFields" {
		return nil, false
	}
	switch v := value.(type) {
	case map[string]any:
		fields := map[string]any{}
		for name, field := range v {
			if field, counts := n.value(fieldPath(at, name), field); counts {
				fields[name] = field
			}
		}
		return fields, len(fields) > 0 || at != "metadata" && !sameIfEmpty().MatchString(at)
	case []any:
		items := make([]any, len(v))
		for i, item := range v {
			items[i], _ = n.value(at+"["+strconv.Itoa(i)+"]", item)
		}
		if unordered().MatchString(at) {
			slices.SortStableFunc(items, func(a, b any) int { return cmp.Compare(sortKey(a), sortKey(b)) })
		}
		return items, len(items) > 0 || !sameIfEmpty().MatchString(at)
	case nil:
		return nil, !sameIfEmpty().MatchString(at)
	}
	if strings.HasSuffix(at, ".observedGeneration") {
		return currency(value, n.generation), true
	}
	return value, true
}

// sortKey starts with what identifies an item, because its other fields may be times.
func sortKey(item any) string {
	fields, _ := item.(map[string]any)
	return fmt.Sprint(fields["name"], fields["type"], item)
}

func currency(observed, generation any) string {
	if observed == generation {
		return "<current>"
	}
	return "<outdated>"
}

func fieldPath(parent, label string) string {
	if label == "" || strings.ContainsAny(label, "./ []") {
		return parent + "[" + label + "]"
	}
	return strings.TrimPrefix(parent+"."+label, ".")
}
