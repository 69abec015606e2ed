package dynamic

import (
	"fmt"

	registrationv1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/admission/plugin/policy/validating"
	"k8s.io/apiserver/pkg/cel/openapi/resolver"
	"k8s.io/kube-openapi/pkg/validation/spec"

	"kuberow/api/kinds"
)

// A policy's expressions are compiled without the types of the objects that they will meet, so that a policy can be made before its kinds are.
// What would go wrong with a type is told afterwards, in the policy's status.

// TypeCheck finds what expressions of a policy do not fit the kinds that its rules name. schemas gives that of a kind.
func TypeCheck(registry *kinds.Registry, schemas func(*kinds.Resource, *kinds.Version) (*spec.Schema, error),
) func(*registrationv1.ValidatingAdmissionPolicy) []registrationv1.ExpressionWarning {
	t := typeNames{registry: registry, schemas: schemas}
	return (&validating.TypeChecker{SchemaResolver: t, RestMapper: t}).Check
}

// typeNames finds kinds by resource, and schemas by kind. Nothing else is asked of a RESTMapper here.
type typeNames struct {
	meta.RESTMapper
	registry *kinds.Registry
	schemas  func(*kinds.Resource, *kinds.Version) (*spec.Schema, error)
}

// KindsFor implements meta.RESTMapper.
func (t typeNames) KindsFor(resource schema.GroupVersionResource) ([]schema.GroupVersionKind, error) {
	if res := t.registry.Get(resource.GroupResource()); res != nil {
		if v := res.Version(resource.Version); v != nil {
			return []schema.GroupVersionKind{v.GVK}, nil
		}
	}
	return nil, &meta.NoResourceMatchError{PartialResource: resource}
}

// ResolveSchema implements resolver.SchemaResolver.
func (t typeNames) ResolveSchema(gvk schema.GroupVersionKind) (*spec.Schema, error) {
	if res := t.registry.ForKind(gvk.GroupKind()); res != nil {
		if v := res.Version(gvk.Version); v != nil {
			return t.schemas(res, v)
		}
	}
	return nil, fmt.Errorf("cannot resolve %v: %w", gvk, resolver.ErrSchemaNotFound)
}
