package api

// Defaults and admission can put back a value that an edit has changed, such as a Namespace's label
// kubernetes.io/metadata.name. kubectl would report success, but an edit is applied as written or refused.

import (
	"fmt"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"kuberow/internal/base/fielddiff"
)

// rejectIgnored returns a check of the value that the API server is about to store for an edit.
func rejectIgnored(base, edited *unstructured.Unstructured) func([]byte) error {
	if base.GetAPIVersion() != edited.GetAPIVersion() { // the fields do not correspond
		return nil
	}
	search := ignoredSearch{mayOmit: isManifest(edited)}
	return func(stored []byte) error {
		if path := search.find(nil, base.Object, edited.Object, fielddiff.Decode(stored)); path != nil {
			return fmt.Errorf("%s cannot be changed this way: the API server would put its value back", path)
		}
		return nil
	}
}

type ignoredSearch struct{ mayOmit bool }

// find returns the first field that the edit changes and that would keep its value, or nil.
func (s ignoredSearch) find(path fielddiff.Path, was, wanted, stored any) fielddiff.Path {
	switch was := was.(type) {
	case map[string]any:
		wantedFields, kept := wanted.(map[string]any)
		storedFields, _ := stored.(map[string]any)
		if !kept {
			return nil
		}
		for _, name := range slices.Sorted(maps.Keys(was)) {
			step := fielddiff.Step{Name: name}
			if found := s.find(append(path, step), was[name], wantedFields[name], storedFields[name]); found != nil {
				return found
			}
		}
	case []any:
		wantedItems, _ := wanted.([]any)
		storedItems, _ := stored.([]any)
		if len(wantedItems) != len(was) || len(storedItems) != len(was) {
			return nil
		}
		for i := range was {
			step := fielddiff.Step{Item: &fielddiff.Pair{Was: i, Now: i}}
			if found := s.find(append(path, step), was[i], wantedItems[i], storedItems[i]); found != nil {
				return found
			}
		}
	default:
		if was != nil && was == stored && s.changes(path, was, wanted) {
			return path
		}
	}
	return nil
}

// changes reports whether an edit asks for another value. Removing a field asks for its default, which it may have.
func (s ignoredSearch) changes(path fielddiff.Path, was, wanted any) bool {
	if isEmpty(wanted) {
		return was != wanted && !s.mayOmit && hasNoDefault(path)
	}
	before, beforeErr := resource.ParseQuantity(fmt.Sprint(was))
	after, afterErr := resource.ParseQuantity(fmt.Sprint(wanted))
	sameQuantity := beforeErr == nil && afterErr == nil && before.Equal(after)
	return was != wanted && !sameQuantity
}

// hasNoDefault is true for a label, and for the field that a pod template gets back from its alias serviceAccount.
func hasNoDefault(path fielddiff.Path) bool {
	last := len(path) - 1
	return path[last].Name == "serviceAccountName" || last > 0 && path[last-1].Name == "labels"
}
