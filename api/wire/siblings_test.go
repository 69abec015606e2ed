package wire

import (
	"math/rand/v2"
	"reflect"
	"strconv"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// replica returns a running pod. choose picks one of n values for each of its parts.
func replica(choose func(n int) int) *corev1.Pod {
	text := func() string { return strconv.Itoa(choose(2)) }
	resources := func() *corev1.ResourceRequirements {
		// The quantities are equal, but a client must read back the one that it wrote.
		quantity := []string{"1Ki", "1024"}[choose(2)]
		return &corev1.ResourceRequirements{Requests: corev1.ResourceList{"memory": resource.MustParse(quantity)}}
	}
	pod := &corev1.Pod{}
	pod.Labels = map[string]string{"zone": text()}
	pod.OwnerReferences = []metav1.OwnerReference{{UID: "set", Controller: new(true)}}
	pod.Status = corev1.PodStatus{StartTime: &metav1.Time{}, Conditions: []corev1.PodCondition{{Reason: text()}}}
	for range 1 + choose(3) {
		pod.Spec.Containers = append(pod.Spec.Containers, corev1.Container{Name: text(), Resources: *resources()})
		pod.Status.ContainerStatuses = append(pod.Status.ContainerStatuses, corev1.ContainerStatus{Resources: resources()})
	}
	return pod
}

func TestDeduplicationChangesNoValue(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	s := newSiblings()
	var pods, copies []*corev1.Pod
	for range 200 {
		pod := replica(random.IntN)
		pods = append(pods, pod)
		copies = append(copies, pod.DeepCopy())
		s.deduplicate(pod, 1)
	}
	for i := range pods {
		if !reflect.DeepEqual(pods[i], copies[i]) {
			t.Fatalf("pod %d is %v, want %v", i, pods[i], copies[i])
		}
	}
}

func TestReplicasShareMemoryWithoutWritingToSharedLists(t *testing.T) {
	same := func(int) int { return 0 }
	first := replica(same)
	second := replica(same)
	original := second.Status.ContainerStatuses
	s := newSiblings()
	s.deduplicate(first, 1)
	s.deduplicate(second, 1)
	shared := first.Status.ContainerStatuses[0].Resources
	if second.Status.ContainerStatuses[0].Resources != shared {
		t.Error("the replicas have separate copies")
	}
	if original[0].Resources == shared {
		t.Error("the original list was modified")
	}
}
