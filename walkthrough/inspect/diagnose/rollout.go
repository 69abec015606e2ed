package diagnose

// A rolling update that may not remove a pod before its successor is ready never ends if the old pod holds what the
// successor needs. Each rule sees only the new pod's half of that, so this file adds the other half to all of them.

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
)

// A rollout is the state of a Deployment or DaemonSet.
type rollout struct {
	Spec struct {
		Replicas                 *int
		Strategy, UpdateStrategy struct {
			RollingUpdate *appsv1.RollingUpdateDeployment
		}
	}
	Status struct{ DesiredNumberScheduled int }

	key     string
	pods    []*corev1.Pod // without those that terminate or have ended
	old     []*corev1.Pod // those with an earlier template
	created map[*corev1.Pod]int64
}

// selectRolloutPods compares the revision of a Deployment with that of each pod's ReplicaSet, and the generation of a
// DaemonSet's template with that of each pod.
const selectRolloutPods = `
	SELECT kv.value, kv.create_revision AS created, coalesce(
		(SELECT parent.json ->> ?2 <> w.json ->> ?2 FROM owner CROSS JOIN all_objects AS parent USING (uid)
			WHERE owner.key = pod_key AND parent.uid <> ''),
		kv.value ->> '$.metadata.labels.pod-template-generation'
			<> w.json ->> '$.metadata.annotations."deprecated.daemonset.template.generation"', 0) AS old
	FROM all_objects AS w CROSS JOIN workload_pods AS own ON own.key = w.key
		CROSS JOIN live ON live.key = pod_key CROSS JOIN kv ON kv.id = live.id AND json_valid(kv.value)
	WHERE w.key = ?1 AND kv.value ->> '$.metadata.deletionTimestamp' IS NULL
		AND kv.value ->> '$.status.phase' IN ('Pending', 'Running')
	ORDER BY pod_key`

func (r *reader) rolloutOf(ctx context.Context, key string) (*rollout, error) {
	w := &rollout{key: key, created: map[*corev1.Pod]int64{}}
	var texts []string
	if err := r.query(ctx, &texts, `SELECT printf('%s', json) FROM all_objects WHERE key = ?`, key); err != nil {
		return nil, err
	}
	for _, text := range texts {
		_ = json.Unmarshal([]byte(text), w) // a damaged workload has no strategy
	}
	var rows []struct {
		Value   []byte
		Created int64
		Old     bool
	}
	err := r.query(ctx, &rows, selectRolloutPods, key, `$.metadata.annotations."deployment.kubernetes.io/revision"`)
	for _, row := range rows {
		pod := new(corev1.Pod)
		_ = json.Unmarshal(row.Value, pod) // of a damaged pod, the fields that can be read are enough
		w.pods = append(w.pods, pod)
		w.created[pod] = row.Created
		if row.Old {
			w.old = append(w.old, pod)
		}
	}
	return w, err
}

// keepsOldPods returns the strategy's maxUnavailable if it lets no old pod go, and the group's problem is all that
// keeps the rollout from continuing. Otherwise it returns "".
func (w *rollout) keepsOldPods(g *group) string {
	strategy := cmp.Or(w.Spec.Strategy.RollingUpdate, w.Spec.UpdateStrategy.RollingUpdate)
	if strategy == nil || len(w.old) == 0 {
		return ""
	}
	desired := *cmp.Or(w.Spec.Replicas, &w.Status.DesiredNumberScheduled)
	roundsUp := w.Spec.Replicas == nil // as a DaemonSet's percentages do
	unavailable, err := intstr.GetScaledValueFromIntOrPercent(strategy.MaxUnavailable, desired, roundsUp)
	placed := 0
	for _, pod := range w.pods {
		isPod := func(s Symptom) bool { return s.Kind == "Pod" && s.Name == pod.Name }
		isMember := slices.ContainsFunc(g.members, isPod)
		isOld := slices.Contains(w.old, pod)
		switch {
		case isMember && !isOld:
		case isMember, pod.Spec.NodeName == "", !isOld && readyCondition(pod).Status != corev1.ConditionTrue:
			return ""
		default:
			placed++
		}
	}
	if err != nil || unavailable > 0 || placed < desired {
		return ""
	}
	return strategy.MaxUnavailable.String()
}

// explainRollout rewrites the cause and the origin of a group if its workload waits for one of its own old pods.
func (r *reader) explainRollout(ctx context.Context, g *group, workload Symptom) error {
	findHolder := holderFinders[g.first.Rule]
	if findHolder == nil || !g.first.Certain || workload.Kind != "Deployment" && workload.Kind != "DaemonSet" {
		return nil
	}
	w, err := r.rolloutOf(ctx, workload.Key)
	if err != nil {
		return err
	}
	unavailable := w.keepsOldPods(g)
	if unavailable == "" {
		return nil
	}
	holder, err := findHolder(r, ctx, w, g.first)
	if holder == nil || err != nil {
		return err
	}
	if unavailable != "0" {
		unavailable += ", which rounds down to 0"
	}
	g.first.Cause = fmt.Sprintf("The old pod %s holds what a new pod needs, and the strategy RollingUpdate keeps it "+
		"until a new pod is ready (maxUnavailable is %s). %s", holder.Name, unavailable, g.first.Cause)
	versions, err := r.versionsOf(ctx, w.key)
	g.first.origin = g.first.origin.withRollout(versions, w.created[holder])
	return err
}

// withRollout names the write that began a rollout, unless the search has found a later one. The writes that came
// after the old pod's creation remain as rivals.
func (o origin) withRollout(versions []*version, oldPodCreated int64) origin {
	template := fieldPath{"spec", "template"}
	var began *version
	var rivals []int64
	for _, v := range versions {
		isEdit := slices.ContainsFunc(v.differences, func(d difference) bool { return template.contains(d.path) })
		if isEdit && v.Change == "updated" && !v.IsLost {
			began = v
			rivals = append(rivals, v.Revision)
		}
	}
	if began == nil || o.revision() > began.Revision {
		return o
	}
	rivals = slices.DeleteFunc(slices.Concat(rivals, o.rivals, []int64{o.revision()}), func(revision int64) bool {
		return revision < oldPodCreated || revision == began.Revision
	})
	slices.Sort(rivals)
	write := &candidate{version: began, paths: []fieldPath{template}, weight: direct}
	return origin{period: o.period, write: write, isProven: len(rivals) == 0, rivals: slices.Compact(rivals)}
}
