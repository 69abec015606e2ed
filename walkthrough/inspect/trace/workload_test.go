package trace

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func TestPodOfAWorkload(t *testing.T) {
	s := &Snapshot{rows: map[string]row{}}
	add := func(name, owner string, created int64, phase corev1.PodPhase) {
		s.rows[name] = row{object: &corev1.Pod{Status: corev1.PodStatus{Phase: phase}, ObjectMeta: metav1.ObjectMeta{
			Namespace: "default", Name: name, CreationTimestamp: metav1.Unix(created, 0),
			Labels:          map[string]string{"pod-template-hash": "abc"},
			OwnerReferences: []metav1.OwnerReference{{Kind: "ReplicaSet", Name: owner, Controller: new(true)}},
		}}}
	}
	add("old", "web-abc", 1, corev1.PodRunning)
	add("new", "web-abc", 2, corev1.PodRunning)
	add("pending", "web-abc", 3, corev1.PodPending)
	add("canary", "web-canary-abc", 4, corev1.PodRunning)
	if got, err := s.PodOf("", "deployment", "web"); got != "new" {
		t.Errorf("got %q, %v", got, err)
	}
	if got, err := s.PodOf("prod", "deployment", "web"); err == nil {
		t.Errorf("found %s in another namespace", got)
	}
}
