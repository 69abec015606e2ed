package crd

import (
	"context"
	"slices"

	structuralschema "k8s.io/apiextensions-apiserver/pkg/apiserver/schema"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/defaulting"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/objectmeta"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/pruning"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"kuberow/api/kinds"
)

// strategy is what is used of upstream's strategies for custom objects. They judge an object in the version that the client speaks.
type strategy interface {
	PrepareForCreate(ctx context.Context, obj runtime.Object)
	PrepareForUpdate(ctx context.Context, obj, old runtime.Object)
	Validate(ctx context.Context, obj runtime.Object) field.ErrorList
	ValidateUpdate(ctx context.Context, obj, old runtime.Object) field.ErrorList
	WarningsOnCreate(ctx context.Context, obj runtime.Object) []string
	WarningsOnUpdate(ctx context.Context, obj, old runtime.Object) []string
}

func mainOf(r *rules) strategy   { return r.main }
func statusOf(r *rules) strategy { return r.status }

// strategy is that of the objects themselves.
func (c *custom) strategy() *kinds.Strategy[runtime.Object] {
	s := c.judge(mainOf)
	for i := range c.Spec.Versions {
		if sub := c.Spec.Versions[i].Subresources; sub != nil && sub.Status != nil {
			s.ResetFields = []string{"status"}
		}
	}
	s.Fields = c.fields()
	s.Default = func(obj runtime.Object) { _ = c.fill(obj) } // a schema that cannot be read was an error before
	return s
}

// statusStrategy is that of the status subresource.
func (c *custom) statusStrategy() *kinds.Strategy[runtime.Object] {
	s := c.judge(statusOf)
	s.ResetFields = []string{"metadata", "spec"}
	return s
}

// judge adapts upstream's strategies, of which each version has its own.
func (c *custom) judge(pick func(*rules) strategy) *kinds.Strategy[runtime.Object] {
	of := func(r *kinds.Context) (strategy, error) {
		rules, err := c.schemas.of(c.spoken(r))
		if err != nil {
			return nil, err
		}
		return pick(rules), nil
	}
	return &kinds.Strategy[runtime.Object]{
		FreeMeta:                  true, // the strategies know the rules for metadata, too
		ForbidUnconditionalUpdate: true,
		PrepareForCreate: func(r *kinds.Context, obj runtime.Object) {
			if s, err := of(r); err == nil {
				s.PrepareForCreate(r.Ctx, obj)
			}
		},
		PrepareForUpdate: func(r *kinds.Context, obj, old runtime.Object) {
			if s, err := of(r); err == nil {
				s.PrepareForUpdate(r.Ctx, obj, old)
			}
		},
		Validate: func(r *kinds.Context, obj runtime.Object) field.ErrorList {
			s, err := of(r)
			if err != nil {
				return field.ErrorList{field.InternalError(nil, err)}
			}
			return s.Validate(r.Ctx, obj)
		},
		ValidateUpdate: func(r *kinds.Context, obj, old runtime.Object) field.ErrorList {
			s, err := of(r)
			if err != nil {
				return field.ErrorList{field.InternalError(nil, err)}
			}
			return s.ValidateUpdate(r.Ctx, obj, old)
		},
		Warnings: func(r *kinds.Context, obj, old runtime.Object) []string {
			s, err := of(r)
			switch {
			case err != nil:
				return nil
			case old == nil:
				return s.WarningsOnCreate(r.Ctx, obj)
			}
			return s.WarningsOnUpdate(r.Ctx, obj, old)
		},
	}
}

// spoken is the version that the client speaks.
func (c *custom) spoken(r *kinds.Context) string {
	if r.Version == nil {
		return c.hub
	}
	return r.Version.GVK.Version
}

// fill adds the defaults of the object's own version.
func (c *custom) fill(obj runtime.Object) error {
	u := obj.(*unstructured.Unstructured)
	r, err := c.schemas.of(u.GroupVersionKind().Version)
	if err == nil {
		defaulting.Default(u.Object, r.structural)
	}
	return err
}

// prune takes out of an object what its version's schema does not know, and names it. What decoding does to a Go struct happens
// here: metadata has its types, and a null that may not be is as if it were absent. Of an object that was stored once, the
// parts that are wrong are dropped instead of refused.
func (c *custom) prune(obj runtime.Object, stored bool) (unknown []string, err error) {
	u := obj.(*unstructured.Unstructured)
	gvk, r := u.GroupVersionKind(), &rules{} // what the definition does not know has no fields
	if slices.ContainsFunc(c.Spec.Versions, func(v version) bool { return v.Name == gvk.Version }) {
		if r, err = c.schemas.of(gvk.Version); err != nil {
			return nil, apierrors.NewInternalError(err)
		}
	}
	m, there, unknown, err := objectmeta.GetObjectMetaWithOptions(u.Object, objectmeta.ObjectMetaOptions{DropMalformedFields: stored, ReturnUnknownFieldPaths: true})
	if err != nil {
		return nil, err
	}
	if !r.preserve && gvk.Group == c.Spec.Group && gvk.Kind == c.Status.AcceptedNames.Kind {
		unknown = append(unknown, pruning.PruneWithOptions(u.Object, r.structural, true, structuralschema.UnknownFieldPathOptions{TrackUnknownFieldPaths: true})...)
		defaulting.PruneNonNullableNullsWithoutDefaults(u.Object, r.structural)
	}
	fault, embedded := objectmeta.CoerceWithOptions(nil, u.Object, r.structural, false, objectmeta.CoerceOptions{DropInvalidFields: stored, ReturnUnknownFieldPaths: true})
	if fault != nil {
		return nil, fault
	}
	if there {
		err = objectmeta.SetObjectMeta(u.Object, m)
	}
	return append(unknown, embedded...), err
}
