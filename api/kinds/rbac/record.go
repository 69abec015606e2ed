package rbac

import (
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apiserver/pkg/authorization/authorizer"
	"k8s.io/component-helpers/auth/rbac/validation"

	"kuberow/api/kinds"
	"kuberow/api/traffic"
)

// There are two ways to pass each check in escalation.go: with the verb escalate or bind, or by holding the role's
// rules. With --record-requests, these functions note one of them for kuberow role.

// recordRole prefers the rules, because escalate would let the client grant itself anything.
func recordRole(r *kinds.Context, rules []rbacv1.PolicyRule, aggregates bool) {
	request := traffic.From(r.Ctx)
	if !request.Recording() {
		return
	}
	escalates := mayEscalate(r)
	switch {
	case aggregates:
		request.Checked(escalation(r), escalates || holdsAll(r, "", everything) == nil)
	case escalates && !isPrivileged(r) && holdsAll(r, "", rules) != nil:
		request.Checked(escalation(r), true)
	default:
		recordRules(r, rules)
	}
}

// recordRules notes each permission in rules, and whether the user holds it.
func recordRules(r *kinds.Context, rules []rbacv1.PolicyRule) {
	request := traffic.From(r.Ctx)
	access, err := accessOf(r)
	if !request.Recording() || err != nil {
		return
	}
	held, _ := access.Rules(r.Ctx, r.User, r.Namespace) // the error only names the roles that are missing
	for _, rule := range rules {
		for _, one := range validation.BreakdownRule(rule) {
			covered, _ := validation.Covers(held, []rbacv1.PolicyRule{one})
			request.Checked(attributesOf(r, one), covered || isPrivileged(r))
		}
	}
}

// attributesOf takes a rule with one verb, and one URL or resource.
func attributesOf(r *kinds.Context, one rbacv1.PolicyRule) authorizer.AttributesRecord {
	a := authorizer.AttributesRecord{User: r.User, Verb: one.Verbs[0]}
	if len(one.NonResourceURLs) > 0 {
		a.Path = one.NonResourceURLs[0]
		return a
	}
	a.ResourceRequest = true
	a.APIGroup = one.APIGroups[0]
	a.Resource = one.Resources[0]
	a.Namespace = r.Namespace
	if len(one.ResourceNames) > 0 {
		a.Name = one.ResourceNames[0]
	}
	return a
}
