package diagnose

// A write can lie dormant: running pods notice neither a new taint nor a changed variable. So the absence of a pod's
// problem clears only the writes that came before a pod which got past the stage at which pods now fail.

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
)

// A stage reports whether a pod has passed a step of its start.
type stage func(pod *corev1.Pod, now time.Time) bool

// stage returns the step that fails, or nil if the problem is not one of starting pods.
func (q *inquiry) stage() stage {
	switch {
	case q.Rule == "admission":
		return func(*corev1.Pod, time.Time) bool { return true }
	case q.Kind != "Pod":
		return nil
	case q.area == "scheduling_problems", q.area == "claim_problems":
		return func(pod *corev1.Pod, _ time.Time) bool { return pod.Spec.NodeName != "" }
	case q.area == "image_problems", q.area == "config_problems":
		return func(pod *corev1.Pod, _ time.Time) bool { return pod.Status.Phase != corev1.PodPending }
	case q.area == "crash_problems", q.area == "probe_problems":
		return q.hasLasted
	}
	return nil
}

// maxDelay is how long a pod must have worked to clear a write, however late the present failure came.
const maxDelay = 5 * time.Minute

func (q *inquiry) hasLasted(pod *corev1.Pod, now time.Time) bool {
	return readyFor(pod, now, min(q.delay(), maxDelay))
}

// readyFor reports whether a pod has been ready for at least d with the containers that it has now, or has succeeded.
func readyFor(pod *corev1.Pod, now time.Time, d time.Duration) bool {
	ready := readyCondition(pod)
	isNew := func(c corev1.ContainerStatus) bool {
		return c.State.Running != nil && now.Sub(c.State.Running.StartedAt.Time) < d
	}
	return pod.Status.Phase == corev1.PodSucceeded || ready.Status == corev1.ConditionTrue &&
		now.Sub(ready.LastTransitionTime.Time) >= d && !slices.ContainsFunc(pod.Status.ContainerStatuses, isNew)
}

// delay is how long a pod with the problem may appear to work: twice as long as the failing one did.
func (q *inquiry) delay() (longest time.Duration) {
	if q.Rule == "liveness" {
		return 2 * time.Minute // the rule needs a minute of failures
	}
	unready := readyCondition(&q.pod).LastTransitionTime
	for _, c := range slices.Concat(q.pod.Status.InitContainerStatuses, q.pod.Status.ContainerStatuses) {
		switch {
		case q.area == "crash_problems" && cmp.Or(c.State.Terminated, c.LastTerminationState.Terminated) != nil:
			longest = max(longest, lastLife(c)+time.Second)
		case q.Rule == "probe" && c.State.Running != nil:
			longest = max(longest, unready.Sub(c.State.Running.StartedAt.Time))
		}
	}
	return 2 * min(longest, maxDelay)
}

func readyCondition(pod *corev1.Pod) corev1.PodCondition {
	for _, c := range pod.Status.Conditions {
		if c.Type == corev1.PodReady {
			return c
		}
	}
	return corev1.PodCondition{}
}

// lastGoodStart returns the revision that created the subject's newest pod, if all of its pods have passed the stage
// and its current template is in use. It also returns those pods. Otherwise it returns 0.
func (p *past) lastGoodStart(ctx context.Context, q *inquiry) (revision int64, passed []corev1.Pod, err error) {
	var pods []struct {
		Created int64
		Value   []byte
	}
	err = p.query(ctx, &pods, `SELECT create_revision AS created, value
		FROM workload_pods AS w CROSS JOIN live ON live.key = pod_key CROSS JOIN kv USING (id)
		WHERE w.key = ?1 AND NOT EXISTS (SELECT * FROM workload_readiness
			WHERE key = ?1 AND (updated < iif(?2, desired, min(desired, 1))
				OR json ->> '$.metadata.generation' > json ->> '$.status.observedGeneration'))
		ORDER BY created DESC`, q.subject, q.Rule == "admission")
	hasPassed := q.stage()
	for _, row := range pods {
		var pod corev1.Pod
		_ = json.Unmarshal(row.Value, &pod) // of a damaged pod, the fields that can be read are enough
		isReplaced := pod.DeletionTimestamp != nil || pod.Status.Phase == corev1.PodFailed && revision > 0
		if isReplaced {
			continue
		}
		if !hasPassed(&pod, time.Unix(p.now, 0)) {
			return 0, nil, err
		}
		revision = max(revision, row.Created)
		passed = append(passed, pod)
	}
	return revision, passed, err
}

// disturbances returns the revisions at which the subject was edited, or its pods began to stop or fail. Each destroys
// the evidence of how the pods were doing.
func (r *reader) disturbances(ctx context.Context, q *inquiry) (revisions []int64, err error) {
	err = r.query(ctx, &revisions, `
		SELECT min(revision) FROM (
			SELECT revision, origin, kv.version = 0 OR instr(kv.value, '"deletionTimestamp"') AS stops
			FROM kv CROSS JOIN kv AS prev ON prev.id = kv.prev_id CROSS JOIN request ON request.id = kv.request_id
			WHERE kv.key BETWEEN ?1 AND ?1 || '~' AND NOT instr(prev.value, '"deletionTimestamp"')
				AND (stops OR instr(prev.value, '"ready":true') AND instr(prev.value, '"restartCount":0')
					AND instr(kv.value, '"ready":false')))
		GROUP BY origin, stops`, "/registry/pods/"+q.Namespace+"/"+q.namePrefix())
	if err != nil {
		return nil, err
	}
	own, err := r.versionsOf(ctx, q.subject)
	for _, v := range own {
		if slices.ContainsFunc(v.differences, func(d difference) bool { return d.path.has("spec") }) {
			revisions = append(revisions, v.Revision)
		}
	}
	return revisions, err
}
