package apiserver

import (
	registrationv1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"kuberow/api/kinds"
	"kuberow/controllers/internal/reconcile"
)

// The status of a ValidatingAdmissionPolicy says which of its expressions do not fit the types of the objects that it is for.
// Key: a policy. Woken by it.

// CheckTypes finds such expressions.
type CheckTypes func(*registrationv1.ValidatingAdmissionPolicy) []registrationv1.ExpressionWarning

// policyManager is the field manager of the status, which is applied.
const policyManager = "validatingadmissionpolicy-status"

// PolicyStatus checks a policy once in each generation.
func PolicyStatus(check CheckTypes) reconcile.Controller {
	return reconcile.Controller{
		Name: "validatingadmissionpolicy-status-controller", Manager: policyManager, For: reconcile.ValidatingPolicies,
		Keys: reconcile.Watches{reconcile.ValidatingPolicies: reconcile.Itself},
		Step: reconcile.Each(reconcile.ValidatingPolicies,
			func(s *reconcile.Step, p *registrationv1.ValidatingAdmissionPolicy) {
				if check == nil || p.Status.ObservedGeneration >= p.Generation {
					return
				}
				checked := map[string]any{}
				var warnings []any
				for _, w := range check(p) {
					warnings = append(warnings, map[string]any{"fieldRef": w.FieldRef, "warning": w.Warning})
				}
				if warnings != nil {
					checked["expressionWarnings"] = warnings
				}
				s.Add(reconcile.Write{Verb: reconcile.Update, Key: s.Key, Ignore: reconcile.Gone, Write: kinds.Write{
					Resource: reconcile.ValidatingPolicies, Subresource: "status", Name: p.Name, Apply: true,
					Object: &unstructured.Unstructured{Object: map[string]any{
						"apiVersion": registrationv1.SchemeGroupVersion.String(), "kind": "ValidatingAdmissionPolicy",
						"metadata": map[string]any{"name": p.Name},
						"status":   map[string]any{"observedGeneration": p.Generation, "typeChecking": checked},
					}},
				}})
			}),
	}
}
