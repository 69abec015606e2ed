package rest

import (
	"reflect"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/managedfields"
)

// What a write does to managedFields. apimachinery's manager walks both objects along the schema, which
// costs more than the rest of a write: so it sees only what differs between them, and a
// new object is not walked when another one of its shape was (shape.go). TestManagedFieldsAreTheLibrarys compares.

// track records in obj.managedFields what the op's manager changed from live to obj.
func (o *op) track(live, obj runtime.Object) {
	m := o.tracker()
	if m == nil {
		keepManaged(live, obj)
		return
	}
	live.GetObjectKind().SetGroupVersionKind(o.working().GVK)
	obj.GetObjectKind().SetGroupVersionKind(o.working().GVK)
	times := o.toLibrary(live, obj)
	if o.converts() {
		m.UpdateNoErrors(live, obj, o.manager)
	} else {
		before, after := differing(live, obj)
		m.UpdateNoErrors(before, after, o.manager)
		keepManaged(after, obj)
	}
	o.fromLibrary(times, obj)
}

// trackNew is track for an object that nothing was before.
func (o *op) trackNew(obj runtime.Object) {
	m, err := meta.Accessor(obj)
	if err != nil {
		return
	}
	if o.converts() || len(m.GetManagedFields()) > 0 || o.tracker() == nil {
		o.track(o.working().New(), obj)
		return
	}
	obj.GetObjectKind().SetGroupVersionKind(o.working().GVK) // as track does: what is not stored is answered as it is now
	key := o.shapeKey(obj)
	entries, known := o.rest.fields.ofShape(key)
	if !known {
		o.track(o.working().New(), obj)
		o.rest.fields.keepShape(key, m.GetManagedFields())
		return
	}
	m.SetManagedFields(entries)
	o.fromLibrary(entryTimes{}, obj)
}

// tracker gives the manager of the op's fields. A part of an object that has no PUT of its own (a
// pod's binding) is written on behalf of nobody: Real Kubernetes records no manager for it.
func (o *op) tracker() *managedfields.FieldManager {
	if o.unmanaged || o.sub != nil && !slices.Contains(o.sub.Verbs, "update") && !slices.Contains(o.sub.Verbs, "patch") {
		return nil
	}
	m, err := o.fieldManager(false)
	if err != nil {
		o.rest.Logger.Warn("managedFields not recorded", "error", err)
	}
	return m
}

// converts tells whether the manager may convert objects to another version on its way, and so need all of them.
func (o *op) converts() bool {
	return o.Resource.Custom || len(o.Resource.Versions) != 1 || o.Version.FromHub != nil
}

// differing gives copies of two objects of one Go type without the parts that are equal in both.
func differing(a, b runtime.Object) (runtime.Object, runtime.Object) {
	a, b = shallow(a), shallow(b)
	dropEqual(reflect.ValueOf(a).Elem(), reflect.ValueOf(b).Elem())
	return a, b
}

// dropEqual empties the fields of two structs that are equal, down to the first that is no struct of the API. Metadata stays.
func dropEqual(a, b reflect.Value) {
	for i := range a.NumField() {
		fa, fb := a.Field(i), b.Field(i)
		switch {
		case a.Type().Field(i).Anonymous:
		case reflect.DeepEqual(fa.Interface(), fb.Interface()):
			fa.SetZero()
			fb.SetZero()
		case fa.Kind() == reflect.Struct && strings.HasPrefix(fa.Type().PkgPath(), "k8s.io/api/"):
			dropEqual(fa, fb)
		}
	}
}

func keepManaged(live, obj runtime.Object) {
	l, err := meta.Accessor(live)
	if err != nil {
		return
	}
	if m, err := meta.Accessor(obj); err == nil {
		m.SetManagedFields(l.GetManagedFields())
	}
}

// trackRow is track against a stored row.
func (o *op) trackRow(current *row, obj runtime.Object) { o.track(current.complete(), obj) }

// complete gives a copy of the row's object with its managedFields. The copy
// is as deep as is needed to set them without touching the shared object.
func (r *row) complete() runtime.Object {
	live := shallow(r.obj)
	if m, err := meta.Accessor(live); err == nil {
		m.SetManagedFields(managed(&r.kv))
	}
	return live
}
