package auth

import (
	"slices"
	"sort"

	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/labels"

	"kuberow/controllers/internal/reconcile"
)

// The aggregation controller fills ClusterRoles that have an aggregationRule
// with the rules of those that it selects: admin, edit and view grow that way. Key: such a
// ClusterRole. Woken by any ClusterRole.

// ClusterRoleAggregation is clusterrole-aggregation-controller.
func ClusterRoleAggregation() reconcile.Controller {
	return reconcile.Controller{
		Name: "clusterrole-aggregation-controller",
		Keys: reconcile.Watches{reconcile.ClusterRoles: func(v reconcile.View, _ reconcile.Object) []reconcile.Key {
			var keys []reconcile.Key
			for _, r := range reconcile.Typed[*rbacv1.ClusterRole](v.List(reconcile.ClusterRoles, "", nil)) {
				if r.AggregationRule != nil {
					keys = append(keys, reconcile.NameKey(r))
				}
			}
			return keys
		}},
		Step: reconcile.Each(reconcile.ClusterRoles, aggregate),
	}
}

// aggregate makes the write that brings a ClusterRole's rules up to date.
func aggregate(s *reconcile.Step, r *rbacv1.ClusterRole) {
	if r.AggregationRule == nil {
		return
	}
	var rules []rbacv1.PolicyRule
	for i := range r.AggregationRule.ClusterRoleSelectors {
		for _, part := range partsOf(s, r, reconcile.SelectorOf(&r.AggregationRule.ClusterRoleSelectors[i])) {
			for _, rule := range part.Rules {
				if !hasRule(rules, rule) {
					rules = append(rules, rule)
				}
			}
		}
	}
	if equality.Semantic.DeepEqual(rules, r.Rules) {
		return
	}
	// Upstream uses server-side apply, in which an empty list removes only the controller's own rules.
	if len(rules) == 0 {
		if slices.ContainsFunc(reconcile.FieldManagers(s.View, reconcile.ClusterRoles, s.Key, "rules"), isClient) {
			return
		}
	}
	w := reconcile.Mutation(s.Key, reconcile.ClusterRoles, "", r, func(now *rbacv1.ClusterRole) error {
		now.Rules = rules
		return nil
	})
	w.Ignore = reconcile.Gone
	s.Add(w)
}

// isClient knows the controller by its field manager here and, for imported roles, upstream.
func isClient(manager string) bool {
	return manager != "kube-controller-manager" && manager != "clusterrole-aggregation-controller"
}

// partsOf gives the selected ClusterRoles by name, without the one they are for.
func partsOf(v reconcile.View, r *rbacv1.ClusterRole, selector labels.Selector) []*rbacv1.ClusterRole {
	var parts []*rbacv1.ClusterRole
	for _, part := range reconcile.Typed[*rbacv1.ClusterRole](v.List(reconcile.ClusterRoles, "", selector)) {
		if part.Name != r.Name {
			parts = append(parts, part)
		}
	}
	sort.SliceStable(parts, func(i, j int) bool { return parts[i].Name < parts[j].Name })
	return parts
}

func hasRule(rules []rbacv1.PolicyRule, rule rbacv1.PolicyRule) bool {
	for _, have := range rules {
		if equality.Semantic.DeepEqual(have, rule) {
			return true
		}
	}
	return false
}
