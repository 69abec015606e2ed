package authorization

// The three forms of one question: may USER do VERB with RESOURCE.

import (
	"errors"
	"strings"

	authorizationv1 "k8s.io/api/authorization/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/operation"
	"k8s.io/apimachinery/pkg/api/validate"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/apiserver/pkg/apis/authorization/validation"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/authorization/authorizer"
	"kuberow/api/kinds"
)

func subjectAccessReview(r *kinds.Context, in runtime.Object) (runtime.Object, error) {
	review := in.(*authorizationv1.SubjectAccessReview)
	review.Spec.AuthorizationOptions = nil // a feature that is off
	review.Status = authorizationv1.SubjectAccessReviewStatus{}
	if err := check(r, review, validation.ValidateSubjectAccessReview, authorizationv1.Validate_SubjectAccessReview); err != nil {
		return nil, err
	}
	var err error
	review.Status, err = answer(r, subject(review.Spec), review.Spec.ResourceAttributes, review.Spec.NonResourceAttributes)
	return review, err
}

func localSubjectAccessReview(r *kinds.Context, in runtime.Object) (runtime.Object, error) {
	review := in.(*authorizationv1.LocalSubjectAccessReview)
	review.Spec.AuthorizationOptions = nil // a feature that is off
	review.Status = authorizationv1.SubjectAccessReviewStatus{}
	if err := check(r, review, validation.ValidateLocalSubjectAccessReview, authorizationv1.Validate_LocalSubjectAccessReview); err != nil {
		return nil, err
	}
	var err error
	review.Status, err = answer(r, subject(review.Spec), review.Spec.ResourceAttributes, review.Spec.NonResourceAttributes)
	return review, err
}

func selfSubjectAccessReview(r *kinds.Context, in runtime.Object) (runtime.Object, error) {
	review := in.(*authorizationv1.SelfSubjectAccessReview)
	review.Spec.AuthorizationOptions = nil // a feature that is off
	review.Status = authorizationv1.SubjectAccessReviewStatus{}
	if err := check(r, review, validation.ValidateSelfSubjectAccessReview, authorizationv1.Validate_SelfSubjectAccessReview); err != nil {
		return nil, err
	}
	var err error
	review.Status, err = answer(r, r.User, review.Spec.ResourceAttributes, review.Spec.NonResourceAttributes)
	return review, err
}

// invalid names no kind, since upstream looks for it where the decoder has already removed it.
func invalid(all field.ErrorList) error {
	return kinds.Invalid(schema.GroupKind{Group: authorizationv1.GroupName}, "", all, false)
}

// check runs upstream's handwritten and declared rules.
func check[T any](r *kinds.Context, review *T, handwritten func(*T) field.ErrorList, rules validate.ValidateFunc[*T]) error {
	op := operation.Operation{Options: validation.DeclarativeValidationConfig().Options}
	declared := validate.FilterEnforcedDeclarativeErrors(r.Ctx, rules(r.Ctx, op, nil, review, nil), true)
	if all := append(kinds.Uncovered(r.Ctx, handwritten(review), declared), declared...); len(all) > 0 {
		return invalid(all)
	}
	return nil
}

func subject(spec authorizationv1.SubjectAccessReviewSpec) user.Info {
	u := &user.DefaultInfo{Name: spec.User, Groups: spec.Groups, UID: spec.UID}
	for k, v := range spec.Extra {
		if u.Extra == nil {
			u.Extra = map[string][]string{}
		}
		u.Extra[k] = v
	}
	return u
}

func answer(r *kinds.Context, u user.Info, resource *authorizationv1.ResourceAttributes, other *authorizationv1.NonResourceAttributes) (authorizationv1.SubjectAccessReviewStatus, error) {
	if r.Cluster == nil || r.Cluster.Access == nil {
		return authorizationv1.SubjectAccessReviewStatus{}, apierrors.NewInternalError(errors.New("review access: no authorizer is configured"))
	}
	var a authorizer.AttributesRecord
	if resource != nil {
		a = resourceAttributes(u, resource)
	} else {
		a = authorizer.AttributesRecord{User: u, Path: other.Path, Verb: other.Verb}
	}
	decision, reason, err := r.Cluster.Access.Authorize(r.Ctx, a)
	return authorizationv1.SubjectAccessReviewStatus{
		Allowed: decision == authorizer.DecisionAllow, Denied: decision == authorizer.DecisionDeny, Reason: reason,
		EvaluationError: evaluationError(err, a),
	}, nil
}

func evaluationError(err error, a authorizer.AttributesRecord) string {
	var parts []string
	if err != nil {
		parts = append(parts, err.Error())
	}
	part := func(name string, err error, left int) {
		switch {
		case err == nil:
		case left > 0:
			parts = append(parts, "spec.resourceAttributes."+name+" partially ignored due to parse error")
		default:
			parts = append(parts, "spec.resourceAttributes."+name+" ignored due to parse error")
		}
	}
	part("fieldSelector", a.FieldSelectorParsingErr, len(a.FieldSelectorRequirements))
	part("labelSelector", a.LabelSelectorParsingErr, len(a.LabelSelectorRequirements))
	return strings.Join(parts, "; ")
}
