package causes

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"

	"kuberow/test/e2e"
)

// serveConcurrently starts a cluster whose controllers race with its clients, and whose times have fractions.
func serveConcurrently(t *testing.T) *cluster {
	t.Helper()
	return serveWith(t, t.TempDir(), "--container-runtime=simulated")
}

// waitFor waits until a query returns true.
func (c *cluster) waitFor(sql string, arguments ...any) {
	c.t.Helper()
	holds := func(context.Context) (bool, error) { return query[bool](c, sql, arguments...)[0], nil }
	e2e.Must(c.t, wait.PollUntilContextTimeout(c.t.Context(), 20*time.Millisecond, 2*time.Minute, true, holds))
}

func TestClientDeletesItsUnscheduledPod(t *testing.T) {
	const pods = 60
	c := serveConcurrently(t)
	c.waitFor(`SELECT count(*) > 0 FROM live WHERE key = '/registry/serviceaccounts/default/default'`)
	for i := range pods {
		c.do("run", "default", fmt.Sprintf(
			"POST pods {metadata: {name: p%d}, spec: {nodeSelector: {a: b}, containers: [{name: c, image: nginx}]}}", i))
	}
	for i := range pods {
		c.send("delete", "DELETE", fmt.Sprintf("/api/v1/namespaces/default/pods/p%d", i), "{}")
	}
	// The collector may finish a deletion that has stalled, but then that request is its cause.
	got := query[string](c, `
		SELECT root.command FROM history AS h JOIN request AS q USING (revision)
			JOIN request AS root ON root.revision = q.origin
		WHERE change = 'deleted' AND object GLOB 'pods/*'`)
	if !slices.Equal(got, slices.Repeat([]string{"delete"}, pods)) {
		t.Errorf("the deletions began with the commands %q", got)
	}
}

func TestDeadlineCountsFromTheJobsStart(t *testing.T) {
	const jobs = 20
	c := serveConcurrently(t)
	for i := range jobs {
		c.do("create", "default", fmt.Sprintf(`POST jobs {metadata: {name: j%d}, spec: {activeDeadlineSeconds: 600,
			template: {spec: {restartPolicy: Never, containers: [{name: c, image: nginx}]}}}}`, i))
	}
	c.waitFor(`SELECT count(*) = ? FROM all_objects WHERE kind = 'Job' AND json ->> '$.status.ready' = 1`, jobs)
	c.advance(601)
	c.waitFor(`SELECT count(*) = ? FROM object_conditions WHERE kind = 'Job' AND type = 'FailureTarget'`, jobs)
	got := query[string](c, `
		SELECT cause.change || ' ' || (cause.object = h.object)
		FROM history AS h JOIN history AS cause ON cause.revision = h.cause_revision
		WHERE h.id IN (SELECT min(id) FROM kv WHERE key GLOB '/registry/jobs/*' AND value GLOB '*FailureTarget*'
			GROUP BY key)`)
	if !slices.Equal(got, slices.Repeat([]string{"created 1"}, jobs)) {
		t.Errorf("want each Job's creation as the cause, got %q", got)
	}
}

func TestMetricsDoNotTurnOffAnAutoscaler(t *testing.T) {
	c := serve(t)
	c.do("deploy", "default", create("deployments", `selector: {matchLabels: {app: w}}, template: {
		metadata: {labels: {app: w}}, spec: {containers: [{name: c, image: nginx, resources: {requests: {cpu: 1}}}]}}`))
	c.do("autoscale", "default", create("horizontalpodautoscalers",
		`maxReplicas: 4, scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: w}`))
	c.advance(120)
	for _, step := range [][2]string{{"scale", "PATCH deployments/w {spec: {replicas: 0}}"}, {"delete", "DELETE deployments/w {}"}} {
		c.do(step[0], "default", step[1])
		c.advance(60)
		got := query[string](c, `
			SELECT concat_ws(', ', root.command, cause_reason)
			FROM history AS h JOIN request AS q USING (revision) JOIN request AS root ON root.revision = q.origin
			WHERE object GLOB 'horizontal*' ORDER BY h.revision DESC LIMIT 1`)
		if got[0] != step[0] {
			t.Errorf("the status after %s is attributed to %s", step[0], got[0])
		}
	}
}
