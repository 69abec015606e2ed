// Package fields maintains managedFields, the record of which manager set each field. Start at Tracker.
package fields

import (
	"encoding/json"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/managedfields"

	"kuberow/api/kinds"
	"kuberow/sqlstore"
)

// Tracker maintains managedFields for one request. The pipeline calls only Update and Apply. Both give
// the results of apimachinery's field manager; track_*.go, shape.go and keyorder.go only make them cheaper.
//
// In both, live is the current object with its managedFields, or nil for a create. Its metadata may be modified.
type Tracker struct {
	*kinds.Context
	Managers  *Managers
	Sub       *kinds.Subresource // nil for the object itself
	Strategy  *kinds.Strategy[runtime.Object]
	Working   *kinds.Version // the version of live and obj
	Manager   string
	Unmanaged bool // the change belongs to no manager
}

// Update records in obj's managedFields that the op's manager owns every field that differs from live.
func (t Tracker) Update(live, obj runtime.Object) {
	isNew := live == nil
	live = t.orEmpty(live)
	// Upstream records no manager for a subresource that cannot be updated, such as a pod's binding.
	updatable := t.Sub == nil || slices.Contains(t.Sub.Verbs, "update") || slices.Contains(t.Sub.Verbs, "patch")
	if t.Unmanaged || !updatable {
		keepManaged(live, obj)
		return
	}
	m, err := t.fieldManager(false)
	if err != nil {
		t.Managers.Logger.Warn("managedFields not recorded", "error", err)
		keepManaged(live, obj)
		return
	}
	obj.GetObjectKind().SetGroupVersionKind(t.Working.GVK)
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
func (t Tracker) Apply(live runtime.Object, cfg *unstructured.Unstructured, force bool) (runtime.Object, error) {
	m, err := t.fieldManager(true)
	if err != nil {
		return nil, err
	}
	if err := t.checkSize(cfg); err != nil {
		return nil, err
	}
	live = t.orEmpty(live)
	times := t.toLibrary(live)
	obj, err := m.Apply(live, cfg, t.Manager, force)
	if err != nil {
		return nil, err
	}
	t.fromLibrary(times, obj)
	return obj, nil
}

// compare is the plain path of Update: the field manager walks both objects.
func (t Tracker) compare(m *managedfields.FieldManager, live, obj runtime.Object) {
	times := t.toLibrary(live, obj)
	m.UpdateNoErrors(live, obj, t.Manager)
	t.fromLibrary(times, obj)
}

// orEmpty returns live, or an empty object in place of nil, with its kind set.
func (t Tracker) orEmpty(live runtime.Object) runtime.Object {
	if live == nil {
		live = t.Working.New()
	}
	live.GetObjectKind().SetGroupVersionKind(t.Working.GVK)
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

// Stored decodes the managedFields of a row.
func Stored(kv *sqlstore.KV) []metav1.ManagedFieldsEntry {
	if len(kv.ManagedFields) == 0 {
		return nil
	}
	var entries []metav1.ManagedFieldsEntry
	if json.Unmarshal(kv.ManagedFields, &entries) != nil {
		return nil // the row was written by hand; what manages it is then unknown
	}
	return entries
}
