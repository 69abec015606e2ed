package trace

import (
	"fmt"
	"testing"

	"kuberow/internal/model/importgaps"
	"kuberow/internal/model/netmodel/modeltest"
)

func TestTargetPortFailsOnlyWithEvidence(t *testing.T) {
	const app = "image: app, ports: [{containerPort: 80, protocol: TCP}]"
	for spec, want := range map[string]Outcome{
		"containers: [{image: nginx}]":                                                          Failed,
		"containers: [{image: app}]":                                                            Unknown,
		"containers: [{" + app + "}]":                                                           Failed,
		"containers: [{" + app + "}, {image: other}]":                                           Unknown,
		"containers: [{" + app + ", readinessProbe: {httpGet: {port: 9090}}}]":                  Unknown,
		"containers: [{image: nginx}], initContainers: [{image: other}]":                        Failed,
		"containers: [{image: nginx}], initContainers: [{image: other, restartPolicy: Always}]": Unknown,
	} {
		checkTargetPort(t, &Snapshot{}, spec, "simulated", want)
		checkTargetPort(t, &Snapshot{}, spec, "docker", Unknown)
		checkTargetPort(t, &Snapshot{portReports: []portReport{{Reason: "UnexpectedPort"}}}, spec, "simulated", Unknown)
	}
}

func checkTargetPort(t *testing.T, s *Snapshot, spec, runtime string, want Outcome) {
	t.Helper()
	_, objects := modeltest.Parse(t, fmt.Sprintf(`pods: [{spec: {%s},
  status: {containerStatuses: [{imageID: "%s://a", containerID: "%[2]s://a", state: {running: {}}}]}}]`, spec, runtime))
	trace := tracer{Snapshot: s}
	trace.checkPodPort(objects.Pods[0], "9090/TCP", 9090)
	if trace.result.Steps[0].Outcome != want {
		t.Errorf("%s on %s: want %s, got\n%s", spec, runtime, want, trace.result)
	}
}

func TestIngressOfAnotherControllerHasNoVerdict(t *testing.T) {
	for ingress, want := range map[string]Outcome{
		"spec: {ingressClassName: other}": Unknown,
		"spec: {ingressClassName: typo}":  Failed,
		"spec: {ingressClassName: bare}, status: {loadBalancer: {ingress: [{ip: 192.0.2.1}]}}": Unknown,
	} {
		model, objects := modeltest.Parse(t, "{ingresses: [{"+ingress+"}], "+
			"ingressClasses: [{metadata: {name: other}, spec: {controller: example.com/other}}]}")
		trace := tracer{Snapshot: &Snapshot{model: model, objects: objects, known: &importgaps.Record{}}}
		ref := trace.local("shop")
		trace.rows = map[string]row{ingressKind.prefix + ref.String(): {object: objects.Ingresses[0]}}
		trace.connectToIngress(ref)
		if trace.result.Steps[0].Outcome != want {
			t.Errorf("%s: want %s, got\n%s", ingress, want, trace.result)
		}
	}
}

func TestPublicNamesAreNotTakenForServices(t *testing.T) {
	_, objects := modeltest.Parse(t, "{namespaces: [{metadata: {name: dev}}], services: [{metadata: {name: web}}]}")
	trace := tracer{Snapshot: &Snapshot{objects: objects}}
	for name, want := range map[string]bool{
		"go.dev": false, "web.org": false, "api.svc.example.com": false,
		"app": true, "web.dev": true, "web.typo": true, "typo.dev.svc": true,
	} {
		if got := trace.looksInternal(name); got != want {
			t.Errorf("looksInternal(%q) = %v", name, got)
		}
	}
}
