package trace

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// PodOf returns the name of a workload's pod: a running one if possible, and among those the newest.
func (s *Snapshot) PodOf(namespace, kind, name string) (string, error) {
	namespace = cmp.Or(namespace, corev1.NamespaceDefault)
	var pods []*corev1.Pod
	for _, r := range s.rows {
		if pod, ok := r.object.(*corev1.Pod); ok && pod.Namespace == namespace && belongsTo(pod, kind, name) {
			pods = append(pods, pod)
		}
	}
	if reason := s.known.Lacks(podResource, namespace); len(pods) == 0 && reason != "" {
		return "", fmt.Errorf("found no pod of %s/%s; %s", kind, name, reason)
	}
	if len(pods) == 0 {
		return "", fmt.Errorf("found no pod of %s/%s in namespace %s", kind, name, namespace)
	}
	running := func(p *corev1.Pod) int {
		if p.Status.Phase == corev1.PodRunning && p.DeletionTimestamp == nil {
			return 1
		}
		return 0
	}
	return slices.MaxFunc(pods, func(a, b *corev1.Pod) int {
		newer := a.CreationTimestamp.Compare(b.CreationTimestamp.Time)
		return cmp.Or(running(a)-running(b), newer, strings.Compare(b.Name, a.Name))
	}).Name, nil
}

func belongsTo(pod *corev1.Pod, kind, name string) bool {
	if kind == "deployment" { // which names each ReplicaSet after its template
		kind = "replicaset"
		name = name + "-" + pod.Labels[appsv1.DefaultDeploymentUniqueLabelKey]
	}
	owner := metav1.GetControllerOf(pod)
	return owner != nil && strings.EqualFold(owner.Kind, kind) && owner.Name == name
}
