package api

// The API server ignores changes to some fields, and reports success. An edit must be applied as written or rejected,
// so it may not change them.

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// A fixedField is one that a PUT of the object cannot change.
type fixedField struct{ path, reason string }

const statusReason = "it has a subresource of its own, so write it in an UPDATE that changes nothing else"

func fixedFields(to place) []fixedField {
	const identity = "it identifies the object; INSERT a copy, and DELETE the original"
	const system = "the API server sets it"
	fields := []fixedField{{"kind", identity}, {"metadata.name", identity}, {"metadata.namespace", identity}}
	if hasStatusSubresource(to) {
		fields = append(fields, fixedField{"status", statusReason})
	}
	for _, name := range []string{
		"uid", "creationTimestamp", "generation", "deletionTimestamp", "deletionGracePeriodSeconds", "selfLink",
	} {
		fields = append(fields, fixedField{"metadata." + name, system})
	}
	if strategy := to.resource.Strategy; strategy != nil && slices.Contains(strategy.ResetFields, "spec") {
		fields = append(fields, fixedField{"spec", "the API server keeps the one that the object was created with"})
	}
	if to.resource.GroupResource() == (schema.GroupResource{Resource: "namespaces"}) {
		fields = append(fields, fixedField{"spec.finalizers", "the API server ignores it except on the finalize subresource"})
	}
	return fields
}

func hasStatusSubresource(to place) bool { return to.resource.Subresource(to.version, "status") != nil }

// keepFixedFields rejects an edit that changes a fixed field. A manifest may leave them out, and then gets base's.
// So does an earlier version of the object that the edit restores, for the two that change with time.
func keepFixedFields(to place, base, edited *unstructured.Unstructured, restores bool) error {
	mayOmit := isManifest(edited)
	for _, f := range fixedFields(to) {
		was := nestedField(base, f.path)
		now := nestedField(edited, f.path)
		if reflect.DeepEqual(was, now) {
			continue
		}
		outdated := restores && (f.path == "status" || f.path == "metadata.generation")
		if !outdated && (!mayOmit || !isEmpty(now)) {
			return fmt.Errorf("%s cannot be changed: %s", f.path, f.reason)
		}
		names := strings.Split(f.path, ".")
		if was == nil {
			unstructured.RemoveNestedField(edited.Object, names...)
		} else if err := unstructured.SetNestedField(edited.Object, was, names...); err != nil {
			return err
		}
	}
	return nil
}

// checkNewStatus rejects a manifest whose status would be ignored. A copy of a stored object has the status of its
// original, which nobody expects to keep, and a Node is created with its status.
func checkNewStatus(to place, object *unstructured.Unstructured) error {
	isNode := to.resource.GroupResource() == schema.GroupResource{Resource: "nodes"}
	if hasStatusSubresource(to) && !isNode && isManifest(object) && !isEmpty(nestedField(object, "status")) {
		return errors.New("status cannot be set: " + statusReason)
	}
	return nil
}

// isManifest reports whether an object was written from scratch, and not derived from a stored one.
func isManifest(object *unstructured.Unstructured) bool {
	return nestedField(object, "metadata.uid") == nil && nestedField(object, "metadata.creationTimestamp") == nil
}

// nestedField returns nil if the field is absent or null.
func nestedField(object *unstructured.Unstructured, path string) any {
	value, _, _ := unstructured.NestedFieldNoCopy(object.Object, strings.Split(path, ".")...)
	return value
}

// isEmpty reports whether a value has only zero values, as the status that kubectl create --dry-run prints does.
func isEmpty(value any) bool {
	switch value := value.(type) {
	case map[string]any:
		return !slices.ContainsFunc(slices.Collect(maps.Values(value)), func(member any) bool { return !isEmpty(member) })
	case []any:
		return len(value) == 0
	}
	return value == nil || value == "" || value == json.Number("0")
}
