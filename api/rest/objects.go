package rest

import (
	"slices"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"kuberow/api/kinds"
	"kuberow/api/rest/internal/fields"
)

// What k8s.io/apiserver's admission asks about kinds: to make, complete and convert objects of the one that a
// request is about, and under which other names the same objects are served.

// objects implements admission.ObjectInterfaces of k8s.io/apiserver.
type objects struct {
	fields.Converter
	equivalents
}

func (o objects) GetObjectCreater() runtime.ObjectCreater                       { return o.Converter }
func (o objects) GetObjectTyper() runtime.ObjectTyper                           { return o.Converter }
func (o objects) GetObjectDefaulter() runtime.ObjectDefaulter                   { return o.Converter }
func (o objects) GetObjectConvertor() runtime.ObjectConvertor                   { return o.Converter }
func (o objects) GetEquivalentResourceMapper() runtime.EquivalentResourceMapper { return o.equivalents }

// equivalents finds the resources that show the same stored objects.
type equivalents struct{ registry *kinds.Registry }

// EquivalentResourcesFor implements runtime.EquivalentResourceMapper.
func (e equivalents) EquivalentResourcesFor(resource schema.GroupVersionResource, subresource string) (out []schema.GroupVersionResource) {
	of := e.registry.Get(resource.GroupResource())
	if of == nil {
		return nil
	}
	for _, res := range e.registry.All() {
		if res != of && (res.Prefix == "" || res.Prefix != of.Prefix) {
			continue
		}
		for _, v := range res.Versions {
			if subresource != "" && res.Subresource(v.GVK.Version, subresource) == nil {
				continue
			}
			out = append(out, res.GroupResource().WithVersion(v.GVK.Version))
		}
	}
	return out
}

// KindFor implements runtime.EquivalentResourceMapper.
func (e equivalents) KindFor(resource schema.GroupVersionResource, subresource string) schema.GroupVersionKind {
	res := e.registry.Get(resource.GroupResource())
	if res == nil || !slices.ContainsFunc(res.Versions, func(v *kinds.Version) bool { return v.GVK.Version == resource.Version }) {
		return schema.GroupVersionKind{}
	}
	if sub := res.Subresource(resource.Version, subresource); sub != nil && sub.OwnBody() {
		return sub.GVK
	}
	return res.Version(resource.Version).GVK
}
