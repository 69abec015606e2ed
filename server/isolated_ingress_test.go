package server

import (
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"testing"

	"kuberow/server/hostnet"
)

func TestIsolatedIngressDoesNotConnectToTheHost(t *testing.T) {
	canary := httptest.NewUnstartedServer(nil)
	canary.Config.ConnState = func(net.Conn, http.ConnState) { t.Error("the server connected to the host") }
	canary.Start()
	defer canary.Close()
	address := canary.Listener.Addr().(*net.TCPAddr)
	config := testConfig(t.TempDir())
	config.Isolated = true
	config.Controllers = []string{"*"}
	c := mustStart(t, config)
	c.AllowURLs()
	api := rawAPIOf(t, c)

	const ingresses = "/apis/networking.k8s.io/v1/namespaces/default/ingresses"
	api.create("/api/v1/namespaces/default/services", fmt.Sprintf(`{metadata: {name: host},
  spec: {type: ExternalName, externalName: %q, ports: [{port: %d}]}}`, address.IP, address.Port))
	api.create(ingresses, fmt.Sprintf(`{metadata: {name: host},
  spec: {ingressClassName: kuberow, defaultBackend: {service: {name: host, port: {number: %d}}}}}`, address.Port))
	api.await(ingresses+"/host", `"ip"`)
	body, err := api.Post().AbsPath(URLsPath).Param("ingress", "host").DoRaw(t.Context())
	must(t, err)
	var urls []hostnet.URL
	must(t, json.Unmarshal(body, &urls))

	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, urls[0].URL, nil)
	must(t, err)
	response, err := http.DefaultClient.Do(request)
	must(t, err)
	must(t, response.Body.Close())
	if response.StatusCode != http.StatusServiceUnavailable {
		t.Errorf("got %s, want 503", response.Status)
	}
}
