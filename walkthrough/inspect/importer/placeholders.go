package importer

import (
	"context"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apiextensionsv1 "k8s.io/apiextensions-api/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/validation"

	"kuberow/api/kinds"
	"kuberow/server/datadir"
	"kuberow/sqlstore"
)

func placeholderMeta(name string) metav1.ObjectMeta {
	return metav1.ObjectMeta{Name: name, Labels: map[string]string{datadir.PlaceholderLabel: "true"}}
}

func isPlaceholder(value []byte) bool {
	m, err := metadataOf(value)
	return err == nil && m.Labels[datadir.PlaceholderLabel] != ""
}

func (w *writer) writePlaceholder(ctx context.Context, r *kinds.Resource, obj runtime.Object) error {
	e, err := w.encode(r, obj)
	if err != nil {
		return err
	}
	w.report.add("Not in the input, so created as placeholders", r.Kind+" "+e.meta.GetName())
	_, err = w.commit(ctx, r, w.ownRequest(), e.op, nil)
	return err
}

func (w *writer) namespaces() *kinds.Resource { return w.registry.ForKind(namespaceKind) }

func (w *writer) ensureNamespace(ctx context.Context, name string) error {
	if name == "" {
		return nil
	}
	w.placeholders.Lock()
	defer w.placeholders.Unlock()
	if _, found, err := w.store.Get(ctx, w.namespaces().Key("", name), 0); found || err != nil {
		return err
	}
	return w.writePlaceholder(ctx, w.namespaces(), placeholderNamespace(name))
}

func placeholderNamespace(name string) *corev1.Namespace {
	return &corev1.Namespace{
		ObjectMeta: placeholderMeta(name),
		Spec:       corev1.NamespaceSpec{Finalizers: []corev1.FinalizerName{corev1.FinalizerKubernetes}},
		Status:     corev1.NamespaceStatus{Phase: corev1.NamespaceActive},
	}
}

// removeNamespace deletes an empty namespace. The watches of its contents may lag; until they catch up, it remains
// as a placeholder.
func (w *writer) removeNamespace(ctx context.Context, namespace sqlstore.Object) error {
	const query = `SELECT EXISTS (SELECT * FROM live WHERE namespace = ?)`
	var used bool
	switch err := w.store.Reader().GetContext(ctx, &used, query, namespace.Ref.Name); {
	case err != nil:
		return err
	case !used:
		return w.delete(ctx, w.namespaces(), namespace)
	case isPlaceholder(namespace.Value):
		return nil
	}
	return w.writePlaceholder(ctx, w.namespaces(), placeholderNamespace(namespace.Ref.Name))
}

// ensureDefinitions calls ensureDefinition for each kind.
func (w *writer) ensureDefinitions(ctx context.Context, entries []*spooled) error {
	byKind := map[schema.GroupKind][]*object{}
	for _, entry := range entries {
		byKind[entry.gvk.GroupKind()] = append(byKind[entry.gvk.GroupKind()], &entry.object)
	}
	for _, objects := range byKind {
		if err := w.ensureDefinition(ctx, objects...); err != nil {
			return err
		}
	}
	return nil
}

// ensureDefinition creates a CRD without a schema for objects of one unknown kind, unless its API group is built in.
func (w *writer) ensureDefinition(ctx context.Context, objects ...*object) error {
	o := objects[0]
	builtIn := func(r *kinds.Resource) bool { return !r.Custom && r.Group == o.gvk.Group }
	if w.registry.ForKind(o.gvk.GroupKind()) != nil || slices.ContainsFunc(w.registry.All(), builtIn) {
		return nil
	}
	d := w.placeholderDefinition(objects)
	definitions := w.registry.ForKind(crdKind)
	if !strings.Contains(o.gvk.Group, ".") || len(validation.IsDNS1123Subdomain(d.Name)) > 0 || d.Spec.Versions == nil {
		return nil
	}
	if _, found, err := w.store.Get(ctx, definitions.Key("", d.Name), 0); found || err != nil {
		return err
	}
	return w.writePlaceholder(ctx, definitions, d)
}

// removePlaceholderDefinition deletes the CRD of a resource, if it is a placeholder.
func (w *writer) removePlaceholderDefinition(ctx context.Context, name schema.GroupResource) error {
	definitions := w.registry.ForKind(crdKind)
	old, _, err := w.store.ByKey(ctx, definitions.Key("", name.String()))
	if err != nil || !isPlaceholder(old.Value) {
		return err
	}
	return w.delete(ctx, definitions, old)
}

// placeholderDefinition serves every version of the objects. It is namespaced if any of them has a namespace.
func (w *writer) placeholderDefinition(objects []*object) *apiextensionsv1.CustomResourceDefinition {
	gvk := objects[0].gvk
	spec := apiextensionsv1.CustomResourceDefinitionSpec{
		Group: gvk.Group, Scope: apiextensionsv1.ClusterScoped,
		Names: apiextensionsv1.CustomResourceDefinitionNames{Plural: w.pluralOf(gvk), Kind: gvk.Kind},
	}
	served := map[string]bool{}
	for _, o := range objects {
		if o.namespace != "" {
			spec.Scope = apiextensionsv1.NamespaceScoped
		}
		if version := o.gvk.Version; !served[version] && len(validation.IsDNS1123Label(version)) == 0 {
			served[version] = true
			spec.Versions = append(spec.Versions, apiextensionsv1.CustomResourceDefinitionVersion{
				Name: version, Served: true, Storage: len(served) == 1, Schema: anySchema(),
			})
		}
	}
	name := spec.Names.Plural + "." + spec.Group
	return &apiextensionsv1.CustomResourceDefinition{ObjectMeta: placeholderMeta(name), Spec: spec}
}

func anySchema() *apiextensionsv1.CustomResourceValidation {
	anything := &apiextensionsv1.JSONSchemaProps{Type: "object", XPreserveUnknownFields: new(true)}
	return &apiextensionsv1.CustomResourceValidation{OpenAPIV3Schema: anything}
}

// pluralOf returns the source's name for a resource. Files do not contain it, so it may be a guess.
func (w *writer) pluralOf(gvk schema.GroupVersionKind) string {
	if plural, ok := w.plurals[gvk.GroupKind()]; ok {
		return plural
	}
	plural, singular := meta.UnsafeGuessKindToResource(gvk)
	if strings.HasSuffix(singular.Resource, "ay") || strings.HasSuffix(singular.Resource, "ey") {
		return singular.Resource + "s" // the guess is "gatewaies"
	}
	return plural.Resource
}
