package rest

import (
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/operation"
	"k8s.io/apimachinery/pkg/api/validate"
	"k8s.io/apimachinery/pkg/api/validation"
	"k8s.io/apimachinery/pkg/api/validation/path"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	metavalidation "k8s.io/apimachinery/pkg/apis/meta/v1/validation"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"kuberow/api/kinds"
)

// What may stand in metadata. Some rules hold for every object (anyMeta), others belong to
// a kind: its name, and that a finalizer names its owner's domain. A new object is held to
// its kind's rules first, an update to the general ones: both find the same things, and
// which comes first decides what a client reads first.

var metadata = field.NewPath("metadata")

// invalid is the 422 that lists errs, or nil. Two rules may find the same thing; it is said once.
// Custom resources keep what is said twice, as upstream does.
func (o *op) invalid(name string, errs field.ErrorList) error {
	if len(errs) == 0 {
		return nil
	}
	return kinds.Invalid(o.Resource.Hub.GVK.GroupKind(), name, errs, !o.Resource.Custom)
}

// withDeclared adds upstream's declared rules for metadata, which replace the handwritten errors that they repeat, and
// moves all declared errors to the end. before is nil for a new object. Custom resources have no declared rules.
func (o *op) withDeclared(errs field.ErrorList, m, before metav1.Object) field.ErrorList {
	if len(errs) == 0 || o.Resource.Custom {
		return errs
	}
	var late field.ErrorList
	errs = slices.DeleteFunc(errs, func(err *field.Error) bool {
		if kinds.IsLate(err) {
			late = append(late, err)
		}
		return kinds.IsLate(err)
	})
	what, old := operation.Operation{Type: operation.Create}, (*metav1.ObjectMeta)(nil)
	if before != nil {
		what.Type, old = operation.Update, &meta.AsPartialObjectMetadata(before).ObjectMeta
	}
	declared := metavalidation.Validate_ObjectMeta(o.Ctx, what, metadata, &meta.AsPartialObjectMetadata(m).ObjectMeta, old)
	declared = validate.FilterEnforcedDeclarativeErrors(o.Ctx, declared, true)
	return slices.Concat(kinds.Uncovered(o.Ctx, errs, declared), declared, late)
}

// anyMeta checks metadata as that of any kind, whose name may be all that fits into a URL.
func (o *op) anyMeta(m metav1.Object) field.ErrorList {
	return sortMaps(validation.ValidateObjectMetaAccessor(m, o.Resource.Namespaced, path.ValidatePathSegmentName, metadata))
}

// kindMeta checks a new object's metadata by its kind's rules.
func (o *op) kindMeta(m metav1.Object) field.ErrorList {
	name, s := validation.ValidateNameFunc(validation.NameIsDNSSubdomain), o.Resource.Strategy
	if s != nil && s.FreeMeta {
		return nil
	}
	if s != nil && s.ValidateName != nil {
		name = s.ValidateName
	}
	errs := sortMaps(validation.ValidateObjectMetaAccessor(m, o.Resource.Namespaced, name, metadata))
	if s != nil && s.FreeFinalizers {
		return errs
	}
	return append(errs, o.finalizerNames(m)...)
}

// updatedMeta checks what a kind asks of an updated object's metadata beyond anyMeta.
func (o *op) updatedMeta(m metav1.Object) field.ErrorList {
	s := o.strategy
	switch {
	case s.FreeMeta:
		return nil
	case s == o.Resource.Strategy && !s.FreeUpdate:
		return o.kindMeta(m)
	case s.FreeFinalizers:
		return nil
	}
	return o.finalizerNames(m)
}

// sortMaps orders what is wrong with labels and annotations, which upstream tells in the
// random order of a map: the same request gets the same answer each time.
func sortMaps(errs field.ErrorList) field.ErrorList {
	for _, part := range []*field.Path{metadata.Child("labels"), metadata.Child("annotations")} {
		first := slices.IndexFunc(errs, func(e *field.Error) bool { return e.Field == part.String() })
		if first < 0 {
			continue
		}
		last := first
		for last < len(errs) && errs[last].Field == part.String() {
			last++
		}
		slices.SortStableFunc(errs[first:last], func(a, b *field.Error) int {
			return strings.Compare(fmt.Sprint(a.BadValue), fmt.Sprint(b.BadValue))
		})
	}
	return errs
}

// finalizerNames wants a finalizer to name its owner's domain, but for the three that are Kubernetes' own.
func (o *op) finalizerNames(m metav1.Object) (errs field.ErrorList) {
	if o.Resource.Custom {
		return nil
	}
	for i, f := range m.GetFinalizers() {
		switch {
		case strings.Contains(f, "/"), f == "kubernetes", f == metav1.FinalizerOrphanDependents, f == metav1.FinalizerDeleteDependents:
		default:
			errs = append(errs, field.Invalid(metadata.Child("finalizers").Index(i), f, "name is neither a standard finalizer name nor is it fully qualified"))
		}
	}
	return errs
}
