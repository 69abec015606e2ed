package rest

import (
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/managedfields"
)

// fieldTracker maintains managedFields for one op. The rest of the pipeline calls only Update and Apply. Both give
// the results of apimachinery's field manager; track_*.go, shape.go and keyorder.go only make them cheaper.
//
// In both, live is the current object with its managedFields, or nil for a create. Its metadata may be modified.
type fieldTracker struct{ *op }

func (o *op) fields() fieldTracker { return fieldTracker{o} }

// Update records in obj's managedFields that the op's manager owns every field that differs from live.
func (t fieldTracker) Update(live, obj runtime.Object) {
	isNew := live == nil
	live = t.orEmpty(live)
	// Upstream records no manager for a subresource that cannot be updated, such as a pod's binding.
	updatable := t.sub == nil || slices.Contains(t.sub.Verbs, "update") || slices.Contains(t.sub.Verbs, "patch")
	if t.unmanaged || !updatable {
		keepManaged(live, obj)
		return
	}
	m, err := t.fieldManager(false)
	if err != nil {
		t.rest.Logger.Warn("managedFields not recorded", "error", err)
		keepManaged(live, obj)
		return
	}
	obj.GetObjectKind().SetGroupVersionKind(t.working().GVK)
	switch {
	case t.converts():
		t.compare(m, live, obj)
	case isNew:
		t.compareByShape(m, live, obj)
	default:
		t.compareByChange(m, live, obj)
	}
}

// Apply merges a server-side apply configuration into live. The result may share memory with cfg.
func (t fieldTracker) Apply(live runtime.Object, cfg *unstructured.Unstructured, force bool) (runtime.Object, error) {
	m, err := t.fieldManager(true)
	if err != nil {
		return nil, err
	}
	if err := t.checkSize(cfg); err != nil {
		return nil, err
	}
	live = t.orEmpty(live)
	times := t.toLibrary(live)
	obj, err := m.Apply(live, cfg, t.manager, force)
	if err != nil {
		return nil, err
	}
	t.fromLibrary(times, obj)
	return obj, nil
}

// compare is the plain path of Update: the field manager walks both objects.
func (t fieldTracker) compare(m *managedfields.FieldManager, live, obj runtime.Object) {
	times := t.toLibrary(live, obj)
	m.UpdateNoErrors(live, obj, t.manager)
	t.fromLibrary(times, obj)
}

// orEmpty returns live, or an empty object in place of nil, with its kind set.
func (t fieldTracker) orEmpty(live runtime.Object) runtime.Object {
	if live == nil {
		live = t.working().New()
	}
	live.GetObjectKind().SetGroupVersionKind(t.working().GVK)
	return live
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
