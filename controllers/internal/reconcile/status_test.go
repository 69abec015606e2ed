package reconcile_test

import (
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"kuberow/controllers/controllertest"
	"kuberow/controllers/internal/fixture"
	"kuberow/controllers/internal/reconcile"
)

func TestStatusWritesHoldACopyAndCheckPreconditions(t *testing.T) {
	seen := fixture.ReplicaSet(1, func(rs *appsv1.ReplicaSet) { rs.ResourceVersion = "1" })
	out := reconcile.Each(reconcile.ReplicaSets, func(s *reconcile.Step, rs *appsv1.ReplicaSet) {
		s.SetStatus(rs.Status) // unchanged, so no write
		status := appsv1.ReplicaSetStatus{TerminatingReplicas: new(int32(3))}
		s.SetStatus(status)
		s.Add(s.ConditionalStatusWrite(status))
		*status.TerminatingReplicas = 99
	})(controllertest.NewView(t, seen), []reconcile.Key{reconcile.NameKey(seen)})
	if len(out.Writes) != 2 {
		t.Fatalf("got %d writes, want 2 (panics: %v)", len(out.Writes), reconcile.Panics(out))
	}
	for _, test := range []struct {
		name      string
		stored    metav1.ObjectMeta
		conflicts [2]bool // of the plain and the conditional write
	}{
		{"unchanged", seen.ObjectMeta, [2]bool{false, false}},
		{"updated", metav1.ObjectMeta{UID: seen.UID, ResourceVersion: "2"}, [2]bool{false, true}},
		{"recreated", metav1.ObjectMeta{UID: "other", ResourceVersion: "2"}, [2]bool{true, true}},
	} {
		for i, w := range out.Writes {
			stored := &appsv1.ReplicaSet{ObjectMeta: test.stored}
			err := w.Mutate(stored)
			if apierrors.IsConflict(err) != test.conflicts[i] || err == nil && *stored.Status.TerminatingReplicas != 3 {
				t.Errorf("%s, write %d: error %v, status %v", test.name, i, err, &stored.Status)
			}
		}
	}
}
