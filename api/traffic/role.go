package traffic

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/jmoiron/sqlx"
	rbacv1 "k8s.io/api/rbac/v1"
	"sigs.k8s.io/yaml"
)

// SmallestRole returns, as YAML, the roles that allow every request that a user has sent, denied or not: a Role for
// each namespace, and a ClusterRole for the rest. With clusterWide, all rules go into the ClusterRole.
func SmallestRole(ctx context.Context, db *sqlx.DB, user, name string, clusterWide bool) (string, error) {
	var rows []struct{ Namespace, Group, Resource, Name, URL, Verbs string }
	// Every authenticated user may use discovery and review their own access, so those requests need no rule.
	err := db.SelectContext(ctx, &rows, `
		WITH everyone AS MATERIALIZED (
			SELECT verb, url FROM rbac_permissions WHERE subject = 'system:authenticated' AND url IS NOT NULL
		), named AS MATERIALIZED (
			SELECT DISTINCT user, verb, api_group, resource, namespace, name FROM api_request WHERE code = ?3
		), needed AS (
			SELECT DISTINCT iif(?2 OR resource LIKE 'namespaces%', '', namespace) AS namespace,
				api_group, resource, coalesce(name, '') AS name, url, verb
			FROM permissions_used AS u LEFT JOIN named USING (user, verb, api_group, resource, namespace)
			WHERE user = ?1 AND resource NOT LIKE 'selfsubject%'
				AND NOT EXISTS (SELECT 1 FROM everyone AS e WHERE u.verb = e.verb AND u.url GLOB e.url))
		SELECT namespace, api_group AS "group", resource, name, url, group_concat(verb) AS verbs FROM needed AS n
		WHERE namespace = '' OR NOT EXISTS (SELECT 1 FROM needed
			WHERE (namespace, api_group, resource, verb) = ('', n.api_group, n.resource, n.verb)
				AND name IN ('', n.name))
		GROUP BY 1, 2, 3, 4, 5 ORDER BY 1, 2, 3, 4, 5`, user, clusterWide, checkCode)
	if err != nil {
		return "", fmt.Errorf("read the recorded requests: %w", err)
	}
	if len(rows) == 0 {
		return "", noRequests(ctx, db, user)
	}
	var documents []string
	var rules []rbacv1.PolicyRule
	for i, row := range rows {
		verbs := slices.Sorted(strings.SplitSeq(row.Verbs, ","))
		same := slices.IndexFunc(rules, func(r rbacv1.PolicyRule) bool {
			return slices.Equal(r.APIGroups, []string{row.Group}) && slices.Equal(r.Verbs, verbs) &&
				r.ResourceNames == nil
		})
		switch {
		case row.Resource == "":
			rules = append(rules, rbacv1.PolicyRule{NonResourceURLs: []string{row.URL}, Verbs: verbs})
		case row.Name != "":
			rules = append(rules, rbacv1.PolicyRule{
				APIGroups: []string{row.Group}, Resources: []string{row.Resource}, ResourceNames: []string{row.Name},
				Verbs: verbs,
			})
		case same >= 0:
			rules[same].Resources = append(rules[same].Resources, row.Resource)
		default:
			rules = append(rules,
				rbacv1.PolicyRule{APIGroups: []string{row.Group}, Resources: []string{row.Resource}, Verbs: verbs})
		}
		if i+1 < len(rows) && rows[i+1].Namespace == row.Namespace {
			continue
		}
		kind := "ClusterRole"
		metadata := map[string]string{"name": name}
		if row.Namespace != "" {
			kind = "Role"
			metadata["namespace"] = row.Namespace
		}
		text, err := yaml.Marshal(map[string]any{
			"apiVersion": rbacv1.SchemeGroupVersion.String(), "kind": kind, "metadata": metadata, "rules": rules,
		})
		if err != nil {
			return "", err
		}
		documents = append(documents, string(text))
		rules = nil
	}
	return strings.Join(documents, "---\n"), nil
}

func noRequests(ctx context.Context, db *sqlx.DB, user string) error {
	var users []string
	err := db.SelectContext(ctx, &users, `SELECT DISTINCT user FROM api_request ORDER BY user LIMIT 20`)
	if err != nil || len(users) == 0 {
		return cmp.Or(err, errors.New("no requests are recorded; start the server with --record-requests"))
	}
	return fmt.Errorf("no recorded request of %q needs a role; the recorded users are %q", user, users)
}
