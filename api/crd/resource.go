package crd

import (
	"context"
	"fmt"
	"net/http"
	"slices"

	v1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/kube-openapi/pkg/spec3"
	"k8s.io/kube-openapi/pkg/validation/spec"

	"kuberow/api/kinds"
	"kuberow/tables"
)

// custom is a definition while it is served.
type custom struct {
	*definition
	schemas *schemas
	convert Converter
	hub     string // the version that is stored
}

// resource makes what the registry holds.
func (s *definitions) resource(d *definition, row int64) *kinds.Resource {
	names := d.Status.AcceptedNames
	c := &custom{definition: d, schemas: newSchemas(s.Store, prefix+d.Name), convert: s.Converter, hub: d.stored().Name}
	r := &kinds.Resource{
		Group: d.Spec.Group, Name: names.Plural, Singular: names.Singular, Kind: names.Kind,
		ShortNames: names.ShortNames, Categories: names.Categories, Namespaced: d.Spec.Scope == v1.NamespaceScoped,
		Prefix: "/registry/" + d.Spec.Group + "/" + names.Plural,
		Custom: true, Since: row, Renew: c.renew, Refresh: c.refresh, Ending: d.ending(),
		Verbs: []string{"delete", "deletecollection", "get", "list", "patch", "create", "update", "watch"},
	}
	if r.Ending {
		r.Verbs = []string{"delete", "deletecollection", "get", "list", "watch"}
	}
	for _, v := range d.served() {
		r.Versions = append(r.Versions, c.version(r, v))
	}
	if r.Hub = r.Version(c.hub); r.Hub == nil {
		r.Hub = c.version(r, d.stored())
	}
	r.Strategy = c.strategy()
	for i := range d.Spec.Versions {
		c.addSubresources(r, &d.Spec.Versions[i])
	}
	r.Types, r.Compare = &types{custom: c}, c.compare
	return r
}

// version describes one of the versions. None is special but the one that is stored: the others are converted to it and back.
func (c *custom) version(r *kinds.Resource, v *version) *kinds.Version {
	gvk := schema.GroupVersionKind{Group: c.Spec.Group, Version: v.Name, Kind: c.Status.AcceptedNames.Kind}
	list := schema.GroupVersionKind{Group: gvk.Group, Version: gvk.Version, Kind: c.Status.AcceptedNames.ListKind}
	out := &kinds.Version{
		GVK: gvk, New: func() runtime.Object { return named(&unstructured.Unstructured{}, gvk) },
		NewList: func() runtime.Object { return named(&unstructured.UnstructuredList{}, list) },
		Prune:   func(obj runtime.Object) ([]string, error) { return c.prune(obj, false) },
		OpenAPI: func() (*spec3.OpenAPI, error) { return c.schemas.published(v.Name) },
		Swagger: func() (*spec.Swagger, error) { return c.schemas.swagger(v.Name) },
		Printer: columnsOf(r, v), Deprecated: c.warning(v),
	}
	for _, f := range v.SelectableFields {
		out.FieldNames = append(out.FieldNames, fieldName(f.JSONPath))
	}
	if v.Name != c.hub {
		out.ToHub = func(obj runtime.Object) (runtime.Object, error) { return c.to(c.hub, obj) }
		out.FromHub = func(obj runtime.Object) (runtime.Object, error) { return c.to(v.Name, obj) }
		if c.byWebhook() {
			out.FromHubAll = func(objs []runtime.Object) ([]runtime.Object, error) { return c.allTo(v.Name, objs) }
		}
	}
	return out
}

func named[T schema.ObjectKind](obj T, gvk schema.GroupVersionKind) T {
	obj.SetGroupVersionKind(gvk)
	return obj
}

// columnsOf is what a version's printer columns say.
func columnsOf(r *kinds.Resource, v *version) *tables.Definition {
	d := &tables.Definition{Group: r.Group, Resource: r.Name, Prefix: r.Prefix + "/", Namespaced: r.Namespaced}
	for _, c := range v.AdditionalPrinterColumns {
		d.Columns = append(d.Columns, tables.CustomColumn{
			Name: c.Name, Type: c.Type, Format: c.Format, Description: c.Description, Priority: c.Priority, JSONPath: c.JSONPath,
		})
	}
	return d
}

func (c *custom) addSubresources(r *kinds.Resource, v *version) {
	if v.Subresources == nil {
		return
	}
	add := func(s *kinds.Subresource) {
		s.In = v.Name
		s.Complete(schema.GroupVersionKind{Group: r.Group, Version: v.Name, Kind: r.Kind})
		r.Subresources = append(r.Subresources, s)
	}
	if v.Subresources.Status != nil {
		add(&kinds.Subresource{Name: "status", Strategy: c.statusStrategy()})
	}
	if v.Subresources.Scale != nil {
		add(&kinds.Subresource{Name: "scale", Scale: scaleOf(v.Subresources.Scale)})
	}
}

// refresh prunes and defaults an object that was stored under an older definition, in the object's own version.
func (c *custom) refresh(obj runtime.Object) (runtime.Object, error) {
	if _, err := c.prune(obj, true); err != nil {
		return nil, err
	}
	return obj, c.fill(obj)
}

// renew refreshes an object and converts it to the storage version.
func (c *custom) renew(obj runtime.Object) (runtime.Object, error) {
	obj, err := c.refresh(obj)
	if err != nil {
		return nil, err
	}
	return c.to(c.hub, obj)
}

// to gives an object in another version, without what that does not know. In the version that is stored it keeps all:
// field selectors of other versions read the result of renew, and a write prunes the object when it encodes it.
func (c *custom) to(version string, obj runtime.Object) (runtime.Object, error) {
	if obj.GetObjectKind().GroupVersionKind().Version == version {
		return obj, nil
	}
	out, err := c.allTo(version, []runtime.Object{obj})
	if err != nil {
		return nil, err
	}
	return out[0], nil
}

// compare is to without pruning. The words for a version that the definition has no longer are upstream's.
func (c *custom) compare(obj runtime.Object, to string) (runtime.Object, error) {
	from := obj.GetObjectKind().GroupVersionKind().Version
	for _, end := range [][2]string{{"to", to}, {"from", from}} {
		if !slices.ContainsFunc(c.Spec.Versions, func(v version) bool { return v.Name == end[1] }) {
			return nil, fmt.Errorf("request to convert CR %s an invalid group/version: %s/%s", end[0], c.Spec.Group, end[1])
		}
	}
	out, err := c.convertAll(to, []runtime.Object{obj})
	if err != nil {
		return nil, err
	}
	return &out[0], nil
}

// allTo is to for many objects, which a webhook converts by one call.
func (c *custom) allTo(version string, objs []runtime.Object) ([]runtime.Object, error) {
	copies, err := c.convertAll(version, objs)
	if err != nil {
		return nil, err
	}
	out := make([]runtime.Object, len(copies))
	for i := range copies {
		if version != c.hub {
			if _, err := c.prune(&copies[i], false); err != nil {
				return nil, err
			}
		}
		out[i] = &copies[i]
	}
	return out, nil
}

// convertAll gives copies of objects in another version, with all their fields.
func (c *custom) convertAll(version string, objs []runtime.Object) ([]unstructured.Unstructured, error) {
	copies := make([]unstructured.Unstructured, len(objs))
	for i, obj := range objs {
		copies[i] = *obj.(*unstructured.Unstructured).DeepCopy()
	}
	gv := schema.GroupVersion{Group: c.Spec.Group, Version: version}
	empty := len(objs) == 0 || len(objs) == 1 && copies[0].Object["metadata"] == nil // before a create, managedFields compare with nothing
	if c.byWebhook() && !empty {
		if c.convert == nil {
			return nil, errNoConverter(c.Name)
		}
		whole, err := c.schemas.definition(context.Background())
		if err != nil {
			return nil, err
		}
		if copies, err = c.convert(whole, copies, gv); err != nil {
			return nil, c.unconverted(version, err)
		}
	}
	for i := range copies {
		copies[i].SetAPIVersion(gv.String())
	}
	return copies, nil
}

// unconverted is the 500 of a webhook that fails: for what a client sent upstream gives it no reason, for what is stored it does.
func (c *custom) unconverted(version string, err error) error {
	if version != c.hub {
		return apierrors.NewInternalError(err)
	}
	return &apierrors.StatusError{ErrStatus: metav1.Status{Status: metav1.StatusFailure, Code: http.StatusInternalServerError, Message: err.Error()}}
}

// byWebhook tells who converts: without a webhook only the apiVersion changes.
func (c *custom) byWebhook() bool {
	return c.Spec.Conversion != nil && c.Spec.Conversion.Strategy == v1.WebhookConverter
}
