package server

import (
	"regexp"
	"slices"
	"testing"

	"k8s.io/client-go/rest"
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

func TestHostedHintsNeedNoAccessToTheHost(t *testing.T) {
	needsHost := regexp.MustCompile(`the host|127\.0\.0\.1|kuberow (serve|docs docker)`)
	for _, hosted := range []bool{false, true} {
		config := testConfig(t.TempDir())
		config.Controllers = []string{"*"}
		config.Deterministic = "1"
		config.Interactive = true
		config.Hosted = hosted
		api := rawAPIOf(t, mustStart(t, config))
		create := func(path, spec string) *rest.Request {
			body := []byte("{metadata: {generateName: a}, spec: " + spec + "}")
			return api.Post().AbsPath(path).SetHeader("Content-Type", "application/yaml").Body(body)
		}
		for name, request := range map[string]*rest.Request{
			"node port":     create(defaultNamespace+"services", "{type: NodePort, ports: [{port: 80}]}"),
			"load balancer": create(defaultNamespace+"services", "{type: LoadBalancer, ports: [{port: 80}]}"),
			"ingress": create("/apis/networking.k8s.io/v1/namespaces/default/ingresses",
				"{defaultBackend: {service: {name: a, port: {number: 80}}}}"),
			"large request": api.podRequest("large", "image: nginx, resources: {requests: {cpu: 8}}"),
			"unknown image": api.podRequest("unknown", "image: example.com/shop:2"),
		} {
			if hint := api.hintsFor(name, request); hint == "" || needsHost.MatchString(hint) == hosted {
				t.Errorf("%s, hosted: %t: got the hint %q", name, hosted, hint)
			}
		}
	}
}
