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
	andClients = ` UNION SELECT key FROM workload_connections WHERE instr(service_key, '/specs/' || ?1 || '/')
		UNION SELECT key FROM route_backends WHERE instr(service_key, '/specs/' || ?1 || '/')`
)

// readCulprit reads the rows of all that an object could break. A namespace also depends on its contents.
func (r *reader) readCulprit(ctx context.Context, asked object, o Options) (found *rows, err error) {
	start := []string{o.Key}
	if asked.Group == "" && asked.Resource == "namespaces" {
		asked.Namespace = path.Base(o.Key)
		if err := r.query(ctx, &start, namespaceContents, asked.Namespace); err != nil {
			return nil, err
		}
	}
	if slices.Contains(localCulprits, asked.Resource) && !o.wholeCluster {
		found, err = r.readNamespace(ctx, asked)
	} else {
		found, err = r.readAll(ctx)
	}
	if err == nil {
		found.focus(asked, start)
	}
	return found, err
}

func (r *reader) readNamespace(ctx context.Context, asked object) (*rows, error) {
	query := namespaceContents
	if asked.Resource == "networkpolicies" {
		query += andClients
	}
	var keys []string
	if err := r.query(ctx, &keys, query, asked.Namespace); err != nil {
		return nil, err
	}
	return r.follow(ctx, keys)
}
