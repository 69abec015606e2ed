// The type converter of server-side apply for kinds that client-go has no
// apply configurations for, from the same definitions that clients read.
package openapi

import (
	"encoding/json"
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/util/managedfields"
	"k8s.io/apiserver/pkg/cel/openapi/resolver"
	"k8s.io/kube-openapi/pkg/util"
	"k8s.io/kube-openapi/pkg/validation/spec"
	"kuberow/api/kinds"
)

// TypeConverter knows all versions of the resources: CustomResourceDefinition, APIService.
// It costs some milliseconds; call it at first use.
func TypeConverter(resources []*kinds.Resource) (managedfields.TypeConverter, error) {
	definitions, err := newPool(kindsOf(resources))
	if err != nil {
		return nil, err
	}
	m := definitions.models()
	for _, r := range resources {
		for _, v := range r.Versions {
			m.ref(structOf(v.New()))
		}
	}
	schemas, err := m.schemas()
	if err != nil {
		return nil, err
	}
	converter, err := managedfields.NewTypeConverter(schemas, false)
	if err != nil {
		return nil, fmt.Errorf("create type converter: %w", err)
	}
	return converter, nil
}

// schemas gives all definitions in kube-openapi's form.
func (m *models) schemas() (map[string]*spec.Schema, error) {
	out := map[string]*spec.Schema{}
	for _, name := range m.list() {
		text, err := m.encode(v3, name)
		if err != nil {
			return nil, err
		}
		s := &spec.Schema{}
		if err := json.Unmarshal(text, s); err != nil {
			return nil, fmt.Errorf("read definition %s: %w", name, err)
		}
		out[name] = s
	}
	return out, nil
}

// Schema gives the schema of a kind, with all that it refers to in its place.
func Schema(r *kinds.Resource, v *kinds.Version) (*spec.Schema, error) {
	if r.Custom {
		return customSchema(v)
	}
	definitions, err := newPool(kindsOf([]*kinds.Resource{r}))
	if err != nil {
		return nil, err
	}
	m := definitions.models()
	name := m.ref(structOf(v.New()))
	all, err := m.schemas()
	if err != nil {
		return nil, err
	}
	return inlined(all, name)
}

// customSchema reads a custom kind's published document, which adds the metadata to the schema in the CRD.
func customSchema(v *kinds.Version) (*spec.Schema, error) {
	doc, err := v.OpenAPI()
	if err != nil {
		return nil, err
	}
	if doc.Components == nil { // the CRD has just been deleted
		return nil, fmt.Errorf("cannot resolve %v: %w", v.GVK, resolver.ErrSchemaNotFound)
	}
	return inlined(doc.Components.Schemas, util.ToRESTFriendlyName(v.GVK.GroupVersion().String()+"."+v.GVK.Kind))
}

// inlined returns one of the schemas, with each reference replaced by its target.
func inlined(all map[string]*spec.Schema, name string) (*spec.Schema, error) {
	return resolver.PopulateRefs(func(ref string) (*spec.Schema, bool) {
		s, ok := all[ref[strings.LastIndexByte(ref, '/')+1:]]
		return s, ok
	}, name)
}
