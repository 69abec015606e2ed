package diagnose

import (
	"cmp"
	"context"
	"encoding/json"
	"path"
	"slices"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// A run is a container as one version of its pod shows it.
type run struct {
	pod    *corev1.Pod
	spec   corev1.Container
	status corev1.ContainerStatus

	created      int64     // the revision that created the pod
	until        time.Time // when the version was replaced, or the cluster last observed
	firstFailure time.Time // of its liveness probe in this pod; zero if no Event says
}

func runOf(pod *corev1.Pod, container string) (r run, exists bool) {
	specs := slices.Concat(pod.Spec.InitContainers, pod.Spec.Containers)
	statuses := slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses)
	i := slices.IndexFunc(specs, func(c corev1.Container) bool { return c.Name == container })
	j := slices.IndexFunc(statuses, func(c corev1.ContainerStatus) bool { return c.Name == container })
	if i < 0 || j < 0 {
		return run{}, false
	}
	return run{pod: pod, spec: specs[i], status: statuses[j]}, true
}

// lastLife returns how long a container's last finished run took, or 0.
func lastLife(status corev1.ContainerStatus) time.Duration {
	end := cmp.Or(status.State.Terminated, status.LastTerminationState.Terminated)
	if end == nil || end.StartedAt.Unix() <= 0 {
		return 0
	}
	return end.FinishedAt.Sub(end.StartedAt.Time)
}

// selectPodVersions takes a prefix of the keys of pods, and a container's name. It keeps the newest versions.
const selectPodVersions = `
	SELECT v.key, v.value, v.create_revision AS created,
		coalesce((SELECT at / 1000000000 FROM kv AS next CROSS JOIN request ON request.id = next.request_id
			WHERE next.key = v.key AND next.mod_revision > v.mod_revision ORDER BY next.mod_revision),
			(SELECT now FROM observed_clock)) AS until,
		coalesce((SELECT min(unixepoch(e.value ->> 'firstTimestamp')) FROM kv AS e
			WHERE instr(v.value, 'livenessProbe') AND e.mod_revision > v.create_revision
				AND e.key BETWEEN '/registry/events/' || substr(v.key, 16) || '.'
					AND '/registry/events/' || substr(v.key, 16) || '/'
				AND instr(e.value, 'Liveness probe ') AND instr(e.value, '{' || ?2 || '}') AND json_valid(e.value)), 0)
			AS failure
	FROM json_each((SELECT json_group_array(id) FROM (
			SELECT id FROM kv WHERE key BETWEEN ?1 AND ?1 || '~' AND instr(value, 'ontainerStatuses"')
			ORDER BY +id DESC LIMIT 2000))) AS chosen
		CROSS JOIN kv AS v ON v.id = chosen.value
	ORDER BY v.id`

// runsOf returns the runs of the failing container, in all pods of the subject. After an edit of a pod, its status
// still describes the old container, so each run has the spec that the container started with.
func (r *reader) runsOf(ctx context.Context, q *inquiry) (runs []run, err error) {
	var versions []struct {
		Key                     string
		Value                   []byte
		Created, Until, Failure int64
	}
	err = r.query(ctx, &versions, selectPodVersions,
		"/registry/pods/"+q.Namespace+"/"+q.namePrefix(), q.facts.Container)
	startedWith := map[[2]int64]corev1.Container{}
	for _, v := range versions {
		var pod corev1.Pod
		if json.Unmarshal(v.Value, &pod) != nil || v.Key != q.Key && !isPodOf(&pod, path.Base(q.subject)) {
			continue
		}
		earlier, exists := runOf(&pod, q.facts.Container)
		if !exists || earlier.status.State.Waiting != nil {
			continue
		}
		attempt := [2]int64{v.Created, int64(earlier.status.RestartCount)}
		if _, hasStarted := startedWith[attempt]; !hasStarted {
			startedWith[attempt] = earlier.spec
		}
		earlier.spec = startedWith[attempt]
		earlier.created = v.Created
		earlier.until = time.Unix(v.Until, 0)
		if v.Failure > 0 {
			earlier.firstFailure = time.Unix(v.Failure, 0)
		}
		runs = append(runs, earlier)
	}
	return runs, err
}

// templateOf returns a text that is equal for the pods that were made from one template.
func templateOf(pod *corev1.Pod) string {
	owner := metav1.GetControllerOf(pod)
	if owner == nil {
		return string(pod.UID)
	}
	return string(owner.UID) + pod.Labels[appsv1.ControllerRevisionHashLabelKey]
}

// isPodOf goes by names, because the ReplicaSet or Job between an old pod and its workload may be gone.
func isPodOf(pod *corev1.Pod, workload string) bool {
	owner := metav1.GetControllerOf(pod)
	if owner == nil {
		return false
	}
	suffix, hasPrefix := strings.CutPrefix(owner.Name, workload+"-")
	isScheduled := owner.Kind == "Job" && strings.Trim(suffix, "0123456789") == ""
	return owner.Name == workload || hasPrefix && (isScheduled || suffix == pod.Labels["pod-template-hash"])
}
