package ripple

// A protection finalizer keeps a claim or a volume for as long as another object uses it. The queries follow the rules
// of controllers/internal/volume. The finalizer of a foreground deletion keeps an owner while dependents block it.

import (
	"context"
	"fmt"

	"github.com/jmoiron/sqlx"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"kuberow/internal/base/screen"
)

// usersByFinalizer has the queries that list the users of the object with a key.
var usersByFinalizer = map[string]string{
	metav1.FinalizerDeleteDependents: `
		SELECT lower(dependent.kind) || '/' || dependent.name
		FROM live JOIN owner USING (uid) JOIN all_objects AS dependent ON dependent.key = owner.key,
			json_each(dependent.json, '$.metadata.ownerReferences') AS reference
		WHERE live.key = ? AND json_extract(reference.value, '$.uid') = live.uid
			AND json_extract(reference.value, '$.blockOwnerDeletion')
		ORDER BY dependent.key`,
	// A pod counts once it has a node, even after it has finished. One that has shut down releases its ephemeral claim.
	"kubernetes.io/pvc-protection": `
		SELECT 'pod/' || pod.name FROM live AS claim JOIN kv AS c ON c.id = claim.id
			JOIN live AS pod ON pod.resource = 'pods' AND pod.api_group = '' AND pod.namespace = claim.namespace
			JOIN kv AS p ON p.id = pod.id
		WHERE claim.key = ? AND claim.resource = 'persistentvolumeclaims' AND CASE WHEN json_valid(p.value) THEN
			json_extract(p.value, '$.spec.nodeName') <> '' AND EXISTS (
				SELECT 1 FROM json_each(p.value, '$.spec.volumes') AS v
				WHERE json_extract(v.value, '$.persistentVolumeClaim.claimName') = claim.name
					OR json_type(v.value, '$.ephemeral') = 'object'
					AND pod.name || '-' || json_extract(v.value, '$.name') = claim.name
					AND json_extract(c.value, '$.metadata.ownerReferences[0].uid') = pod.uid
					AND json_extract(p.value, '$.metadata.deletionGracePeriodSeconds') IS NOT 0) END
		ORDER BY pod.name`,
	"kubernetes.io/pv-protection": `
		SELECT 'the claim ' || claim.namespace || '/' || claim.name
		FROM live AS volume JOIN kv AS v ON v.id = volume.id
			JOIN live AS claim ON claim.uid <> '' AND claim.uid = json_extract(v.value, '$.spec.claimRef.uid')
		WHERE volume.key = ? AND json_extract(v.value, '$.status.phase') = 'Bound'`,
}

// findUsers adds to each built-in finalizer that still holds an object what it is waiting for.
func (d *Deletion) findUsers(ctx context.Context, db sqlx.QueryerContext, key string) error {
	for i, hold := range d.Holds {
		query := usersByFinalizer[hold.Name]
		if query == "" || len(hold.Release) > 0 {
			continue
		}
		var users []string
		if err := sqlx.SelectContext(ctx, db, &users, query, key); err != nil {
			return fmt.Errorf("find what uses %s: %w", key, err)
		}
		blocks := hold.Name == metav1.FinalizerDeleteDependents
		switch {
		case len(users) == 1 && blocks:
			d.Holds[i].inUse = "its dependent " + users[0] + " still exists"
		case len(users) > 1 && blocks:
			d.Holds[i].inUse = fmt.Sprintf("%s and %s still exist", users[0], screen.Count(len(users)-1, "other dependent"))
		case len(users) == 1:
			d.Holds[i].inUse = users[0] + " uses it"
		case len(users) > 1:
			d.Holds[i].inUse = fmt.Sprintf("%s and %s use it", users[0], screen.Count(len(users)-1, "other pod"))
		}
	}
	return nil
}
