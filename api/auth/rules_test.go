package auth

import (
	"testing"

	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apiserver/pkg/authentication/user"
)

// The expected decisions are those of k8s.io/kubernetes/pkg/apis/rbac/v1/evaluation_helpers.go.
func TestRuleGrantsOnlyWhatItNames(t *testing.T) {
	s := newRBACStore(t)
	s.bind("", "b", "role", rbacv1.Subject{Kind: "User", Name: "alice"})
	z := NewRBAC(s)
	for _, c := range []struct{ rule, allowed, denied string }{
		{"apiGroups: [''], resources: [nodes/proxy]", "/api/v1/nodes/a/proxy", "/api/v1/pods/a/proxy"},
		{"apiGroups: [''], resources: ['*/proxy']", "/api/v1/pods/a/proxy", "/api/v1/pods/a/log"},
		{"apiGroups: [apps], resources: ['*']", "/apis/apps/v1/deployments", "/api/v1/pods"},
		{"apiGroups: ['*'], resources: ['*']", "/api/v1/pods", "/healthz"},
		{"nonResourceURLs: [/healthz]", "/healthz", "/healthz/etcd"},
		{"nonResourceURLs: ['*']", "/healthz", "/api/v1/pods"},
	} {
		s.clusterRole("role", *parse[rbacv1.PolicyRule]("verbs: ['*'], " + c.rule))
		for url, want := range map[string]bool{c.allowed: true, c.denied: false} {
			if got := allows(t, z, &user.DefaultInfo{Name: "alice"}, "GET "+url); got != want {
				t.Errorf("%s allows %s: %t, want %t", c.rule, url, got, want)
			}
		}
	}
}

func TestRulesReview(t *testing.T) {
	s := newRBACStore(t)
	s.put("roles", parse[rbacv1.Role]("metadata: {namespace: ns, name: r}, rules: [{resources: [secrets]}]"))
	s.put("rolebindings", parse[rbacv1.RoleBinding](`metadata: {namespace: ns, name: r},
		roleRef: {kind: Role, name: r}, subjects: [{kind: User, name: alice}]`))
	s.bind("", "b", "reader", rbacv1.Subject{Kind: "User", Name: "alice"})
	z := must(NewAuthorizer([]string{"Node", "RBAC"}, s, objects{}))

	resources, urls, incomplete, err := z.RulesFor(t.Context(), &user.DefaultInfo{Name: "alice"}, "ns")
	if len(resources) != 3 || len(urls) != 1 || incomplete || err != nil {
		t.Errorf("got %d rules for resources and %d for URLs, want 3 and 1; incomplete: %t, error: %v",
			len(resources), len(urls), incomplete, err)
	}
	if _, _, incomplete, _ := z.RulesFor(t.Context(), kubeletOf("a"), "ns"); !incomplete {
		t.Error("a kubelet's rules depend on its pods, but were reported as complete")
	}
}

// As in appliesToUser of k8s.io/kubernetes/pkg/registry/rbac/validation.
func TestAccountWithoutANamespaceIsInThatOfItsBinding(t *testing.T) {
	for _, c := range []struct {
		binding, account string
		want             bool
	}{
		{"ns", "ns:app", true},
		{"ns", "other:app", false},
		{"", "ns:app", false},
		{"", ":app", false},
	} {
		u := &user.DefaultInfo{Name: "system:serviceaccount:" + c.account}
		if got := subjectIs(rbacv1.Subject{Kind: "ServiceAccount", Name: "app"}, u, c.binding); got != c.want {
			t.Errorf("%+v: got %t", c, got)
		}
	}
}
