package importer

import (
	"encoding/json"
	"reflect"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	kjson "sigs.k8s.io/json"
)

// Some tools write the text "null" for an empty value, or mask a timestamp. Such a field is dropped. Any other
// invalid field still skips its object, because dropping a selector, for example, would change what the object means.

// repaired returns an object that could not be decoded without those fields, or nil if it has none.
func (c *Copy) repaired(gvk schema.GroupVersionKind, text []byte) []byte {
	var target any = &metav1.PartialObjectMetadata{}
	if r := builtInKinds().ForKind(c.presentKind(gvk)); r != nil && r.Version(gvk.Version) != nil {
		target = r.Version(gvk.Version).New()
	} else if r != nil {
		target = r.Versions[0].New()
	}
	var obj fields
	if kjson.UnmarshalCaseSensitivePreserveInts(text, &obj) != nil {
		return nil
	}
	changed := false
	dropInvalid(obj, reflect.TypeOf(target), "", func(path string) {
		changed = true
		c.report.add("Dropped fields", gvk.Kind+": invalid value of "+strings.TrimPrefix(path, "."))
	})
	if !changed {
		return nil
	}
	text, _ = json.Marshal(obj) // it was decoded from JSON
	return text
}

// dropInvalid walks a decoded JSON value along with the Go type that it should have.
func dropInvalid(value any, t reflect.Type, path string, dropped func(path string)) {
	t = pointedTo(t)
	if items, ok := value.([]any); ok && t.Kind() == reflect.Slice {
		for _, item := range items {
			dropInvalid(item, t.Elem(), path+"[]", dropped)
		}
	}
	obj, ok := value.(fields)
	if !ok || t.Kind() != reflect.Struct {
		return
	}
	for field := range t.Fields() {
		name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		content, present := obj[name]
		switch {
		case name == "" && field.Anonymous:
			dropInvalid(obj, field.Type, path, dropped)
		case !present:
		case isDroppable(content, pointedTo(field.Type)):
			delete(obj, name)
			dropped(path + "." + name)
		default:
			dropInvalid(content, field.Type, path+"."+name, dropped)
		}
	}
}

func isDroppable(value any, t reflect.Type) bool {
	isTime := t == reflect.TypeFor[metav1.Time]() || t == reflect.TypeFor[metav1.MicroTime]()
	if !isTime && value != "null" {
		return false
	}
	text, _ := json.Marshal(value) // it was decoded from JSON
	return json.Unmarshal(text, reflect.New(t).Interface()) != nil
}

func pointedTo(t reflect.Type) reflect.Type {
	if t.Kind() == reflect.Pointer {
		return t.Elem()
	}
	return t
}
