package importer

import (
	"strings"
	"testing"
)

func TestRemovedVersions(t *testing.T) {
	const template = "template: {metadata: {labels: {a: b}}}"
	cases := []struct{ version, kind, fields, path, want string }{
		{"extensions/v1beta1", "Deployment", "spec: {" + template + "}", "spec.selector", `{"matchLabels":{"a":"b"}}`},
		{"extensions/v1beta1", "DaemonSet", "spec: {" + template + "}", "spec.updateStrategy.type", "OnDelete"},
		{"apps/v1beta2", "StatefulSet", "spec: {" + template + "}", "spec.updateStrategy.type", "RollingUpdate"},
		{"batch/v1beta1", "CronJob", "spec: {schedule: '@daily'}", "apiVersion", "batch/v1"},
		{"policy/v1beta1", "PodDisruptionBudget", "spec: {minAvailable: 1, selector: {}}",
			"spec", `{"minAvailable":1}`},
		{"extensions/v1beta1", "Ingress", "spec: {backend: {serviceName: s, servicePort: 80}}",
			"spec.defaultBackend", `{"service":{"name":"s","port":{"number":80}}}`},
		{"networking.k8s.io/v1beta1", "Ingress",
			"spec: {rules: [{http: {paths: [{backend: {serviceName: s, servicePort: web}}]}}]}",
			"spec.rules[0].http.paths[0]",
			`{"pathType":"ImplementationSpecific","backend":{"service":{"name":"s","port":{"name":"web"}}}}`},
		{"autoscaling/v2beta1", "HorizontalPodAutoscaler",
			"spec: {metrics: [{type: Pods, pods: {metricName: m, targetAverageValue: 5}}]}",
			"spec.metrics[0].pods", `{"metric":{"name":"m"},"target":{"type":"AverageValue","averageValue":"5"}}`},
		{"discovery.k8s.io/v1beta1", "EndpointSlice", "endpoints: [{topology: {kubernetes.io/hostname: w}}]",
			"endpoints[0].nodeName", "w"},
	}
	var input strings.Builder
	for i, c := range cases {
		input.WriteString("--- {apiVersion: " + c.version + ", kind: " + c.kind +
			", metadata: {name: o" + string(rune('a'+i)) + "}, " + c.fields + "}\n")
	}
	input.WriteString("--- {apiVersion: policy/v1beta1, kind: PodSecurityPolicy, metadata: {name: strict}}\n")
	imported, log := runImport(t, Options{Files: saved(t, input.String())})
	contains(t, log, "removed API version (9)", "not served:\n  PodSecurityPolicy strict")
	if strings.Contains(log, "Dropped") {
		t.Errorf("fields were lost:\n%s", log)
	}
	for i, c := range cases {
		query := "SELECT value ->> '$." + c.path + "' FROM kv WHERE key LIKE '%/o" + string(rune('a'+i)) + "'"
		if got := rows(t, imported, query); got != c.want {
			t.Errorf("%s %s: %s is %s, want %s", c.version, c.kind, c.path, got, c.want)
		}
	}
}
