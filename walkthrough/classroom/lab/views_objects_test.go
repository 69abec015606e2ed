package lab

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"kuberow/walkthrough/inspect/sqlshell"
)

const sampleWorkload = `---
apiVersion: apps/v1
kind: %s
metadata: {name: %s, labels: {sample: workload}}
spec:
  selector: {matchLabels: {app: %[2]s}}
  template:
    metadata: {labels: {app: %[2]s}}
    spec: {containers: [{name: app, image: nginx}]}
`

func TestViewsOfWorkloadsAndBindings(t *testing.T) {
	var setup []byte
	for _, kind := range []string{"DaemonSet", "Deployment", "ReplicaSet", "StatefulSet"} {
		setup = fmt.Appendf(setup, sampleWorkload, kind, strings.ToLower(kind))
	}
	l := &Lab{Name: "sample", spec: spec{PodSimulation: "full"}, files: map[string][]byte{
		"task.md":    []byte("# Sample"),
		"setup.yaml": setup,
		"setup.txt":  []byte("kubectl create rolebinding ben --clusterrole=view --user=ben"),
	}}
	d, err := l.Begin(t.Context(), "ada", "")
	must(t, err)
	defer func() { must(t, d.Close()) }()
	var out strings.Builder
	sql, err := sqlshell.Open(filepath.Join(d.Cluster().DataDir(), "cluster.db"), &out)
	must(t, err)
	defer func() { must(t, sql.Close()) }()
	sql.Format = "csv"
	sql.NoHeader = true
	const (
		ready     = `SELECT sum(ready) FROM lab_objects WHERE json ->> '$.metadata.labels.sample' IS NOT NULL`
		unchanged = `SELECT unchanged FROM lab_objects WHERE ref = 'RoleBinding default/ben'`
		drifted   = `SELECT count(*) FROM template_drift`
	)
	for _, step := range []struct {
		command, query string
		want           int
	}{
		{"label rolebinding ben note=harmless", unchanged, 1},
		{"delete rolebinding ben", ready, 4},
		{"create rolebinding ben --clusterrole=cluster-admin --user=ben", unchanged, 0},
		{"label pods --all note=harmless", drifted, 0},
		{"debug statefulset-0 --image=busybox -- true", drifted, 0},
		{"set image pods --all app=ngnix", drifted, 4},
		{"wait pods --all --for=condition=Ready=false --timeout=2m", ready, 0},
		{"set image replicaset/replicaset app=ngnix", drifted, 3}, // the same edit in both
		{"delete pods --all --now", drifted, 0},
		{"set env replicaset/replicaset A=1", drifted, 1},
		{"delete pods -l app=replicaset --now", drifted, 0},
		{"run stray --image=httpd", drifted, 0},
		{"label pod stray app=replicaset", drifted, 1}, // it displaces the pod that is not ready
	} {
		must(t, typeLine(t.Context(), d, "kubectl "+step.command))
		out.Reset()
		must(t, sql.Run(t.Context(), step.query))
		if got := strings.TrimSpace(out.String()); got != fmt.Sprint(step.want) {
			t.Errorf("after kubectl %s: got %s, want %d from %s", step.command, got, step.want, step.query)
		}
	}
}
