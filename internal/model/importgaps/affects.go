package importgaps

import (
	"slices"
	"strings"
)

// affects lists the views that draw a conclusion from the absence of a resource's objects. Any other resource
// affects only its own view, and the references to it.
var affects = []struct {
	resource string
	views    []string
}{
	{"pods", []string{"node_allocation", "policy_connections", "selector_matches"}},
	{"nodes", []string{"node_allocation"}},
	{"namespaces", []string{"policy_connections"}},
	{"services", []string{"object_references"}},
	{"endpointslices.discovery.k8s.io", []string{"service_backends"}},
	{"networkpolicies.networking.k8s.io", []string{"policy_connections"}},
	{"configmaps", []string{"container_env", "object_references"}},
	{"secrets", []string{"container_env", "object_references"}},
	{"persistentvolumeclaims", []string{"object_references"}},
	{"serviceaccounts", []string{"object_references"}},
	{"deployments.apps", []string{"object_owners"}},
	{"replicasets.apps", []string{"object_owners"}},
	{"statefulsets.apps", []string{"object_owners"}},
	{"daemonsets.apps", []string{"object_owners"}},
	{"jobs.batch", []string{"object_owners"}},
	{"roles.rbac.authorization.k8s.io", []string{"rbac_permissions"}},
	{"rolebindings.rbac.authorization.k8s.io", []string{"rbac_permissions"}},
	{"clusterroles.rbac.authorization.k8s.io", []string{"rbac_permissions"}},
	{"clusterrolebindings.rbac.authorization.k8s.io", []string{"rbac_permissions"}},
}

// Summary returns a line for each group of unknown resources that other views depend on, and those views.
func (r *Record) Summary() (unknown, views []string) {
	var places []string
	plurals := map[string][]string{} // by place
	for _, a := range affects {
		if r.State(a.resource, All) == Read {
			continue
		}
		place := r.where(a.resource, All)
		if plurals[place] == nil {
			places = append(places, place)
		}
		plural, _, _ := strings.Cut(a.resource, ".")
		plurals[place] = append(plurals[place], plural)
		views = append(views, a.views...)
	}
	for _, place := range places {
		unknown = append(unknown, strings.Join(plurals[place], ", ")+place)
	}
	slices.Sort(views)
	return unknown, slices.Compact(views)
}
