package diagnose

// A component whose requests are denied leaves the same rows as one that has stopped: none. The authorizer's
// configuration tells them apart.

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"kuberow/internal/base/lazyregexp"
)

// An access is a request without which a component cannot do its work.
type access struct{ component, user, verb, resource string }

// neededAccess returns the requests of the components that a problem takes to have stopped.
func neededAccess(p problem) []access {
	controller := func(kind, creates string) []access {
		name := strings.TrimSuffix(kind, "controller") + "-controller"
		user := "system:serviceaccount:kube-system:" + name
		return []access{{name, user, "create", creates}, {name, user, "update", kind + "s/status"}}
	}
	switch {
	case p.Rule == "node" && p.facts.Silent == "kubelet":
		return []access{{"kubelet", "system:node:" + p.Name, "patch", "nodes/status"}}
	case p.Rule == "not-scheduled" && p.facts.Silent == "default-scheduler":
		return []access{{"scheduler", "system:kube-scheduler", "create", "pods/binding"}}
	case p.Rule != "not-reconciled" && p.Rule != "not-replaced":
		return nil
	case p.Kind == "Deployment":
		return append(controller("deployment", "replicasets"), controller("replicaset", "pods")...)
	case p.Kind == "DaemonSet":
		return controller("daemon-set", "pods")[:1] // its account is not named after the resource
	}
	return controller(strings.ToLower(p.Kind), "pods")
}

// explainDenials replaces the cause of each problem whose component is not allowed to act.
func (r *reader) explainDenials(ctx context.Context, problems []problem) error {
	reasons := map[access]string{}
	for i, p := range problems {
		for _, a := range neededAccess(p) {
			if _, isKnown := reasons[a]; !isKnown {
				reason, err := r.whyDenied(ctx, a)
				if err != nil {
					return err
				}
				reasons[a] = reason
			}
			if reasons[a] != "" {
				problems[i].Rule = "component-denied"
				problems[i].Certain = true
				problems[i].Cause = fmt.Sprintf("The API server denies the requests of the %s: %s.",
					a.component, reasons[a])
				problems[i].Command = "kubectl auth can-i --list --as " + a.user
				break
			}
		}
	}
	return nil
}

// whyDenied returns "" if a request is allowed, or if the database cannot tell.
func (r *reader) whyDenied(ctx context.Context, a access) (string, error) {
	modes, err := r.authorizers(ctx)
	if err != nil || modes == nil || slices.Contains(modes, "AlwaysAllow") {
		return "", err
	}
	needed := "RBAC"
	groups := []string{"system:authenticated"}
	switch {
	case a.component == "kubelet" && slices.Contains(modes, "Node"):
		return "", nil
	case a.component == "kubelet":
		needed = "Node"
		groups = append(groups, "system:nodes")
	case a.component != "scheduler":
		groups = append(groups, "system:serviceaccounts", "system:serviceaccounts:kube-system")
	}
	var roles []bool
	err = r.query(ctx, &roles, `
		SELECT true WHERE NOT EXISTS (SELECT * FROM kv WHERE key GLOB '/registry/clusterroles/*')
		UNION ALL SELECT true FROM rbac_permissions WHERE subject IN `+listed+` AND ?2 GLOB verb AND ?3 GLOB resource`,
		jsonList(append(groups, a.user)), a.verb, a.resource)
	switch {
	case err != nil, slices.Contains(modes, "RBAC") && len(roles) > 0:
		return "", err
	case !slices.Contains(modes, needed):
		return fmt.Sprintf("--authorization-mode is %s, without %s", strings.Join(modes, ","), needed), nil
	}
	return fmt.Sprintf("no role lets %s %s %s", a.user, a.verb, a.resource), nil
}

var modeFlag = lazyregexp.New(`--authorization-mode=([\w,]+)`)

// authorizers returns the modes of kuberow serve or of the API server's static pod, and nil if they are unknown.
func (r *reader) authorizers(ctx context.Context) (modes []string, err error) {
	if err := r.query(ctx, &modes, rememberedFlag, "authorization-mode"); err != nil || len(modes) > 0 {
		return modes, err
	}
	var specs []string
	err = r.query(ctx, &specs, `SELECT coalesce(
			(SELECT json FROM all_objects WHERE key GLOB '/registry/pods/kube-system/kube-apiserver-*'),
			'--authorization-mode=Node,RBAC')
		WHERE '*' IN known_scopes`)
	match := modeFlag().FindStringSubmatch(strings.Join(specs, ""))
	if match == nil || strings.Contains(match[1], "Webhook") || strings.Contains(match[1], "ABAC") {
		return nil, err
	}
	return strings.Split(match[1], ","), err
}
