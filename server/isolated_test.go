package server

import (
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func TestIsolatedClusterDoesNotConnectToTheHost(t *testing.T) {
	canary := httptest.NewUnstartedServer(nil)
	listener, err := net.Listen("tcp", "127.0.0.2:0")
	if err == nil { // macOS has only one loopback address
		must(t, canary.Listener.Close())
		canary.Listener = listener
	}
	address := canary.Listener.Addr().(*net.TCPAddr)
	canary.Config.ConnState = func(net.Conn, http.ConnState) { t.Error("the server connected to the host") }
	canary.StartTLS()
	defer canary.Close()
	config := testConfig(t.TempDir())
	config.Isolated = true
	config.Controllers = []string{"*"}
	config.ClusterCIDR = "127.0.0.0/30" // the only pod gets the canary's address
	c := mustStart(t, config)
	api := rawAPIOf(t, c)

	api.create("/api/v1/namespaces/default/services",
		fmt.Sprintf(`{metadata: {name: host}, spec: {type: ExternalName, externalName: %q}}`, address.IP))
	api.create("/apis/apiregistration.k8s.io/v1/apiservices", fmt.Sprintf(`{metadata: {name: v1.a.example},
  spec: {group: a.example, version: v1, groupPriorityMinimum: 1, versionPriority: 1, insecureSkipTLSVerify: true,
    service: {namespace: default, name: host, port: %d}}}`, address.Port))
	api.await("/apis/apiregistration.k8s.io/v1/apiservices/v1.a.example", "is isolated")

	api.create("/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations", fmt.Sprintf(`{
  metadata: {name: host}, webhooks: [{name: a.b.example, clientConfig: {url: %q},
    sideEffects: None, admissionReviewVersions: [v1],
    rules: [{operations: [CREATE], apiGroups: [""], apiVersions: [v1], resources: [secrets]}]}]}`, canary.URL))
	secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Name: "a"}}
	_, err = clientOf(t, c).CoreV1().Secrets("default").Create(t.Context(), secret, metav1.CreateOptions{})
	if err == nil || !strings.Contains(err.Error(), "is isolated") {
		t.Errorf("a webhook with a URL: got %v", err)
	}

	const crds = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions"
	api.create(crds, fmt.Sprintf(`{metadata: {name: jars.b.example}, spec: {
  group: b.example, scope: Cluster, names: {plural: jars, kind: Jar},
  versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}},
    {name: v2, served: true, storage: false, schema: {openAPIV3Schema: {type: object}}}],
  conversion: {strategy: Webhook, webhook: {conversionReviewVersions: [v1], clientConfig: {url: %q}}}}}`, canary.URL))
	api.await("/apis/b.example/v2/jars", "JarList")
	jar := []byte(`{"apiVersion": "b.example/v2", "kind": "Jar", "metadata": {"name": "a"}}`)
	err = api.Post().AbsPath("/apis/b.example/v2/jars").Body(jar).Do(t.Context()).Error()
	if err == nil || !strings.Contains(err.Error(), "is isolated") {
		t.Errorf("a conversion webhook: got %v", err)
	}

	const pods = "/api/v1/namespaces/default/pods"
	api.await("/api/v1/namespaces/default/serviceaccounts", `"name":"default"`)
	api.create(pods, `{metadata: {name: web}, spec: {containers: [{name: web, image: nginx}]}}`)
	api.await(pods+"/web", "127.0.0.2")
	_, err = api.Get().AbsPath(fmt.Sprintf("%s/web:%d/proxy/", pods, address.Port)).DoRaw(t.Context())
	if err == nil {
		t.Error("a closed port of a pod responded")
	}
}
