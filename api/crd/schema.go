package crd

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"k8s.io/apiextensions-apiserver/pkg/apihelpers"
	"k8s.io/apiextensions-apiserver/pkg/apis/apiextensions"
	v1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	structuralschema "k8s.io/apiextensions-apiserver/pkg/apiserver/schema"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/defaulting"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/validation"
	"k8s.io/apiextensions-apiserver/pkg/controller/openapi/builder"
	"k8s.io/apiextensions-apiserver/pkg/registry/customresource"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/kube-openapi/pkg/schemamutation"
	"k8s.io/kube-openapi/pkg/spec3"
	"k8s.io/kube-openapi/pkg/validation/spec"

	"kuberow/api/wire"
	"kuberow/sqlstore"
)

// schemas are what a definition says about the content of its objects. They are read from its row at the first need.
type schemas struct {
	store *sqlstore.Store
	key   string

	mu    sync.Mutex
	known map[string]*rules // by version
}

// rules are the schema of one version in the forms that upstream's library works with.
type rules struct {
	structural *structuralschema.Structural // nil: the definition has none
	preserve   bool                         // unknown fields are kept, as v1beta1 allowed it
	main       strategy
	status     strategy
}

func newSchemas(store *sqlstore.Store, key string) *schemas {
	return &schemas{store: store, key: key, known: map[string]*rules{}}
}

// errRemoved means that a CRD or one of its versions was removed after a request found it in the registry.
var errRemoved = errors.New("no longer exists")

// definition reads the whole definition.
func (s *schemas) definition(ctx context.Context) (*v1.CustomResourceDefinition, error) {
	kv, there, err := s.store.Get(ctx, s.key, 0)
	if err != nil {
		return nil, fmt.Errorf("read schema: %w", err)
	}
	if !there {
		return nil, fmt.Errorf("read schema: %s %w", s.key, errRemoved)
	}
	d := &v1.CustomResourceDefinition{}
	return d, wire.DecodeStored(kv.Value, d)
}

// of gives the rules of a version.
func (s *schemas) of(version string) (*rules, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if r := s.known[version]; r != nil {
		return r, nil
	}
	d, err := s.definition(context.Background())
	if err != nil {
		return nil, err
	}
	r, err := compile(d, version)
	if err != nil {
		return nil, fmt.Errorf("read schema of %s in version %s: %w", d.Name, version, err)
	}
	s.known[version] = r
	return r, nil
}

// compile turns the schema of a version into rules. CEL programs are compiled here, too, which takes most of the time.
func compile(d *v1.CustomResourceDefinition, version string) (*rules, error) {
	r := &rules{preserve: d.Spec.PreserveUnknownFields}
	props, err := propsOf(d, version)
	if err != nil {
		return nil, err
	}
	if props != nil {
		if r.structural, err = structuralschema.NewStructural(props); err != nil && !r.preserve {
			return nil, err
		}
		if r.structural != nil && !r.preserve {
			r.structural = r.structural.DeepCopy() // defaults are shared with props
			if err := defaulting.PruneDefaults(r.structural); err != nil {
				return nil, err
			}
		}
	}
	whole, _, err := validation.NewSchemaValidator(props)
	if err != nil {
		return nil, err
	}
	sub, err := apihelpers.GetSubresourcesForVersion(d, version)
	if err != nil {
		return nil, err
	}
	parts := &apiextensions.CustomResourceSubresources{}
	var status validation.SchemaValidator
	if sub != nil {
		if err := v1.Convert_v1_CustomResourceSubresources_To_apiextensions_CustomResourceSubresources(sub, parts, nil); err != nil {
			return nil, err
		}
		if props != nil && parts.Status != nil {
			if p, there := props.Properties["status"]; there {
				if status, _, err = validation.NewSchemaValidator(&p); err != nil {
					return nil, err
				}
			}
		}
	}
	gvk := schema.GroupVersionKind{Group: d.Spec.Group, Version: version, Kind: d.Status.AcceptedNames.Kind}
	main := customresource.NewStrategy(nil, d.Spec.Scope == v1.NamespaceScoped, gvk, whole, status, r.structural, parts.Status, parts.Scale, nil)
	r.main, r.status = main, customresource.NewStatusStrategy(main)
	return r, nil
}

// propsOf is the schema of a version in the type that the library reads, nil when there is none.
func propsOf(d *v1.CustomResourceDefinition, version string) (*apiextensions.JSONSchemaProps, error) {
	val, err := apihelpers.GetSchemaForVersion(d, version)
	if err != nil || val == nil {
		return nil, err
	}
	out := &apiextensions.CustomResourceValidation{}
	err = v1.Convert_v1_CustomResourceValidation_To_apiextensions_CustomResourceValidation(val, out, nil)
	return out.OpenAPIV3Schema, err
}

// withVersion reads the CRD, and checks that it still has the version.
func (s *schemas) withVersion(version string) (*v1.CustomResourceDefinition, error) {
	d, err := s.definition(context.Background())
	if err == nil && !slices.ContainsFunc(d.Spec.Versions, func(v v1.CustomResourceDefinitionVersion) bool {
		return v.Name == version
	}) {
		return nil, fmt.Errorf("read schema: version %s of %s %w", version, d.Name, errRemoved)
	}
	return d, err
}

// published is the version's part of a shared OpenAPI document. The part of a removed version is empty, so that
// clients of other resources get no error.
func (s *schemas) published(version string) (*spec3.OpenAPI, error) {
	doc, err := s.openAPI(version)
	if errors.Is(err, errRemoved) {
		return &spec3.OpenAPI{Version: "3.0.0", Info: crdInfo, Paths: &spec3.Paths{}, Components: &spec3.Components{}}, nil
	}
	return doc, err
}

// crdInfo is the header that upstream's builder gives every document.
var crdInfo = &spec.Info{InfoProps: spec.InfoProps{Title: "Kubernetes CRD Swagger", Version: "v0.1.0"}}

// openAPI writes the document about a version.
func (s *schemas) openAPI(version string) (*spec3.OpenAPI, error) {
	d, err := s.withVersion(version)
	if err != nil {
		return nil, err
	}
	return builder.BuildOpenAPIV3(d, version, builder.Options{})
}

// swagger writes the same as version 2 of OpenAPI.
func (s *schemas) swagger(version string) (*spec.Swagger, error) {
	d, err := s.withVersion(version)
	if errors.Is(err, errRemoved) { // as in published
		return &spec.Swagger{SwaggerProps: spec.SwaggerProps{Paths: &spec.Paths{}}}, nil
	}
	if err != nil {
		return nil, err
	}
	doc, err := builder.BuildOpenAPIV2(d, version, builder.Options{V2: true})
	if err != nil {
		return nil, err
	}
	bare := schemamutation.Walker{RefCallback: schemamutation.RefCallbackNoop, SchemaCallback: func(s *spec.Schema) *spec.Schema {
		if s.Default != nil {
			s = new(*s)
			s.Default = nil
		}
		return s
	}}
	for name, s := range doc.Definitions {
		doc.Definitions[name] = *bare.WalkSchema(&s) // no kind's have defaults there
	}
	return doc, nil
}
