package relations

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/authorization/authorizer"

	"kuberow/api/auth"
)

// allows tests each request of a JSON array in the way that docs/database-reference.md recommends.
const allows = `
	WITH asked AS MATERIALIZED (
		SELECT key AS n, json_extract(value, '$.User.Name') AS user, json_extract(value, '$.User.Groups[0]') AS team,
			json_extract(value, '$.Verb') AS v, json_extract(value, '$.Namespace') AS ns,
			json_extract(value, '$.APIGroup') AS g, json_extract(value, '$.Resource') AS r,
			nullif(json_extract(value, '$.Subresource'), '') AS sub, json_extract(value, '$.Name') AS name,
			json_extract(value, '$.Path') AS p
		FROM json_each('%s')
	), granted AS MATERIALIZED (SELECT * FROM rbac_permissions)
	SELECT EXISTS (SELECT * FROM granted
		WHERE subject = iif(subject_kind = 'Group', team, user) AND verb IN (v, '*') AND iif(p <> '', p GLOB url,
			namespace IN (ns, '*') AND api_group IN (g, '*') AND coalesce(resource_name, name) = name
			AND resource IN (r || coalesce('/' || sub, ''), '*/' || sub, '*')))
	FROM asked ORDER BY n`

func TestPermissionsAgreeWithTheAuthorizer(t *testing.T) {
	seen := outcomes{}
	rounds(t, 25, func(w *world) {
		w.addRoles()
		requests := some(w, 150, 150, w.request)
		encoded, err := json.Marshal(requests)
		must(w.t, err)
		rbac := auth.NewRBAC(w.store)
		for i, got := range w.query(fmt.Sprintf(allows, encoded)) {
			decision, reason, err := rbac.Authorize(w.t.Context(), requests[i])
			must(w.t, err)
			allowed := decision == authorizer.DecisionAllow
			if allowed != (got == "1") {
				w.fail("%+v by %v: the view has %s, the authorizer %q", requests[i], requests[i].User, got, reason)
			}
			seen[fmt.Sprintf("allowed=%v resource=%v", allowed, requests[i].ResourceRequest)]++
		}
	})
	seen.require(t, "allowed=true resource=true", "allowed=false resource=true",
		"allowed=true resource=false", "allowed=false resource=false")
}

// addRoles adds roles and bindings whose names collide across scopes. Some bindings name a missing role.
func (w *world) addRoles() {
	for _, namespace := range []string{"", "a", "ab"} {
		prefix := ""
		kinds := []string{"Role", "ClusterRole"}
		accountNamespaces := []string{"", "a", "ab"}
		if namespace == "" {
			prefix = "cluster"
			kinds = kinds[1:]
			accountNamespaces = accountNamespaces[1:]
		}
		for _, name := range []string{"one", "two"} {
			meta := metav1.ObjectMeta{Namespace: namespace, Name: name}
			rules := some(w, 0, 4, func() rbacv1.PolicyRule { return w.rule(namespace == "") })
			w.add(prefix+"roles."+rbacv1.GroupName, &rbacv1.Role{ObjectMeta: meta, Rules: rules})
			w.add(prefix+"rolebindings."+rbacv1.GroupName, &rbacv1.RoleBinding{
				ObjectMeta: meta,
				RoleRef:    rbacv1.RoleRef{Kind: pick(w, kinds...), Name: pick(w, "one", "two", "one", "two", "gone")},
				Subjects: some(w, 0, 4, func() rbacv1.Subject {
					s := rbacv1.Subject{Kind: pick(w, "User", "Group", "ServiceAccount"), Name: pick(w, "x", "y")}
					if s.Kind == "ServiceAccount" {
						s.Namespace = pick(w, accountNamespaces...)
					}
					return s
				}),
			})
		}
	}
}

func (w *world) rule(cluster bool) rbacv1.PolicyRule {
	rule := rbacv1.PolicyRule{Verbs: w.words(1, 2, "get", "list", "delete", "*")}
	if cluster && w.IntN(3) == 0 {
		rule.NonResourceURLs = w.words(1, 2, "/healthz", "/api/*", "*")
		return rule
	}
	rule.APIGroups = w.words(1, 2, "", "apps", "*")
	rule.Resources = w.words(1, 3, "pods", "secrets", "pods/log", "*/scale", "pods/*", "*")
	rule.ResourceNames = w.words(0, pick(w, 0, 0, 2), "web", "db", "*")
	return rule
}

func (w *world) request() authorizer.AttributesRecord {
	name := pick(w, "", "system:serviceaccount:a:", "system:serviceaccount:ab:") + pick(w, "x", "y")
	r := authorizer.AttributesRecord{
		User: &user.DefaultInfo{Name: name, Groups: w.words(1, 1, "x", "y", "z")},
		Verb: pick(w, "get", "list", "delete"),
	}
	if w.IntN(4) == 0 {
		r.Path = pick(w, "/healthz", "/healthz/etcd", "/api", "/api/v1")
		return r
	}
	r.ResourceRequest = true
	r.Namespace = pick(w, "", "a", "ab")
	r.APIGroup = pick(w, "", "apps")
	r.Resource, r.Subresource, _ = strings.Cut(pick(w, "pods", "secrets", "pods/log", "pods/scale"), "/")
	r.Name = pick(w, "", "web", "db")
	return r
}
