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
	canary.Config.ConnState = func(net.Conn, http.ConnState) { t.Error("the server connected to the host") }
	canary.StartTLS()
	defer canary.Close()
	config := testConfig(t.TempDir())
	config.Isolated = true
	c := mustStart(t, config)
	api := rawAPIOf(t, c)

	api.create("/api/v1/namespaces/default/services",
		`{metadata: {name: host}, spec: {type: ExternalName, externalName: localhost}}`)
	api.create("/apis/apiregistration.k8s.io/v1/apiservices", fmt.Sprintf(`{metadata: {name: v1.a.example},
  spec: {group: a.example, version: v1, groupPriorityMinimum: 1, versionPriority: 1, insecureSkipTLSVerify: true,
    service: {namespace: default, name: host, port: %d}}}`, canary.Listener.Addr().(*net.TCPAddr).Port))
	api.await("/apis/apiregistration.k8s.io/v1/apiservices/v1.a.example", "is isolated")

	api.create("/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations", fmt.Sprintf(`{
  metadata: {name: host}, webhooks: [{name: a.b.example, clientConfig: {url: %q},
    sideEffects: None, admissionReviewVersions: [v1],
    rules: [{operations: [CREATE], apiGroups: [""], apiVersions: [v1], resources: [secrets]}]}]}`, canary.URL))
	secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Name: "a"}}
	_, err := clientOf(t, c).CoreV1().Secrets("default").Create(t.Context(), secret, metav1.CreateOptions{})
	if err == nil || !strings.Contains(err.Error(), "is isolated") {
		t.Errorf("a webhook with a URL: got %v", err)
	}
}
