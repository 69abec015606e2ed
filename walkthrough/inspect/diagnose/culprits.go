package diagnose

import (
	"context"
	"path"
	"slices"
	"strings"
)

// Culprits are the resources whose objects break others. A rule starts from the failing object, so finding what a
// culprit breaks means running the rules on every object that it could break.
var (
	// localCulprits break only objects in their namespace, and policies also the clients of its Services.
	localCulprits = strings.Fields("namespaces configmaps secrets resourcequotas limitranges networkpolicies")

	culprits = slices.Concat(localCulprits, strings.Fields(`roles clusterroles rolebindings clusterrolebindings
		serviceaccounts storageclasses persistentvolumes ingressclasses`))
)

const (
	namespaceContents = `SELECT key FROM live
		WHERE namespace = ?1 AND resource <> 'events' OR key = '/registry/namespaces/' || ?1`

	// A client in another namespace has .NAMESPACE in its spec or in a ConfigMap, which is quick to check.
	// An Ingress cannot name another namespace.
	andClients = ` UNION SELECT key FROM workload_connections
		WHERE instr(service_key, '/specs/' || ?1 || '/') AND (instr(json, '.' || ?1) OR namespace IN (
			SELECT namespace FROM all_objects WHERE key GLOB '/registry/configmaps/*' AND instr(json, '.' || ?1)))
		UNION SELECT key FROM route_backends
		WHERE instr(service_key, '/specs/' || ?1 || '/') AND key GLOB '/registry/gateway.*'`
)

// readCulprit reads the rows of all that an object could break. A namespace also depends on its contents.
func (r *reader) readCulprit(ctx context.Context, asked object, o Options) (*rows, error) {
	isNamespace := asked.Group == "" && asked.Resource == "namespaces"
	if isNamespace {
		asked.Namespace = path.Base(o.Key)
	}
	reach, err := r.reachOf(ctx, asked)
	if err != nil {
		return nil, err
	}
	start := []string{o.Key}
	isInvolved := true
	if isNamespace {
		start = reach.keys
	} else if isInvolved, err = r.isInvolved(ctx, o.Key, asked.Resource, reach); err != nil {
		return nil, err
	}
	found := &rows{}
	switch {
	case o.wholeCluster, isInvolved && reach.all:
		found, err = r.readAll(ctx)
	case isInvolved:
		found, err = r.follow(ctx, reach.keys)
	}
	if err == nil {
		found.focus(asked, start)
	}
	return found, err
}

// reachOf selects the objects that a culprit could break.
func (r *reader) reachOf(ctx context.Context, asked object) (reach selection, err error) {
	if !slices.Contains(localCulprits, asked.Resource) {
		return selection{all: true}, nil
	}
	query := namespaceContents
	if asked.Resource == "networkpolicies" {
		query += andClients
	}
	err = r.query(ctx, &reach.keys, query, asked.Namespace)
	return reach, err
}

// isInvolved reports whether a culprit has a problem or a symptom, or is a suspect. That takes only a few areas. The
// others matter only if it is, because their problems can join its findings.
func (r *reader) isInvolved(ctx context.Context, key, resource string, reach selection) (bool, error) {
	problems, err := r.problemsOf(ctx, reach, resource)
	if err != nil {
		return false, err
	}
	for _, p := range problems {
		if p.origin, err = r.originOf(ctx, p); err != nil {
			return false, err
		}
		if p.Key == key || p.suspects(key) {
			return true, nil
		}
	}
	effects, err := r.effectsOf(ctx, selection{keys: []string{key}})
	return len(effects) > 0, err
}
