package crossings

import (
	"fmt"
	"net/http"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"kuberow/server/feature"
)

// settle waits until the controllers have acted, since an invariant that forbids an action holds trivially before.
func (r *run) settle() {
	if r.has(feature.Import) {
		return
	}
	r.awaitGarbageCollector()
	if r.podsCanStart() {
		r.awaitJobs()
	}
}

// awaitGarbageCollector creates a ConfigMap whose owner never existed, and waits for its deletion.
func (r *run) awaitGarbageCollector() {
	orphan := object{kind: configMaps, namespace: "default", name: r.newName("orphan")}
	owner := metav1.OwnerReference{APIVersion: "v1", Kind: "ConfigMap", Name: "nobody", UID: types.UID(orphan.name)}
	metadata := metav1.ObjectMeta{Name: orphan.name, OwnerReferences: []metav1.OwnerReference{owner}}
	m := r.running()[0]
	answer := r.request(m, http.MethodPost, configMaps.path("default"), r.encode(fields{"metadata": metadata}))
	if !answer.ok() && answer.code != http.StatusConflict {
		r.t.Fatalf("create %s: %s", orphan, answer)
	}
	r.await("the garbage collector", func() error {
		answer := m.api.send(http.MethodGet, orphan.path(), "")
		return expect(answer.code == http.StatusNotFound, answer.String())
	})
}

func (r *run) podsCanStart() bool {
	mayLackKubelet := r.has(feature.NoKubelet) &&
		slices.ContainsFunc(r.members, func(m *member) bool { return m.started >= oneStart })
	// A real node has no kubelet here, and a fork keeps it as unhealthy as it has become.
	hasWorker := len(r.model.liveOf(nodes)) > 0
	return !hasWorker && !mayLackKubelet && !r.keys.missing && !r.engineMissing()
}

// awaitJobs waits until each Job that has its inputs has started a container.
func (r *run) awaitJobs() {
	polls := 0
	r.await("the Jobs to start", func() error {
		all := r.listPods(r.running()[0])
		for _, job := range r.model.liveOf(jobs) {
			lacksInput := slices.ContainsFunc(job.inputs, func(uid types.UID) bool { return !r.model.live(uid) })
			started := func(pod corev1.Pod) bool { return pod.OwnerReferences[0].UID == job.uid && hasStarted(pod) }
			if lacksInput || slices.ContainsFunc(all, started) {
				continue
			}
			// The kubelet may be backing off, and a deterministic clock does not move alone.
			if polls++; polls%15 == 0 && !r.has(feature.Docker) {
				r.passTime(10 * time.Second)
			}
			return fmt.Errorf("%s has not started", job)
		}
		return nil
	})
}

func (r *run) listPods(m *member) []corev1.Pod {
	var list corev1.PodList
	r.get(m, pods.path("default"), &list)
	return slices.DeleteFunc(list.Items, func(pod corev1.Pod) bool { return len(pod.OwnerReferences) == 0 })
}

func containerStatuses(pod corev1.Pod) []corev1.ContainerStatus {
	return slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses)
}

func hasStarted(pod corev1.Pod) bool {
	return slices.ContainsFunc(containerStatuses(pod), func(c corev1.ContainerStatus) bool {
		return c.State.Waiting == nil || c.LastTerminationState.Terminated != nil
	})
}

func (r *run) hasOwnClock() bool { return !r.features.hasAny(feature.RealNodes, feature.Import) }

// passTime moves the clock, if the cluster allows that. Every timer on the way fires.
func (r *run) passTime(d time.Duration) {
	if r.hasOwnClock() {
		r.kuberow("clock", "+"+d.String(), "--data-dir", r.running()[0].dir)
	}
}
