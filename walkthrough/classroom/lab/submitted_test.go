package lab

import (
	"strings"
	"testing"
)

func TestWorkThroughSQLIsTheStudents(t *testing.T) {
	l := labOf(t, "kubectl create deployment heron --image=nginx:1.27", `
names: {heron: [otter, lynx]}
criteria:
  - {name: scaled, points: 1, as: APP, expect: {kind: Deployment, spec: {replicas: 3}}}
  - {name: pods, points: 1, expect: {count: 3, of: {kind: Pod, metadata: {labels: {app: APP}}}}}
right:
  - kuberow sql "UPDATE deployments SET replicas = 3"
`, "")
	var out strings.Builder
	if err := l.Try(t.Context(), "", &out); err != nil {
		t.Errorf("%v\n%s", err, &out)
	}
}

// Each answer is submitted while its pod is ready, as the criterion about the container's state confirms.
func TestPodThatIsReadyBetweenCrashesEarnsNoPoints(t *testing.T) {
	l := labOf(t, "kubectl create service clusterip web --tcp=80", `
podSimulation: full
criteria:
  - {name: running, points: 1, expect: {kind: Pod, status: {containerStatuses: [{state: {running: {present: true}}}]}}}
  - {name: pod, points: 1, expect: {kind: Pod, status: {conditions: [{type: Ready, status: "True"}]}}}
  - {name: container, points: 1, expect: {kind: Pod, status: {containerStatuses: [{ready: true}]}}}
  - {name: replicas, points: 1, expect: {kind: Deployment, status: {readyReplicas: 1}}}
  - {name: available, points: 1, expect: {kind: Deployment, status: {conditions: [{type: Available, status: "True"}]}}}
  - {name: endpoints, points: 1, expect: {kind: Endpoints, metadata: {name: web}, subsets: [{addresses: {count: 1}}]}}
right:
  - kubectl create deployment web --image=busybox:1.37 -- sh -c 'sleep 200; exit 1'
  - |
    kubectl create deployment web --image=nginx:1.27
    kuberow clock +2m
    kubectl exec deployment/web -- nginx -s quit
    kuberow clock +10s
wrong:
  - type: |
      kubectl create deployment web --image=busybox:1.37 -- sh -c 'sleep 200; exit 1'
      kuberow clock +210s
    red: &all [pod, container, replicas, available, endpoints, query, backends]
  - type: |
      kubectl create deployment web --image=busybox:1.37 -- sh -c 'sleep 200'
      kuberow clock +440s
    red: *all
`, `SELECT 'query' AS criterion, 1 AS points, EXISTS (SELECT * FROM owned_pods WHERE ready) AS passed
	UNION ALL SELECT 'backends', 1, EXISTS (SELECT * FROM service_backends WHERE service = 'web' AND ready)`)
	var out strings.Builder
	if err := l.Try(t.Context(), "", &out); err != nil {
		t.Errorf("%v\n%s", err, &out)
	}
	must(t, l.Try(t.Context(), "wrong1", &out))
	expectText(t, "the feedback", out.String(), "does not count as ready until its container busybox has run for 6m4")
}
