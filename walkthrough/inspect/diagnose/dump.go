package diagnose

// A hand-made dump proves no absence, so the rules that report a missing object stay silent for it. The report names
// such objects as not in the dump instead, which is not a finding.

import (
	"context"
	"fmt"
	"slices"

	"kuberow/internal/model/importgaps"
)

const maxUndumped = 10

// selectUndumped returns the objects that others name and the database lacks, each with one object that names it.
// The parameters are a namespace or *, and two keys of such objects or an empty one for all.
const selectUndumped = `WITH wanted(key, resource, namespace, target) AS (
		SELECT key, iif(target_kind GLOB '*s', lower(target_kind) || 'es', lower(target_kind) || 's')
				|| iif(target_kind GLOB 'Gateway*', '.gateway.networking.k8s.io', ''),
			target_namespace, lower(target_kind) || '/' || target_name
		FROM object_references
		WHERE target_exists IS NULL AND NOT optional -- Kubernetes puts these two into every namespace:
			AND target_kind || '/' || target_name NOT IN ('ConfigMap/kube-root-ca.crt', 'ServiceAccount/default')
		UNION ALL
		SELECT key, 'services', substr(service_key, 26, length(service_key) - length(service) - 26), 'service/' || service
		FROM workload_connections
		WHERE service_key NOT IN (SELECT key FROM live) AND service_key <> '/registry/services/specs/default/kubernetes'
		UNION ALL
		SELECT key, 'pods', namespace, 'a pod with ' || (SELECT group_concat(key || '=' || value) FROM json_each(selector))
		FROM service_samples AS s WHERE NOT EXISTS (SELECT * FROM selector_matches AS m WHERE m.key = s.key)
		UNION ALL
		SELECT key, 'nodes', '', 'node/' || node FROM unhealthy_pods
		WHERE phase = 'Pending' AND '/registry/minions/' || node NOT IN (SELECT key FROM live)
		UNION ALL
		SELECT o.key, 'ingressclasses.networking.k8s.io', '', 'ingressclass/' || class.value
		FROM all_objects AS o, json_each(o.json, '$.spec.ingressClassName') AS class
		WHERE o.key GLOB '/registry/ingress/*' AND '/registry/ingressclasses/' || class.value NOT IN (SELECT key FROM live)
		UNION ALL
		SELECT o.key, 'storageclasses.storage.k8s.io', '', 'storageclass/' || class.value
		FROM all_objects AS o, json_each(o.json, '$.spec.storageClassName') AS class
		WHERE o.key GLOB '/registry/persistentvolumeclaims/*' AND o.json ->> '$.status.phase' = 'Pending'
			AND class.value <> '' AND '/registry/storageclasses/' || class.value NOT IN (SELECT key FROM live)
		UNION ALL
		SELECT o.key, 'roles.rbac.authorization.k8s.io', namespace, 'role/' || role.value
		FROM all_objects AS o, json_each(o.json, '$.roleRef.name') AS role
		WHERE o.key GLOB '/registry/rolebindings/*' AND o.json ->> '$.roleRef.kind' = 'Role'
			AND printf('/registry/roles/%s/%s', namespace, role.value) NOT IN (SELECT key FROM live))
	SELECT w.resource, printf('%s', w.namespace) AS namespace, target,
		min(printf('%s/%s', lower(o.kind), o.name)) AS user
	FROM wanted AS w CROSS JOIN all_objects AS o ON o.key = w.key
	WHERE ?1 IN ('*', o.namespace) AND (?2 = '' OR w.key IN (?2, ?3)) AND target IS NOT NULL
	GROUP BY 1, 2, 3 ORDER BY 2, 3`

// An undumped object is a row of selectUndumped.
type undumped struct{ Resource, Namespace, Target, User string }

// notInDump returns a note for each object that is named in a namespace, or by one object and its workload, and that
// a dump may have left out.
func (r *reader) notInDump(ctx context.Context, namespace, key, workload string) (notes []string, err error) {
	known, err := importgaps.Load(ctx, r.tx, 0)
	if err != nil || !known.Imported {
		return nil, err
	}
	var objects []undumped
	if err := r.query(ctx, &objects, selectUndumped, namespace, key, workload); err != nil {
		return nil, err
	}
	var ofAbsentKinds []string // these go last, because a dump that has none of a kind most likely just omits it
	for _, o := range objects {
		if o.Namespace != "" && o.Namespace != "default" {
			o.Target += " in " + o.Namespace
		}
		note := fmt.Sprintf("%s, which %s names, is not in the dump", o.Target, o.User)
		switch known.State(o.Resource, o.Namespace) {
		case importgaps.Incomplete:
			notes = append(notes, note)
		case importgaps.Missing:
			ofAbsentKinds = append(ofAbsentKinds, note)
		}
	}
	notes = slices.Concat(notes, ofAbsentKinds)
	if more := len(notes) - maxUndumped; more > 0 {
		rest := fmt.Sprintf("%d more that are not in the dump; diagnose one object to see those that it names", more)
		notes = append(notes[:maxUndumped], rest)
	}
	return notes, nil
}
