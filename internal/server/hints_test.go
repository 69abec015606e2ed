package server

import (
	"slices"
	"testing"
)

func TestEachHintFollowsItsOwnController(t *testing.T) {
	objects := []struct{ controller, path, body string }{
		{"ingress", "/apis/networking.k8s.io/v1/namespaces/default/ingresses", `{metadata: {name: a},
  spec: {ingressClassName: missing, defaultBackend: {service: {name: a, port: {number: 80}}}}}`},
		{"volume-provisioner", "/apis/storage.k8s.io/v1/storageclasses", `{metadata: {name: a}, provisioner: other}`},
		{"host-ports", "/api/v1/namespaces/default/services",
			`{metadata: {name: a}, spec: {type: NodePort, ports: [{port: 80}]}}`},
	}
	for _, enabled := range [][]string{{"ingress", "volume-provisioner"}, {"host-ports"}} {
		config := testConfig(t.TempDir())
		config.Controllers = enabled
		api := rawAPIOf(t, mustStart(t, config))
		for _, o := range objects {
			request := api.Post().AbsPath(o.path).SetHeader("User-Agent", "kubectl")
			result := request.SetHeader("Content-Type", "application/yaml").Body([]byte(o.body)).Do(t.Context())
			must(t, result.Error())
			want := slices.Contains(enabled, o.controller)
			if got := result.Warnings(); (len(got) > 0) != want {
				t.Errorf("%s with %s: got %v, want a hint: %t", o.path, enabled, got, want)
			}
		}
	}
}
