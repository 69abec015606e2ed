package manifestgrade_test

// The grader's shortcuts, each compared with the long way.

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"kuberow/api/simulate"
	"kuberow/server"
	"kuberow/walkthrough/classroom/play"
)

// openDesk returns a deterministic cluster in which the manifests have run for a minute.
func openDesk(t *testing.T, ownsProcess bool, manifests string) *play.Desk {
	d, err := play.Open(t.Context(), play.Options{
		Dir: t.TempDir(), PodSimulation: server.SimulateFull, Restricted: true, OwnsProcess: ownsProcess,
		Config: func(c *server.Config) {
			c.Deterministic = "lab"
			c.Isolated = true
			c.UnsafeNoFsync = true
		},
	})
	must(t, err)
	t.Cleanup(func() { must(t, d.Close()) })
	writeTree(t, d.Dir(), tree{"app.yaml": manifests, "name.txt": "{.metadata.name}"})
	if output, status, err := d.Type(t.Context(), "kubectl apply -f app.yaml"); err != nil || status != 0 {
		t.Fatal(output, err)
	}
	must(t, server.Advance(d.Cluster(), time.Minute))
	return d
}

func queryText(t *testing.T, d *play.Desk, query string) (text string) {
	must(t, d.Database().GetContext(t.Context(), &text, query))
	return text
}

func TestKubectlInProcessEqualsAProcess(t *testing.T) {
	for _, name := range new(play.Desk).Target().Unset() {
		t.Setenv(name, "")
	}
	inside := openDesk(t, true, shopAnswer(t))
	outside := openDesk(t, false, shopAnswer(t))
	var typeInside func(line string) string
	compare := func(lines ...string) {
		for _, line := range lines {
			got := typeInside(line)
			if want := fmt.Sprintln(outside.Type(t.Context(), line)); got != want {
				t.Errorf("%s:\n got %s\nwant %s", line, got, want)
			}
		}
	}
	typeInside = func(line string) string { return fmt.Sprintln(inside.Type(t.Context(), line)) }
	compare( // these need the working directory, or kubectl's own handling of flags
		"kubectl get -f app.yaml -o name", "kubectl get ns shop -o jsonpath-file=name.txt",
		"kubectl delete pod a --grace-period=long", "kubectl get pods --help", "kubectl logs -n shop deployment/web",
	)
	typeInside = func(line string) string { // the others must work without the program, which the desks share
		program := inside.Program("kubectl")
		must(t, os.Rename(program, program+".hidden"))
		defer func() { must(t, os.Rename(program+".hidden", program)) }()
		return fmt.Sprintln(inside.Type(t.Context(), line))
	}
	compare(
		"kubectl get pods,services -A -o wide", "kubectl get pods", "kubectl get pod missing", "kubectl get typo",
		"kubectl get endpoints -n shop -o 'jsonpath={.items[*].subsets}'", "kubectl get secrets --as nobody",
		"kubectl exec -n shop deployment/web -- curl -sS localhost", "kubectl exec -n shop deployment/web",
		"kubectl exec -n shop deployment/web -- sh -c 'exit 3'", "kubectl exec -n shop deployment/web -- cat missing",
		"kubectl delete pods --all -n shop --wait=false", "kubectl delete configmap missing --ignore-not-found",
		"kubectl get pods -n shop --show-labels",
	)
	const requestsSQL = `SELECT group_concat(printf('%d %s %s %s %s', at, user, agent, command, session), char(10))
		FROM request`
	if got, want := queryText(t, inside, requestsSQL), queryText(t, outside, requestsSQL); got != want {
		t.Errorf("the requests differ:\n got %s\nwant %s", got, want)
	}
}

func TestClusterAtRestWritesOnlyHeartbeats(t *testing.T) {
	const wait = 5 * time.Minute
	const lastWriteSQL = `SELECT max(mod_revision) FROM kv
		WHERE key NOT GLOB '/registry/leases/*' AND key NOT GLOB '/registry/minions/*'`
	web := func(container string) string { return workloadOf("Deployment", container) }
	annotated := strings.Replace(workloadOf("Pod", "image: nginx"),
		"name: web,", "name: web, annotations: {"+simulate.ExitAfter+": 3m},", 1)
	limited := strings.Replace(workloadOf("Pod", "image: nginx"), "spec: {", "spec: {activeDeadlineSeconds: 200, ", 1)
	for name, c := range map[string]struct {
		manifests string
		rests     bool
	}{
		"example":        {shopAnswer(t), true},
		"passing probe":  {web("image: nginx, livenessProbe: {httpGet: {port: 80}}"), true},
		"long sleep":     {web(scriptOf("sleep 3600")), true},
		"short sleep":    {web(scriptOf("sleep 200")), false},
		"late probe":     {web("image: nginx, livenessProbe: {tcpSocket: {port: 81}, initialDelaySeconds: 200}"), false},
		"scheduled Job":  {fmt.Sprintf(lateCronJob, 4), false},
		"annotated exit": {annotated, false},
		"deadline":       {limited, false},
	} {
		t.Run(name, func(t *testing.T) {
			d := openDesk(t, false, c.manifests)
			rests := server.RestsFor(d.Cluster(), wait)
			before := queryText(t, d, lastWriteSQL)
			must(t, server.Advance(d.Cluster(), wait))
			if isUnchanged := queryText(t, d, lastWriteSQL) == before; rests != c.rests || isUnchanged != c.rests {
				t.Errorf("RestsFor is %t, and the cluster is unchanged: %t; want %t", rests, isUnchanged, c.rests)
			}
		})
	}
}
