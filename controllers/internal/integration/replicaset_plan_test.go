package integration

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"

	"kuberow/controllers/controllertest"
	"kuberow/controllers/internal/fixture"
	"kuberow/controllers/internal/reconcile"
	"kuberow/controllers/internal/replicaset"
)

func TestPlanForAMissingPod(t *testing.T) {
	rs := fixture.ReplicaSet(2, func(rs *appsv1.ReplicaSet) { rs.Spec.MinReadySeconds = 30 })
	v := controllertest.NewView(t, rs, fixture.Pod("a", rs, controllertest.Now.Add(-10*time.Second)))
	const want = `create pods/NAME
  on success:
    event Normal SuccessfulCreate: Created pod: NAME
  on failure:
    event Warning FailedCreate: Error creating: ERROR
    mutate replicasets/rs/status
      conditions:
      - lastTransitionTime: "2026-01-02T03:04:05Z"
        message: ERROR
        reason: FailedCreate
        status: "True"
        type: ReplicaFailure
      fullyLabeledReplicas: 1
      observedGeneration: 1
      readyReplicas: 1
      replicas: 1
      terminatingReplicas: 0
mutate replicasets/rs/status
  fullyLabeledReplicas: 1
  observedGeneration: 1
  readyReplicas: 1
  replicas: 1
  terminatingReplicas: 0
requeue after 20s
`
	if diff := cmp.Diff(want, fixture.Plan(t, replicaset.New(), v, reconcile.NameKey(rs))); diff != "" {
		t.Errorf("plan (-want +got):\n%s", diff)
	}
}
