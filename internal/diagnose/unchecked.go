package diagnose

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"kuberow/tables"
)

// neededKinds are the kinds without which some rules say nothing.
var neededKinds = strings.Fields(`Pod Deployment.apps ReplicaSet.apps StatefulSet.apps DaemonSet.apps Job.batch Event
	ConfigMap Secret Service Ingress.networking.k8s.io NetworkPolicy.networking.k8s.io PersistentVolumeClaim
	PersistentVolume StorageClass.storage.k8s.io Node ServiceAccount RoleBinding.rbac.authorization.k8s.io
	HorizontalPodAutoscaler.autoscaling PodDisruptionBudget.policy`)

// unchecked lists what the database cannot tell.
func (r *reader) unchecked(ctx context.Context, o Options, asked object) ([]string, error) {
	notes := []string{}
	_, isBuiltIn := tables.For(asked.Group, asked.Resource)
	if o.Key != "" && !isBuiltIn && asked.Group != "gateway.networking.k8s.io" {
		notes = append(notes, "the spec and status of a custom resource")
	}
	var scopes []string
	if err := r.query(ctx, &scopes, `SELECT scope FROM known_scopes`); err != nil {
		return nil, err
	}
	if missing := missingKinds(scopes, cmp.Or(asked.Namespace, o.Namespace, "*")); len(missing) > 0 {
		notes = append(notes, "kinds that the import may lack, in whole or in part: "+strings.Join(missing, ", "))
	}
	var state struct {
		Unreadable            int
		Interrupted, Recorded bool
	}
	err := r.tx.GetContext(ctx, &state, `SELECT
		(SELECT count(*) FROM live CROSS JOIN kv USING (id)
			WHERE live.key BETWEEN ?1 AND ?2 AND typeof(value) <> 'text') AS unreadable,
		EXISTS (SELECT * FROM import_gaps WHERE ended IS NULL) AS interrupted,
		EXISTS (SELECT * FROM sqlite_schema WHERE name = 'api_request') AS recorded`,
		cmp.Or(o.Key, "/registry/"), cmp.Or(o.Key, "/registry0"))
	if err == nil && state.Recorded { // a copy of the past lacks the table
		err = r.tx.GetContext(ctx, &state.Recorded, `SELECT EXISTS (SELECT * FROM api_request)`)
	}
	if state.Unreadable > 0 {
		notes = append(notes, fmt.Sprintf("objects that are not stored as JSON (%d)", state.Unreadable))
	}
	if state.Interrupted {
		notes = append(notes, "changes since the recording was interrupted (see the view import_gaps)")
	}
	if !state.Recorded {
		notes = append(notes, unrecorded)
	}
	return notes, err
}

const unrecorded = "denied API requests, which only kuberow serve --record-requests stores"

func missingKinds(scopes []string, namespace string) (missing []string) {
	for _, kind := range neededKinds {
		covers := func(scope string) bool { return scope == "*" || scope == kind+"/*" || scope == kind+"/"+namespace }
		if !slices.ContainsFunc(scopes, covers) {
			name, _, _ := strings.Cut(kind, ".")
			missing = append(missing, name)
		}
	}
	return missing
}
