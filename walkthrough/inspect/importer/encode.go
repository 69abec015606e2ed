package importer

import (
	"cmp"
	"fmt"
	"regexp"

	apiextensionsv1 "k8s.io/apiextensions-api/pkg/apis/apiextensions/v1"
	"k8s.io/apiextensions-apiserver/pkg/apihelpers"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/uuid"
	"k8s.io/apimachinery/pkg/version"
	kjson "sigs.k8s.io/json"

	"kuberow/api/kinds"
	"kuberow/api/rest"
	"kuberow/api/wire"
	"kuberow/sqlstore"
)

var listIndex = regexp.MustCompile(`\[\d+\]`)

// encoded is an object in its storage form.
type encoded struct {
	resource *kinds.Resource
	meta     metav1.Object
	managers []metav1.ManagedFieldsEntry
	listed   bool // as in object
	op       sqlstore.Op
}

// decodeOrRepair repairs only after a failure, because that decodes an object twice more.
func (w *writer) decodeOrRepair(r *kinds.Resource, o *object) (runtime.Object, error) {
	obj, err := w.decode(r, o)
	if err == nil {
		return obj, nil
	}
	if o.json = w.repaired(o.gvk, o.json); o.json == nil {
		return nil, err
	}
	return w.decode(r, o)
}

// decode returns the object in the storage version of its resource, which must serve the object's version.
func (w *writer) decode(r *kinds.Resource, o *object) (runtime.Object, error) {
	v := r.Version(o.gvk.Version)
	obj := v.New()
	var target any = obj
	if custom, ok := obj.(*unstructured.Unstructured); ok {
		target = &custom.Object
		if _, err := metadataOf(o.json); err != nil {
			return nil, err
		}
	} else if err := wire.CheckNumbers(o.json, wire.JSON, obj); err != nil {
		return nil, err
	}
	unknown, err := kjson.UnmarshalStrict(o.json, target, kjson.DisallowUnknownFields)
	if err != nil {
		return nil, err
	}
	obj.GetObjectKind().SetGroupVersionKind(v.GVK)
	if v.Prune != nil {
		pruned, err := v.Prune(obj)
		if err != nil {
			return nil, err
		}
		for _, path := range pruned {
			unknown = append(unknown, fmt.Errorf("unknown field %q", path))
		}
	}
	for _, field := range unknown {
		w.report.add("Dropped fields", r.Kind+": "+listIndex.ReplaceAllString(field.Error(), "[]"))
	}
	if v.ToHub != nil {
		return v.ToHub(obj)
	}
	return obj, nil
}

// encode fills in what a manifest or an older cluster leaves out, and encodes obj.
func (w *writer) encode(r *kinds.Resource, obj runtime.Object) (e encoded, err error) {
	if !r.Custom {
		r = w.registry.ForKind(r.Hub.GVK.GroupKind()) // Events belong to the core group
		if r.Strategy != nil && r.Strategy.Default != nil {
			r.Strategy.Default(obj)
		}
	}
	if definition, ok := obj.(*apiextensionsv1.CustomResourceDefinition); ok {
		if definition.UID == "" || w.options.Source == nil { // a live source is about to establish it
			establish(definition)
		}
		w.avoidConversion(definition)
	}
	m := obj.(metav1.Object)
	m.SetNamespace(namespaceIn(r, m.GetNamespace()))
	if m.GetUID() == "" {
		m.SetUID(uuid.NewUUID())
	}
	if m.GetCreationTimestamp().Time.IsZero() {
		m.SetCreationTimestamp(metav1.NewTime(w.now()))
	}
	e = encoded{resource: r, meta: m, managers: m.GetManagedFields()}
	if e.op, err = rest.OpOf(r, obj); err != nil {
		return e, err
	}
	return e, rest.CheckDepth(&e.op)
}

// namespaceIn returns the namespace that an object of r is stored in, given the one in its metadata.
func namespaceIn(r *kinds.Resource, namespace string) string {
	if !r.Namespaced {
		return ""
	}
	return cmp.Or(namespace, metav1.NamespaceDefault)
}

// establish gives a CRD from a manifest, or from a backup without status, the status that it needs to be served.
func establish(d *apiextensionsv1.CustomResourceDefinition) {
	if d.Status.AcceptedNames.Plural != "" {
		return
	}
	d.Status.AcceptedNames = d.Spec.Names
	apihelpers.SetCRDCondition(d, apiextensionsv1.CustomResourceDefinitionCondition{
		Type: apiextensionsv1.Established, Status: apiextensionsv1.ConditionTrue, Reason: "Imported",
	})
}

// avoidConversion stores a CRD that has a conversion webhook in the version of its objects, because the copy cannot
// convert them. If there are none yet, they will come in the preferred version, which kubectl requests.
func (w *writer) avoidConversion(d *apiextensionsv1.CustomResourceDefinition) {
	if d.Spec.Conversion == nil || d.Spec.Conversion.Strategy != apiextensionsv1.WebhookConverter {
		return
	}
	preferred := ""
	exported := w.exported[schema.GroupKind{Group: d.Spec.Group, Kind: d.Spec.Names.Kind}]
	for i, v := range d.Spec.Versions {
		if v.Name == exported {
			preferred = v.Name
			d.Spec.Versions[i].Served = true
			break
		}
		if v.Served && (preferred == "" || version.CompareKubeAwareVersionStrings(v.Name, preferred) > 0) {
			preferred = v.Name
		}
	}
	if preferred == "" || len(d.Spec.Versions) == 1 {
		return
	}
	for i, v := range d.Spec.Versions {
		d.Spec.Versions[i].Storage = v.Name == preferred
	}
	d.Status.StoredVersions = []string{preferred}
	w.report.add("Stored and readable in one version, because the others need a webhook", d.Name+" "+preferred)
}
