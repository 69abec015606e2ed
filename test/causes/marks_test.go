package causes

import (
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"

	"kuberow/test/e2e"
)

// expectOutput runs a kuberow command, and matches its output with a regular expression.
func (c *cluster) expectOutput(pattern string, arguments ...string) {
	c.t.Helper()
	out, err := exec.Command(e2e.Kuberow(c.t), append(arguments, "--data-dir", c.dir)...).CombinedOutput()
	if err != nil || !regexp.MustCompile(pattern).Match(out) {
		c.t.Errorf("kuberow %q: %v, want %s in:\n%s", arguments, err, pattern, out)
	}
}

// The random test would also pass if every cause were marked as inferred. Here each must be certain, and have its reason.
func TestReasonsAndCertainCauses(t *testing.T) {
	c := serve(t)
	const cronJob = `schedule: "* * * * *", jobTemplate: {spec: {ttlSecondsAfterFinished: 5, ` + task + `}}`
	const autoscaler = `maxReplicas: 9, scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: w}`
	firstChoice := regexp.MustCompile(`<(.*?)\|.*?>`)
	for _, command := range [][2]string{
		{"config", "POST configmaps {metadata: {name: w}}"},
		{"crash", create("statefulsets", crasher)},
		{"deploy", create("deployments", server)},
		{"autoscale", create("horizontalpodautoscalers", autoscaler)},
		{"cron", create("cronjobs", cronJob)},
		{"harmless", "PATCH cronjobs/w {spec: {failedJobsHistoryLimit: 5}}"},
		{"harmless", "PATCH configmaps/w {data: {a: b}}"},
		{"harmless", "PATCH horizontalpodautoscalers/w {spec: {maxReplicas: 2}}"},
		{"load", "PATCH pods/1 {metadata: {annotations: {kuberow.dev/simulate-cpu: 900m}}}"},
	} {
		request := firstChoice.ReplaceAllString(command[1], "$1")
		c.do(command[0], "default", strings.ReplaceAll(request, "app: w", "app: "+command[0]))
	}
	c.advance(90)
	c.do("raise", "default", "PATCH horizontalpodautoscalers/w {spec: {maxReplicas: 3}}")
	got := query[string](c, `
		SELECT DISTINCT concat_ws(', ', root.command, h.agent, cause_reason, iif(h.cause_inferred, 'inferred', NULL))
		FROM history AS h JOIN request AS q USING (revision) JOIN request AS root ON root.revision = q.origin
		WHERE cause_reason IS NOT NULL AND object NOT GLOB 'horizontal*' AND object NOT GLOB 'events/*'
			OR h.path GLOB '*/scale' ORDER BY 1`)
	want := []string{
		"autoscale, horizontal-pod-autoscaler-controller, metrics",
		"crash, kubelet, container exited",
		"cron, cronjob-controller, schedule",
		"cron, kubelet, container exited",
		"cron, ttl-after-finished-controller, deadline",
		"raise, horizontal-pod-autoscaler-controller",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got:\n%swant:\n%s", lines(got), lines(want))
	}
	c.expectOutput(`cronjob-controller +Job \S+ \(schedule\)`, "ripple", "cronjob/w")
	c.expectOutput(`← \d+ \(container exited\)`, "history", "pod/w-0")
	scaled := query[string](c, `SELECT name FROM why WHERE resource = 'pods' AND cause_reason = 'metrics'`)
	c.expectOutput(`deployments/default/w .*\(metrics\).*\n.* with autoscale`, "why", "pod/"+scaled[0])
}

func TestScheduleKeepsItsCauseAfterARestart(t *testing.T) {
	c := serve(t)
	const job = `jobTemplate: {spec: {template: {spec: {restartPolicy: Never, containers: [{name: c, image: busybox}]}}}}`
	c.do("cron", "default", create("cronjobs", `schedule: "0 0 1 6 *", `+job))
	c.do("reschedule", "default", `PATCH cronjobs/w {spec: {schedule: "* * * * *"}}`)
	c.do("harmless", "default", "PATCH cronjobs/w {spec: {failedJobsHistoryLimit: 5}}")
	c.server.Kill()
	c = serveIn(t, c.dir)
	c.advance(70)
	c.expectOutput(`with reschedule .*\(inferred\)`, "why", "job/"+query[string](c, `SELECT name FROM jobs`)[0])
}

func TestRippleEndsWithAMissedDeadline(t *testing.T) {
	c := serve(t)
	c.do("deploy", "default", create("deployments", "progressDeadlineSeconds: 20, "+strings.ReplaceAll(server, "<0|8>", "0")))
	c.advance(15)
	c.do("break", "default", `PATCH deployments/w {spec: {template: {spec: {containers: [{name: c, image: "nginx:typo"}]}}}}`)
	c.advance(30)
	c.expectOutput(`rollout timed out \(deadline\)[^(\n]*\n`, "ripple")
}

func TestRunOfAClientIsOneCommand(t *testing.T) {
	c := serve(t)
	write := func(agent string, forwardedFor ...string) {
		e2e.Must(t, c.client.Post().Namespace("default").Resource("configmaps").SetHeader("User-Agent", agent).
			SetHeader("Content-Type", "application/json").Body([]byte(`{"metadata":{"generateName":"c"}}`)).
			SetHeader("X-Forwarded-For", forwardedFor...).Do(t.Context()).Error())
	}
	write("script/1")
	write("script/1")
	c.expectOutput(`^One run of script, 2 rows`, "ripple")
	c.advance(10)
	write("script/1")
	write("script/1")
	c.expectOutput(`^One create by script, 1 row`, "ripple")
	write("Helm/4.2.0")
	c.advance(10)
	write("Helm/4.2.0")
	c.expectOutput(`^One run of Helm, 2 rows`, "ripple")
	write("Helm/4.2.0", "127.0.0.1")
	c.expectOutput(`^One create by Helm, 1 row`, "ripple")
}

func TestImpersonatedWriteStartsARipple(t *testing.T) {
	c := serve(t)
	e2e.Must(t, c.client.Post().Namespace("default").Resource("configmaps").SetHeader("User-Agent", "Helm/4.2.0").
		SetHeader("Impersonate-User", "system:serviceaccount:default:ci").SetHeader("Impersonate-Group", "system:masters").
		SetHeader("Content-Type", "application/json").Body([]byte(`{"metadata":{"name":"c"}}`)).Do(t.Context()).Error())
	c.expectOutput(`^One \w+ \w+ Helm`, "ripple")
}

func TestWhySaysThatACauseIsCompacted(t *testing.T) {
	c := serve(t)
	c.do("deploy", "default", create("deployments", "replicas: 0, "+strings.ReplaceAll(server, "<0|8>", "0")))
	c.do("scale", "default", "PATCH deployments/w {spec: {replicas: 1}}")
	c.expectOutput(``, "compact", query[string](c, `SELECT current_revision FROM store`)[0])
	c.expectOutput(`deployments/default/w .*compacted`, "why", "pod/"+query[string](c, `SELECT name FROM pods`)[0])
}

func TestProbeIsAReason(t *testing.T) {
	c := serve(t)
	c.do("run", "default", `POST pods {metadata: {name: w}, spec: {containers: [{name: c, image: busybox,
		command: [sh, -c, "touch /ok; sleep 60; rm /ok; sleep 60; touch /ok; sleep 999"],
		readinessProbe: {exec: {command: [cat, /ok]}}}]}}`)
	c.advance(150)
	c.expectOutput(`Running, ready.*\n.*Running, not ready \(probe\).*\n.*Running, ready \(probe\)`, "ripple")
}

func TestRepairIsFollowedByARetry(t *testing.T) {
	c := serve(t)
	c.do("deploy", "default", create("deployments", `selector: {matchLabels: {app: w}}, template: {
		metadata: {labels: {app: w}}, spec: {serviceAccountName: w, containers: [{name: c, image: nginx}]}}`))
	c.advance(20)
	c.do("repair", "default", "POST serviceaccounts {metadata: {name: w}}")
	c.expectOutput(`retr(y|ied)`, "ripple")
	c.advance(70)
	c.expectOutput(`replicaset-controller retried a failed write`, "ripple")
	retried := query[string](c, `SELECT object FROM history WHERE cause_reason = 'retry'`)
	if len(retried) != 1 || !strings.HasPrefix(retried[0], "pods/") {
		t.Errorf("retried: %q, want only the pod", retried)
	}
	c.do("harmless", "default", "POST configmaps {metadata: {name: w}}")
	c.expectOutput(`No controller reacted`, "ripple")
}
