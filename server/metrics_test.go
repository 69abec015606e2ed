package server

import (
	"context"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
)

// rawAPI sends requests as the administrator.
type rawAPI struct {
	t *testing.T
	rest.Interface
}

func rawAPIOf(t *testing.T, c *Cluster) rawAPI {
	t.Helper()
	config, err := clientcmd.BuildConfigFromFlags("", c.Kubeconfig())
	must(t, err)
	config.QPS = -1
	return rawAPI{t, kubernetes.NewForConfigOrDie(config).RESTClient()}
}

func (a rawAPI) create(path, body string) {
	a.t.Helper()
	req := a.Post().AbsPath(path).SetHeader("Content-Type", "application/yaml").Body([]byte(body))
	must(a.t, req.Do(a.t.Context()).Error())
}

// await reads path until the response, successful or not, contains want.
func (a rawAPI) await(path, want string) {
	a.t.Helper()
	var body []byte
	contains := func(context.Context) (bool, error) {
		body, _ = a.Get().RequestURI(path).DoRaw(a.t.Context())
		return strings.Contains(string(body), want), nil
	}
	if wait.PollUntilContextTimeout(a.t.Context(), 20*time.Millisecond, 2*time.Minute, true, contains) != nil {
		a.t.Fatalf("GET %s: got %s, want %s", path, body, want)
	}
}

// register makes a test server the aggregated server of version v1beta1 of a group.
func (a rawAPI) register(group string, handler http.HandlerFunc) {
	a.t.Helper()
	server := httptest.NewUnstartedServer(handler)
	server.Config.ErrorLog = log.New(io.Discard, "", 0)
	server.StartTLS()
	a.t.Cleanup(server.Close)
	a.create("/api/v1/namespaces/default/services",
		`{metadata: {name: adapter}, spec: {type: ExternalName, externalName: localhost}}`)
	a.create(apiServices, fmt.Sprintf(`{metadata: {name: v1beta1.%[1]s}, spec: {group: %[1]s, version: v1beta1,
		groupPriorityMinimum: 100, versionPriority: 100, insecureSkipTLSVerify: true,
		service: {namespace: default, name: adapter, port: %d}}}`, group, server.Listener.Addr().(*net.TCPAddr).Port))
	a.await(apiServices+"/v1beta1."+group, "Passed")
}

const apiServices = "/apis/apiregistration.k8s.io/v1/apiservices"

// All requests go to a follower, which has neither a kubelet nor the results of availability checks.
func TestInstalledMetricsServerTakesOver(t *testing.T) {
	t.Parallel()
	_, invited := first(t).invite(t, "second")
	follower, err := startMember(t.Context(), t.TempDir(), invited)
	must(t, err)
	t.Cleanup(func() { _ = follower.Stop() })
	api := rawAPIOf(t, follower)
	api.await("/apis/metrics.k8s.io/v1/nodes", "NodeMetricsList")

	api.register("metrics.k8s.io", func(w http.ResponseWriter, _ *http.Request) {
		_, _ = io.WriteString(w, `{"resources": [{"name": "installed", "kind": "Installed"}]}`)
	})
	api.await("/apis/metrics.k8s.io/v1beta1/nodes", "installed")
	api.await("/apis/metrics.k8s.io/v1/nodes", "not found")
	api.await("/apis/metrics.k8s.io", `"preferredVersion":{"groupVersion":"metrics.k8s.io/v1beta1"`)
	_, _, err = clientOf(t, follower).ServerGroupsAndResources()
	must(t, err)

	must(t, api.Delete().AbsPath(apiServices, "v1beta1.metrics.k8s.io").Do(t.Context()).Error())
	api.await("/apis/metrics.k8s.io/v1beta1/nodes", "NodeMetricsList")
}

func TestMetricsAreAbsentWithoutTheirController(t *testing.T) {
	t.Parallel()
	config := testConfig(t.TempDir())
	config.Controllers = []string{"-*"}
	api := rawAPIOf(t, mustStart(t, config))
	api.await("/apis/metrics.k8s.io", "not found")
	api.await("/apis/metrics.k8s.io/v1beta1/pods", "not found")
}

func TestAutoscalerReadsAnAdapter(t *testing.T) {
	t.Parallel()
	config := testConfig(t.TempDir())
	config.Controllers = []string{"horizontalpodautoscaling"}
	api := rawAPIOf(t, mustStart(t, config))
	api.register("external.metrics.k8s.io", func(w http.ResponseWriter, r *http.Request) {
		switch r.Header.Get("X-Remote-User") + " " + r.URL.Query().Get("labelSelector") {
		case "system:serviceaccount:kube-system:horizontal-pod-autoscaler queue=busy":
			_, _ = io.WriteString(w, `{"items": [{"value": "10"}, {"value": "20"}]}`)
		case "system:serviceaccount:kube-system:horizontal-pod-autoscaler queue=hung":
			<-api.t.Context().Done()
		case "system:kube-aggregator ":
		default:
			http.Error(w, `{"kind": "Status", "message": "no such queue"}`, http.StatusNotFound)
		}
	})
	const deployments = "/apis/apps/v1/namespaces/default/deployments"
	const autoscalers = "/apis/autoscaling/v2/namespaces/default/horizontalpodautoscalers"
	for _, name := range []string{"hung", "typo", "busy"} {
		api.create(deployments, fmt.Sprintf(`{metadata: {name: %[1]s}, spec: {selector: {matchLabels: {a: %[1]s}},
			template: {metadata: {labels: {a: %[1]s}}, spec: {containers: [{name: c, image: nginx}]}}}}`, name))
		api.create(autoscalers, fmt.Sprintf(`{metadata: {name: %[1]s}, spec: {maxReplicas: 9,
			scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: %[1]s},
			metrics: [{type: External, external: {metric: {name: length, selector: {matchLabels: {queue: %[1]s}}},
			target: {type: AverageValue, averageValue: 10}}}]}}`, name))
	}
	api.await(deployments+"/busy/scale", `"spec":{"replicas":3}`)
	api.await(autoscalers+"/typo", "unable to fetch metrics from external metrics API: no such queue")
}
