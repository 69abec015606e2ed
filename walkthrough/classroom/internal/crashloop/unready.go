package crashloop

// What the kubelet and the controllers would write after a crash. The rows are edited with SQLite's functions, which
// keep the rest of their text, because queries compare an object's spec with that of its earlier versions.

import (
	"context"
	"fmt"
	"slices"

	"github.com/jmoiron/sqlx"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
)

// In these statements, ?1 is the pod's UID.
const (
	// ownersSQL finds the current rows of the pod's controller, and of that one's controller.
	ownersSQL = `
		WITH RECURSIVE owners (uid) AS (
			SELECT ?1 UNION
			SELECT o.value ->> 'uid'
			FROM owners JOIN live USING (uid) JOIN kv USING (id), json_each(kv.value, '$.metadata.ownerReferences') AS o
			WHERE o.value ->> 'controller')
		SELECT id FROM owners JOIN live USING (uid) WHERE uid <> ?1 AND api_group IN ('', 'apps', 'batch')`

	countsSQL = `
		UPDATE kv SET value = json_replace(value,
			'$.status.readyReplicas', max(0, value ->> '$.status.readyReplicas' - 1),
			'$.status.availableReplicas',
				max(0, min(value ->> '$.status.availableReplicas', value ->> '$.status.readyReplicas' - 1)),
			'$.status.numberReady', max(0, value ->> '$.status.numberReady' - 1),
			'$.status.numberAvailable', max(0, min(value ->> '$.status.numberAvailable', value ->> '$.status.numberReady' - 1)),
			'$.status.ready', max(0, value ->> '$.status.ready' - 1))
		WHERE id IN (` + ownersSQL + `)`

	endpointSlicesSQL = `
		UPDATE kv SET value = json_replace(kv.value,
			found.path || '.conditions.ready', json('false'), found.path || '.conditions.serving', json('false'))
		FROM (SELECT live.id, e.fullkey AS path FROM live JOIN kv USING (id), json_each(kv.value, '$.endpoints') AS e
			WHERE resource = 'endpointslices' AND e.value ->> '$.targetRef.uid' = ?1) AS found
		WHERE kv.id = found.id`

	endpointsSQL = `
		UPDATE kv SET value = json_remove(kv.value, found.path)
		FROM (SELECT live.id, s.fullkey || '.addresses[' || a.key || ']' AS path
			FROM live JOIN kv USING (id), json_each(kv.value, '$.subsets') AS s, json_each(s.value, '$.addresses') AS a
			WHERE resource = 'endpoints' AND a.value ->> '$.targetRef.uid' = ?1) AS found
		WHERE kv.id = found.id`
)

func markUnready(ctx context.Context, db *sqlx.DB, pod row[corev1.Pod], crashing []corev1.ContainerStatus) error {
	for path, value := range podChanges(pod.object.Status, crashing) {
		if err := replace(ctx, db, pod.id, path, value); err != nil {
			return err
		}
	}
	uid := string(pod.object.UID)
	for _, statement := range []string{countsSQL, endpointSlicesSQL, endpointsSQL} {
		if _, err := db.ExecContext(ctx, statement, uid); err != nil {
			return fmt.Errorf("discount the pod %s: %w", pod.object.Name, err)
		}
	}
	deployments, err := read[appsv1.Deployment](ctx, db,
		`SELECT id, value FROM kv WHERE key GLOB '/registry/deployments/*' AND id IN (`+ownersSQL+`)`, uid)
	if err != nil {
		return err
	}
	for _, d := range deployments {
		isAvailable := func(c appsv1.DeploymentCondition) bool { return c.Type == appsv1.DeploymentAvailable }
		if i := slices.IndexFunc(d.object.Status.Conditions, isAvailable); i >= 0 && lacksMinimum(&d.object) {
			return replace(ctx, db, d.id, fmt.Sprintf("$.status.conditions[%d].status", i), `"False"`)
		}
	}
	return nil
}

// podChanges returns JSON values by their paths.
func podChanges(status corev1.PodStatus, crashing []corev1.ContainerStatus) map[string]string {
	changes := map[string]string{}
	for i, c := range status.Conditions {
		if c.Type == corev1.PodReady || c.Type == corev1.ContainersReady {
			changes[fmt.Sprintf("$.status.conditions[%d].status", i)] = `"False"`
		}
	}
	lists := map[string][]corev1.ContainerStatus{
		"containerStatuses": status.ContainerStatuses, "initContainerStatuses": status.InitContainerStatuses,
	}
	for field, containers := range lists {
		for i, c := range containers {
			if slices.ContainsFunc(crashing, func(other corev1.ContainerStatus) bool { return other.Name == c.Name }) {
				changes[fmt.Sprintf("$.status.%s[%d].ready", field, i)] = "false"
			}
		}
	}
	return changes
}

func lacksMinimum(d *appsv1.Deployment) bool {
	if d.Spec.Replicas == nil {
		return true
	}
	replicas := int(*d.Spec.Replicas)
	spare := 0
	if update := d.Spec.Strategy.RollingUpdate; update != nil {
		spare, _ = intstr.GetScaledValueFromIntOrPercent(update.MaxUnavailable, replicas, false) // 0 if it is invalid
	}
	return int(d.Status.AvailableReplicas) < replicas-spare
}

func replace(ctx context.Context, db *sqlx.DB, id int64, path, value string) error {
	const statement = `UPDATE kv SET value = json_replace(value, ?, json(?)) WHERE id = ?`
	if _, err := db.ExecContext(ctx, statement, path, value, id); err != nil {
		return fmt.Errorf("set %s in row %d: %w", path, id, err)
	}
	return nil
}
