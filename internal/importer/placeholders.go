package importer

import (
	"context"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/validation"

	"kuberow/api/kinds"
	"kuberow/sqlstore"
)

// placeholderLabel marks a namespace or CRD that an imported object needs and the input lacks.
const placeholderLabel = "kuberow.dev/placeholder"

func placeholderMeta(name string) metav1.ObjectMeta {
	return metav1.ObjectMeta{Name: name, Labels: map[string]string{placeholderLabel: "true"}}
}

func isPlaceholder(value []byte) bool {
	m, err := metadataOf(value)
	return err == nil && m.Labels[placeholderLabel] != ""
}

func (w *writer) writePlaceholder(ctx context.Context, r *kinds.Resource, obj runtime.Object) error {
	e, err := w.encode(r, obj)
	if err != nil {
		return err
	}
	w.report.add("Not in the input, so created as placeholders", r.Kind+" "+e.meta.GetName())
	_, err = w.commit(ctx, r, ownRequest(), e.op, nil)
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

// ensureDefinition creates a CRD without a schema for an unknown kind, unless its API group is built in.
func (w *writer) ensureDefinition(ctx context.Context, o *object) error {
	w.placeholders.Lock()
	defer w.placeholders.Unlock()
	builtIn := func(r *kinds.Resource) bool { return !r.Custom && r.Group == o.gvk.Group }
	if w.registry.ForKind(o.gvk.GroupKind()) != nil || slices.ContainsFunc(w.registry.All(), builtIn) {
		return nil
	}
	d, definitions := w.placeholderDefinition(o), w.registry.ForKind(crdKind)
	if !strings.Contains(o.gvk.Group, ".") || len(validation.IsDNS1123Subdomain(o.gvk.Version+"."+d.Name)) > 0 {
		return nil
	}
	if _, found, err := w.store.Get(ctx, definitions.Key("", d.Name), 0); found || err != nil {
		return err
	}
	return w.writePlaceholder(ctx, definitions, d)
}

func (w *writer) placeholderDefinition(o *object) *apiextensionsv1.CustomResourceDefinition {
	plural, singular := meta.UnsafeGuessKindToResource(o.gvk)
	if strings.HasSuffix(singular.Resource, "ay") || strings.HasSuffix(singular.Resource, "ey") {
		plural.Resource = singular.Resource + "s" // the guess is "gatewaies"
	}
	for _, f := range w.feeds {
		if f.gvr.Group == o.gvk.Group && f.kind == o.gvk.Kind {
			plural.Resource = f.gvr.Resource
		}
	}
	scope := apiextensionsv1.NamespaceScoped
	if o.namespace == "" {
		scope = apiextensionsv1.ClusterScoped
	}
	anything := &apiextensionsv1.JSONSchemaProps{Type: "object", XPreserveUnknownFields: new(true)}
	return &apiextensionsv1.CustomResourceDefinition{
		ObjectMeta: placeholderMeta(plural.GroupResource().String()),
		Spec: apiextensionsv1.CustomResourceDefinitionSpec{
			Group: o.gvk.Group, Scope: scope,
			Names: apiextensionsv1.CustomResourceDefinitionNames{Plural: plural.Resource, Kind: o.gvk.Kind},
			Versions: []apiextensionsv1.CustomResourceDefinitionVersion{{
				Name: o.gvk.Version, Served: true, Storage: true,
				Schema: &apiextensionsv1.CustomResourceValidation{OpenAPIV3Schema: anything},
			}},
		},
	}
}
