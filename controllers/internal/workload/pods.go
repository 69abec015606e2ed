// Package workload holds what the controllers of pods share: adoption, pod writes and revision history.
package workload

import (
	"math"
	"sort"
	"strconv"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/kubectl/pkg/util/podutils"
)

// What controllers of pods ask about pods.

// Kinds that more than one controller refers to.
var (
	PodKind         = corev1.SchemeGroupVersion.WithKind("Pod")
	DeploymentKind  = appsv1.SchemeGroupVersion.WithKind("Deployment")
	ReplicaSetKind  = appsv1.SchemeGroupVersion.WithKind("ReplicaSet")
	StatefulSetKind = appsv1.SchemeGroupVersion.WithKind("StatefulSet")
)

// PodActive says that a pod counts: it has not ended and is not on its way out.
func PodActive(p *corev1.Pod) bool {
	return !PodEnded(p) && p.DeletionTimestamp == nil
}

// PodEnded says that no container of the pod will run again.
func PodEnded(p *corev1.Pod) bool {
	return p.Status.Phase == corev1.PodSucceeded || p.Status.Phase == corev1.PodFailed
}

// PodTerminating says that a pod is on its way out.
func PodTerminating(p *corev1.Pod) bool {
	return !PodEnded(p) && p.DeletionTimestamp != nil
}

// PodCondition finds a condition, nil when there is none.
func PodCondition(p *corev1.Pod, t corev1.PodConditionType) *corev1.PodCondition {
	for i := range p.Status.Conditions {
		if p.Status.Conditions[i].Type == t {
			return &p.Status.Conditions[i]
		}
	}
	return nil
}

// AvailableAt is when a ready pod has been ready for long enough.
func AvailableAt(p *corev1.Pod, minReadySeconds int32) time.Time {
	c := PodCondition(p, corev1.PodReady)
	if c == nil {
		return time.Time{}
	}
	return c.LastTransitionTime.Add(time.Duration(minReadySeconds) * time.Second)
}

// PodAvailable says that a pod has been ready for minReadySeconds.
func PodAvailable(p *corev1.Pod, minReadySeconds int32, now time.Time) bool {
	if !podutils.IsPodReady(p) {
		return false
	}
	if minReadySeconds == 0 {
		return true
	}
	at := AvailableAt(p, minReadySeconds)
	return !at.IsZero() && !at.After(now)
}

// PodFromTemplate is the pod that an owner wants.
func PodFromTemplate(t *corev1.PodTemplateSpec, owner metav1.Object, ref metav1.OwnerReference) *corev1.Pod {
	t = t.DeepCopy()
	prefix := owner.GetName() + "-"
	if len(prefix) > 253 {
		prefix = owner.GetName()
	}
	return &corev1.Pod{
		TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "Pod"},
		ObjectMeta: metav1.ObjectMeta{
			GenerateName: prefix, Namespace: owner.GetNamespace(),
			Labels: t.Labels, Annotations: t.Annotations, Finalizers: t.Finalizers,
			OwnerReferences: []metav1.OwnerReference{ref},
		},
		Spec: t.Spec,
	}
}

// deletionCost reads the annotation by which users rank their pods.
func deletionCost(p *corev1.Pod) int64 {
	n, _ := strconv.ParseInt(p.Annotations[corev1.PodDeletionCost], 10, 32)
	return n
}

// phaseRank orders phases by how little is lost with such a pod.
func phaseRank(p *corev1.Pod) int {
	switch p.Status.Phase {
	case corev1.PodPending:
		return 0
	case corev1.PodRunning:
		return 2
	}
	return 1
}

// restarts is the highest restart count of the pod's containers, and of its sidecars.
func restarts(p *corev1.Pod) (containers, sidecars int32) {
	for _, c := range p.Status.ContainerStatuses {
		containers = max(containers, c.RestartCount)
	}
	always := map[string]bool{}
	for _, c := range p.Spec.InitContainers {
		if IsSidecar(&c) {
			always[c.Name] = true
		}
	}
	for _, c := range p.Status.InitContainerStatuses {
		if always[c.Name] {
			sidecars = max(sidecars, c.RestartCount)
		}
	}
	return containers, sidecars
}

// ageRank compares ages on a scale of powers of two, so that pods of about the
// same age are told apart by their uid: pseudorandom, but repeatable.
func ageRank(a, b, now time.Time) int {
	rank := func(t time.Time) int {
		d := now.Sub(t)
		if d <= 0 {
			return -1
		}
		return int(math.Log2(float64(d)))
	}
	return rank(a) - rank(b)
}

// RankForDeletion sorts pods so that those that are missed least come first:
// unassigned, pending, unready, cheap, crowded, young, often restarted ones. crowd
// is how many related pods are on a node.
func RankForDeletion(pods []*corev1.Pod, crowd map[string]int, now time.Time) {
	r := ranking{replicas: true, crowd: crowd, now: now}
	sort.SliceStable(pods, func(i, j int) bool { return r.less(pods[i], pods[j]) })
}

// RankByProgress is RankForDeletion for a Job. It ignores deletion costs and crowding, and compares ages exactly, so
// that the least work is lost.
func RankByProgress(pods []*corev1.Pod) {
	sort.SliceStable(pods, func(i, j int) bool { return ranking{}.less(pods[i], pods[j]) })
}

// ranking orders pods for deletion. The zero value is a Job's.
type ranking struct {
	replicas bool
	crowd    map[string]int
	now      time.Time
}

// less reports whether a is deleted before b.
func (r ranking) less(a, b *corev1.Pod) bool {
	if (a.Spec.NodeName == "") != (b.Spec.NodeName == "") {
		return a.Spec.NodeName == ""
	}
	if phaseRank(a) != phaseRank(b) {
		return phaseRank(a) < phaseRank(b)
	}
	if podutils.IsPodReady(a) != podutils.IsPodReady(b) {
		return !podutils.IsPodReady(a)
	}
	if r.replicas && deletionCost(a) != deletionCost(b) {
		return deletionCost(a) < deletionCost(b)
	}
	if r.crowd[a.Spec.NodeName] != r.crowd[b.Spec.NodeName] {
		return r.crowd[a.Spec.NodeName] > r.crowd[b.Spec.NodeName]
	}
	if podutils.IsPodReady(a) {
		at, bt := AvailableAt(a, 0), AvailableAt(b, 0)
		if !at.Equal(bt) {
			return r.youngerFirst(at, bt, a, b)
		}
	}
	ac, as := restarts(a)
	bc, bs := restarts(b)
	if ac != bc {
		return ac > bc
	}
	if as != bs {
		return as > bs
	}
	if !a.CreationTimestamp.Equal(&b.CreationTimestamp) {
		return r.youngerFirst(a.CreationTimestamp.Time, b.CreationTimestamp.Time, a, b)
	}
	return false
}

// youngerFirst compares two times of two pods; an unknown time counts as youngest.
func (r ranking) youngerFirst(at, bt time.Time, a, b *corev1.Pod) bool {
	if at.IsZero() || bt.IsZero() {
		return at.IsZero()
	}
	if !r.replicas {
		return at.After(bt)
	}
	if rank := ageRank(at, bt, r.now); rank != 0 {
		return rank < 0
	}
	return a.UID < b.UID
}

// IsSidecar reports whether an init container keeps running beside the main containers.
func IsSidecar(c *corev1.Container) bool {
	return c.RestartPolicy != nil && *c.RestartPolicy == corev1.ContainerRestartPolicyAlways
}
