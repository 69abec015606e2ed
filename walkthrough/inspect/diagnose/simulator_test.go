package diagnose

import (
	"strings"
	"testing"

	"kuberow/internal/base/screen"
)

const simulatedPod = `{apiVersion: v1, kind: Pod, metadata: {name: p, labels: {app: p}},
  spec: {containers: [{name: c, image: nginx}]},
  status: {phase: Running, conditions: [{type: Ready, status: "True"}],
    containerStatuses: [{name: c, ready: true, imageID: "simulated://nginx", ` + running + `}]}}`

func TestInterruptedContainerBlamesNoWrite(t *testing.T) {
	const job = `{apiVersion: batch/v1, kind: Job, metadata: {name: j}, spec: {backoffLimit: 0},
  status: {conditions: [{type: Failed, status: "True", reason: BackoffLimitExceeded}]}}
---
{apiVersion: v1, kind: Pod,
  metadata: {name: p, ownerReferences: [{apiVersion: batch/v1, kind: Job, name: j, uid: Job/j, controller: true}]},
  spec: {nodeName: n1, restartPolicy: Never, containers: [{name: c}]},
  status: {phase: Failed, containerStatuses: [{name: c, restartCount: 0,
    state: {terminated: {exitCode: 255, reason: Unknown, message: "MESSAGE"}}}]}}`
	for message, want := range map[string]string{
		"The simulator restarted, and cannot continue a script": "a restart of the kuberow server",
		"": "a restart of its node",
	} {
		s := openStore(t)
		s.load(toJSON(t, strings.Replace(job, "MESSAGE", message, 1)))
		got := s.run(Options{}).Text(screen.Screen{})
		if !strings.Contains(got, want) || strings.Contains(got, "alice") || strings.Contains(got, "kubectl logs") {
			t.Errorf("want only %q as the cause in:\n%s", want, got)
		}
	}
}

func TestUnexpectedPortWithdrawsTheGuess(t *testing.T) {
	objects := []string{simulatedPod, document("v1", "Service", "s",
		"spec: {selector: {app: p}, ports: [{port: 80, targetPort: 8080}]}")}
	if causesFor(t, objects) == "" {
		t.Error("without the Event, the finding is missing")
	}
	if got := causesFor(t, append(objects, event("Pod/p", "UnexpectedPort", "Port 8080/TCP is open", ""))); got != "" {
		t.Error(got)
	}
}

func TestReadyModeQualifiesTheAllClear(t *testing.T) {
	for _, c := range []struct {
		mode, pod  string
		isAllClear bool
	}{
		{"ready", simulatedPod, false},
		{"full", simulatedPod, true},
		{"ready", strings.Replace(simulatedPod, "simulated://", "docker://", 1), true},
	} {
		s := openStore(t)
		s.load(toJSON(t, c.pod))
		s.MustExec(`INSERT INTO setting (name, value) VALUES ('pod-simulation', ?)`, c.mode)
		for _, o := range []Options{{}, {Namespace: "default"}, {Key: "/registry/pods/default/p"}} {
			if report := s.run(o); report.IsAllClear() != c.isAllClear {
				t.Errorf("in %s mode, with %+v:\n%s", c.mode, o, report.Text(screen.Screen{}))
			}
		}
		if report := s.run(Options{Namespace: "other"}); !report.IsAllClear() {
			t.Errorf("without pods:\n%s", report.Text(screen.Screen{}))
		}
	}
}
