package wire

import (
	"reflect"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"kuberow/sqlstore/cache"
)

// Pods fill most of a large cluster's memory, and half of a decoded pod is the same in every replica. A list of
// resources, for example, takes 700 bytes even with one entry, and a running pod has five or more. Cached objects are
// never modified, so replicas can share one copy of such parts.

// siblings has the pod that was last cached for each owner.
type siblings struct {
	last *cache.Cache[types.UID, *corev1.Pod]
}

const siblingBytes = 1 << 20 // of JSON

func newSiblings() *siblings {
	return &siblings{cache.New[types.UID, *corev1.Pod](siblingBytes)}
}

// deduplicate replaces parts of a pod with equal parts of a sibling. The caller must own the Pod struct. What that
// points to may be shared already, so it is not modified.
func (s *siblings) deduplicate(pod *corev1.Pod, size int) {
	owner := metav1.GetControllerOfNoCopy(pod)
	if owner == nil || pod.Status.StartTime == nil { // a pod that has not started is usually replaced soon
		return
	}
	sibling, ok := s.last.Get(owner.UID)
	if ok && sibling != pod {
		share(&pod.Labels, sibling.Labels)
		share(&pod.Annotations, sibling.Annotations)
		share(&pod.OwnerReferences, sibling.OwnerReferences)
		shareSpec(&pod.Spec, &sibling.Spec)
		shareStatus(&pod.Status, &sibling.Status)
	}
	s.last.Put(owner.UID, pod, size)
}

// shareSpec cannot share whole containers or volumes, because the name of the token's volume is random.
func shareSpec(spec, sibling *corev1.PodSpec) {
	share(&spec.Tolerations, sibling.Tolerations)
	share(&spec.SecurityContext, sibling.SecurityContext)
	shareEach(&spec.Volumes, sibling.Volumes, func(v, sibling *corev1.Volume) {
		share(&v.Projected, sibling.Projected)
	})
	shareEach(&spec.Containers, sibling.Containers, func(c, sibling *corev1.Container) {
		share(&c.Resources, sibling.Resources)
		share(&c.Env, sibling.Env)
	})
}

func shareStatus(status, sibling *corev1.PodStatus) {
	share(&status.Conditions, sibling.Conditions)
	share(&status.AllocatedResources, sibling.AllocatedResources)
	share(&status.Resources, sibling.Resources)
	shareEach(&status.ContainerStatuses, sibling.ContainerStatuses, func(c, sibling *corev1.ContainerStatus) {
		share(&c.AllocatedResources, sibling.AllocatedResources)
		share(&c.Resources, sibling.Resources)
	})
}

func share[T any](part *T, sibling T) {
	if reflect.DeepEqual(*part, sibling) {
		*part = sibling
	}
}

// shareEach copies a list, and pairs its items with the sibling's.
func shareEach[T any](list *[]T, sibling []T, shareItem func(item, sibling *T)) {
	items := slices.Clone(*list)
	for i := range min(len(items), len(sibling)) {
		shareItem(&items[i], &sibling[i])
	}
	*list = items
}
