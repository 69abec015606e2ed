package rbac

// Nobody hands out more than he has. A role may be written by whoever holds
// all of its rules, or the verb escalate on it; a binding may be made by
// whoever holds all rules of its role, or the verb bind on that. Group
// system:masters holds everything. The controller that aggregates ClusterRoles
// has escalate.

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	rbacv1 "k8s.io/api/rbac/v1"
	apiequality "k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/authorization/authorizer"
	"k8s.io/component-helpers/auth/rbac/validation"
	"kuberow/api/kinds"
	"kuberow/api/traffic"
)

// everything is what one must hold to let a controller fill in the rules of a role.
var everything = []rbacv1.PolicyRule{
	{Verbs: []string{"*"}, APIGroups: []string{"*"}, Resources: []string{"*"}},
	{Verbs: []string{"*"}, NonResourceURLs: []string{"*"}},
}

func mayWriteRole(r *kinds.Context, name string, rules []rbacv1.PolicyRule) error {
	recordRole(r, rules, false)
	if mayEscalate(r) {
		return nil
	}
	return holdsAll(r, name, rules)
}

func mayWriteClusterRole(r *kinds.Context, o *rbacv1.ClusterRole, aggregates bool) error {
	recordRole(r, o.Rules, aggregates)
	if mayEscalate(r) {
		return nil
	}
	if err := holdsAll(r, o.Name, o.Rules); err != nil {
		return err
	}
	if aggregates && holdsAll(r, o.Name, everything) != nil {
		return apierrors.NewForbidden(r.Resource.GroupResource(), o.Name, errors.New("must have cluster-admin privileges to use the aggregationRule"))
	}
	return nil
}

func isPrivileged(r *kinds.Context) bool {
	return slices.Contains(r.User.GetGroups(), user.SystemPrivilegedGroup)
}

func mayEscalate(r *kinds.Context) bool { return isPrivileged(r) || holds(r, escalation(r)) }

func escalation(r *kinds.Context) authorizer.AttributesRecord {
	name := r.Name
	if r.Verb == "create" {
		name = "" // the request's URL does not name it
	}
	return authorizer.AttributesRecord{
		User: r.User, Verb: "escalate", APIGroup: rbacv1.GroupName, APIVersion: "*", Resource: r.Resource.Name,
		Name: name, Namespace: r.Namespace, ResourceRequest: true,
	}
}

func mayBind(r *kinds.Context, name string, ref rbacv1.RoleRef) error {
	resources := map[string]string{"ClusterRole": "clusterroles", "Role": "roles"}
	bind := authorizer.AttributesRecord{
		User: r.User, Verb: "bind", Namespace: r.Namespace, APIGroup: ref.APIGroup, APIVersion: "*",
		Resource: resources[ref.Kind], Name: ref.Name, ResourceRequest: true,
	}
	record := func(allowed bool) {
		if bind.Resource != "" {
			traffic.From(r.Ctx).Checked(bind, allowed)
		}
	}
	if isPrivileged(r) || bind.Resource != "" && holds(r, bind) {
		record(true)
		return nil
	}
	access, err := accessOf(r)
	if err != nil {
		return err
	}
	rules, err := access.RoleRules(r.Ctx, ref, r.Namespace)
	if apierrors.IsNotFound(err) {
		record(false)
		return apierrors.NewNotFound(r.Resource.GroupResource(), ref.Name) // upstream names what is asked for, not what is missing
	}
	if err != nil {
		return err
	}
	recordRules(r, rules)
	return holdsAll(r, name, rules)
}

func holds(r *kinds.Context, a authorizer.AttributesRecord) bool {
	access, err := accessOf(r)
	if err != nil {
		return false
	}
	decision, _, _ := access.Authorize(r.Ctx, a) // an error is a reason to refuse, and the refusal says why
	return decision == authorizer.DecisionAllow
}

func accessOf(r *kinds.Context) (kinds.Access, error) {
	if r.Cluster == nil || r.Cluster.Access == nil {
		return nil, apierrors.NewInternalError(errors.New("check escalation: no authorizer is configured"))
	}
	return r.Cluster.Access, nil
}

// holdsAll refuses, with a list of what is missing.
func holdsAll(r *kinds.Context, name string, rules []rbacv1.PolicyRule) error {
	access, err := accessOf(r)
	if err != nil {
		return err
	}
	held, unresolved := access.Rules(r.Ctx, r.User, r.Namespace)
	covered, missing := validation.Covers(held, rules)
	if covered {
		return nil
	}
	text := fmt.Sprintf("user %q (groups=%q) is attempting to grant RBAC permissions not currently held:\n%s",
		r.User.GetName(), r.User.GetGroups(), strings.Join(describe(missing), "\n"))
	if unresolved != nil {
		text += fmt.Sprintf("; resolution errors: %v", []error{unresolved})
	}
	return apierrors.NewForbidden(r.Resource.GroupResource(), name, errors.New(text))
}

// describe lists rules, those of one resource joined to one line.
func describe(rules []rbacv1.PolicyRule) []string {
	lines := map[string]bool{}
	type one struct{ group, resource, name string }
	verbs := map[one][]string{}
	for _, p := range rules {
		if len(p.NonResourceURLs) > 0 {
			lines[compact(p)] = true
			continue
		}
		k := one{group: p.APIGroups[0], resource: p.Resources[0]}
		if len(p.ResourceNames) > 0 {
			k.name = p.ResourceNames[0]
		}
		verbs[k] = append(verbs[k], p.Verbs...)
	}
	for k, v := range verbs {
		p := rbacv1.PolicyRule{APIGroups: []string{k.group}, Resources: []string{k.resource}, Verbs: v}
		if k.name != "" {
			p.ResourceNames = []string{k.name}
		}
		lines[compact(p)] = true
	}
	return slices.Sorted(maps.Keys(lines))
}

func compact(p rbacv1.PolicyRule) string {
	var parts []string
	for _, part := range []struct {
		name   string
		values []string
	}{{"APIGroups", p.APIGroups}, {"Resources", p.Resources}, {"NonResourceURLs", p.NonResourceURLs}, {"ResourceNames", p.ResourceNames}, {"Verbs", p.Verbs}} {
		if len(part.values) > 0 {
			parts = append(parts, fmt.Sprintf("%s:%q", part.name, part.values))
		}
	}
	return "{" + strings.Join(parts, ", ") + "}"
}

// onlyForGC: owners and finalizers may be changed without holding the rules,
// or the garbage collector could not delete a role.
func onlyForGC(obj, old runtime.Object) bool {
	copied := obj.DeepCopyObject()
	m, err := meta.Accessor(copied)
	if err != nil {
		return false
	}
	before, err := meta.Accessor(old)
	if err != nil {
		return false
	}
	m.SetOwnerReferences(before.GetOwnerReferences())
	m.SetFinalizers(before.GetFinalizers())
	m.SetManagedFields(before.GetManagedFields())
	m.SetResourceVersion(before.GetResourceVersion())
	copied.GetObjectKind().SetGroupVersionKind(old.GetObjectKind().GroupVersionKind())
	return apiequality.Semantic.DeepEqual(copied, old)
}
