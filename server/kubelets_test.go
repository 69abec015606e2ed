package server

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"net/url"
	"path/filepath"
	"strings"
	"testing"

	admissionv1 "k8s.io/api/admission/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/httpstream" //nolint:staticcheck // client-go's dialers return its types
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/client-go/tools/portforward"
	"k8s.io/client-go/tools/remotecommand"
	"k8s.io/client-go/transport/spdy"
	"k8s.io/client-go/util/cert"
)

const webPod = "/api/v1/namespaces/default/pods/web"

func (a rawAPI) patch(path, body string) {
	a.t.Helper()
	must(a.t, a.Patch(types.MergePatchType).AbsPath(path).Body([]byte(body)).Do(a.t.Context()).Error())
}

// addWorker registers a node whose kubelet is on a loopback port.
func (a rawAPI) addWorker(name string, port int) {
	a.t.Helper()
	a.create("/api/v1/nodes", fmt.Sprintf(`{metadata: {name: %s,
  annotations: {volumes.kubernetes.io/controller-managed-attach-detach: "true"}},
  status: {addresses: [{type: InternalIP, address: 127.0.0.1}], daemonEndpoints: {kubeletEndpoint: {Port: %d}}}}`,
		name, port))
}

// addWebPod creates a running pod on the node w. The server gets no route to it, so nothing leaves this machine.
func addWebPod(t *testing.T, c *Cluster, kubeletPort int) rawAPI {
	t.Helper()
	c.api.pods.Kubelets.Routes = func() ([]netip.Prefix, error) { return nil, nil }
	api := rawAPIOf(t, c)
	api.addWorker("w", kubeletPort)
	api.create("/api/v1/namespaces/default/serviceaccounts", `{metadata: {name: default}}`)
	api.create("/api/v1/namespaces/default/pods",
		`{metadata: {name: web}, spec: {nodeName: w, containers: [{name: c, image: web}]}}`)
	api.patch(webPod+"/status", `{"status": {"phase": "Running", "podIP": "192.0.2.12"}}`)
	return api
}

// leaveLoopback gives the node w an address that nodes/proxy accepts. All connections still go to loopback.
func leaveLoopback(c *Cluster, api rawAPI) {
	c.api.pods.Kubelets.Dial = func(ctx context.Context, network, address string) (net.Conn, error) {
		_, port, _ := net.SplitHostPort(address)
		return (&net.Dialer{}).DialContext(ctx, network, net.JoinHostPort("127.0.0.1", port))
	}
	api.patch("/api/v1/nodes/w/status", `{"status": {"addresses": [{"type": "InternalIP", "address": "192.0.2.10"}]}}`)
}

func target(t *testing.T, c *Cluster, path string) (*rest.Config, *url.URL) {
	t.Helper()
	config, err := clientcmd.BuildConfigFromFlags("", c.Kubeconfig())
	must(t, err)
	u, err := url.Parse(config.Host + path)
	must(t, err)
	return config, u
}

// streamBoth runs exec or attach over SPDY and over a WebSocket, and checks the output followed by the error.
func streamBoth(t *testing.T, c *Cluster, path, want string) {
	t.Helper()
	config, u := target(t, c, webPod+path+"&stdin=1&stdout=1")
	overSPDY, err := remotecommand.NewSPDYExecutor(config, http.MethodPost, u)
	must(t, err)
	overWebSocket, err := remotecommand.NewWebSocketExecutor(config, http.MethodGet, u.String())
	must(t, err)
	for _, executor := range []remotecommand.Executor{overSPDY, overWebSocket} {
		var out bytes.Buffer
		streams := remotecommand.StreamOptions{Stdin: strings.NewReader("input"), Stdout: &out}
		err := executor.StreamWithContext(t.Context(), streams)
		if got := fmt.Sprint(out.String(), "; ", err); !strings.Contains(got, want) {
			t.Errorf("%s with %T: got %q, want %q", path, executor, got, want)
		}
	}
}

func forwardBoth(t *testing.T, c *Cluster) {
	t.Helper()
	config, u := target(t, c, webPod+"/portforward")
	transport, upgrader, err := spdy.RoundTripperFor(config)
	must(t, err)
	tunneled, err := portforward.NewSPDYOverWebsocketDialer(u, config)
	must(t, err)
	direct := spdy.NewDialer(upgrader, &http.Client{Transport: transport}, http.MethodPost, u)
	for _, dialer := range []httpstream.Dialer{direct, tunneled} {
		conn, _, err := dialer.Dial(portforward.PortForwardProtocolV1Name)
		must(t, err)
		var data httpstream.Stream
		for _, kind := range []string{corev1.StreamTypeError, corev1.StreamTypeData} {
			data, err = conn.CreateStream(http.Header{"Streamtype": {kind}, "Port": {"80"}, "Requestid": {"0"}})
			must(t, err)
		}
		_, err = io.WriteString(data, "GET /")
		must(t, err)
		if got, err := io.ReadAll(data); !bytes.HasSuffix(got, []byte("from the pod")) {
			t.Errorf("port forwarding with %T: got %q, %v", dialer, got, err)
		}
		must(t, conn.Close())
	}
}

func TestServerReachesKubeletsAndPods(t *testing.T) {
	t.Parallel()
	c := startWith(t, t.TempDir(), "--container-runtime=none --controllers=resource-metrics --kubelet-timeout=1m")
	api := addWebPod(t, c, startKubelet(t, c))
	for path, want := range map[string]string{
		webPod + "/log?tailLines=3&follow=true": "log follow=true&tailLines=3",
		webPod + "/log?previous=true":           `"no previous container","reason":"BadRequest"`,
		webPod + ":80/proxy/":                   "from the pod",
		webPod + ":81/proxy/":                   "connect to pod default/web on node w: error forwarding port 81",
		webPod + "/log?timestamps=true":         "returned status 302",
		"/api/v1/nodes/w/proxy/whoami":          "address not allowed",
		"/api/v1/nodes/w:1/proxy/":              "address not allowed",

		"/apis/metrics.k8s.io/v1beta1/nodes/w":                     `"usage":{"cpu":"900m","memory":"1Gi"}`,
		"/apis/metrics.k8s.io/v1beta1/namespaces/default/pods/web": `"usage":{"cpu":"250m","memory":"2Mi"}`,
	} {
		api.await(path, want)
	}
	leaveLoopback(c, api)
	whoami := api.Get().AbsPath("/api/v1/nodes/w/proxy/whoami")
	got, err := whoami.SetHeader("Authorization", "Bearer x").DoRaw(t.Context())
	if want := `CN=kube-apiserver-kubelet-client ""`; string(got) != want {
		t.Errorf("the kubelet saw %s, %v; want %s", got, err, want)
	}
	streamBoth(t, c, "/exec?command=cat&command=-n", "cat -n < input; command terminated with exit code 7")
	streamBoth(t, c, "/attach?", "input; <nil>")
	forwardBoth(t, c)

	c.api.pods.Kubelets.Dial = func(_ context.Context, network, address string) (net.Conn, error) {
		return nil, fmt.Errorf("dial %s %s", network, address)
	}
	c.api.pods.Kubelets.Routes = func() ([]netip.Prefix, error) {
		return []netip.Prefix{netip.MustParsePrefix("192.0.2.0/24")}, nil
	}
	for ip, want := range map[string]string{
		"192.0.2.12": "dial tcp 192.0.2.12:80", "127.0.0.1": "is not allowed", "": "has no IP address",
	} {
		pod := &corev1.Pod{Status: corev1.PodStatus{PodIP: ip}}
		if _, err := c.api.pods.Router.Dial(t.Context(), pod, "tcp", 80); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("dial a pod at %q: got %v, want %s", ip, err, want)
		}
	}
}

func TestErrorsNameTheUnreachableNode(t *testing.T) {
	t.Parallel()
	hung, err := net.Listen("tcp", "127.0.0.1:0") // never accepts
	must(t, err)
	t.Cleanup(func() { must(t, hung.Close()) })
	c := startWith(t, t.TempDir(), "--container-runtime=none --controllers=resource-metrics --kubelet-timeout=100ms")
	api := addWebPod(t, c, hung.Addr().(*net.TCPAddr).Port)
	leaveLoopback(c, api)
	const want = "node w is unreachable"
	for _, path := range []string{
		webPod + "/log", webPod + ":80/proxy/", "/api/v1/nodes/w/proxy/healthz", "/apis/metrics.k8s.io/v1beta1/nodes",
	} {
		api.await(path, want)
	}
	streamBoth(t, c, "/exec?command=ls", want)
}

func TestKubeletsAreVerifiedOnRequest(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	must(t, startWith(t, dir, "--container-runtime=none").Stop())
	c := startWith(t, dir, "--kubelet-timeout=1m --kubelet-certificate-authority="+filepath.Join(dir, "pki", "ca.crt"))
	api := addWebPod(t, c, startKubelet(t, c))
	api.await(webPod+"/log", "node w is unreachable: tls: failed to verify certificate")
	api.await(webPod+"/log?insecureSkipTLSVerifyBackend=true", "log ")
}

func TestATunnelDoesNotWaitForAHungRuntime(t *testing.T) {
	t.Parallel()
	kubelet := httptest.NewUnstartedServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		<-r.Context().Done()
	}))
	kubelet.Config.ErrorLog = log.New(io.Discard, "", 0)
	kubelet.StartTLS()
	t.Cleanup(kubelet.Close)
	c := startWith(t, t.TempDir(), "--container-runtime=none --kubelet-timeout=300ms")
	addWebPod(t, c, kubelet.Listener.Addr().(*net.TCPAddr).Port).await(webPod+":80/proxy/", "node w is unreachable")
}

func TestAWebhookIsReachedThroughTheKubelet(t *testing.T) {
	t.Parallel()
	certificate, key, err := cert.GenerateSelfSignedCertKey("hook.default.svc", nil, nil)
	must(t, err)
	pair, err := tls.X509KeyPair(certificate, key)
	must(t, err)
	hook := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var review admissionv1.AdmissionReview
		if json.NewDecoder(r.Body).Decode(&review) == nil {
			denied := &metav1.Status{Message: "the pod denies " + review.Request.Name}
			review.Request, review.Response = nil, &admissionv1.AdmissionResponse{UID: review.Request.UID, Result: denied}
			w.Header().Set("Content-Type", "application/json")
			_ = json.NewEncoder(w).Encode(review)
		}
	}))
	hook.TLS = &tls.Config{Certificates: []tls.Certificate{pair}}
	hook.StartTLS()
	t.Cleanup(hook.Close)

	c := startWith(t, t.TempDir(), "--container-runtime=none --kubelet-timeout=1m")
	api := addWebPod(t, c, mockKubelet{https: hook.Listener.Addr().String()}.start(t, c))
	api.create("/api/v1/namespaces/default/services", `{metadata: {name: hook}, spec: {ports: [{port: 443}]}}`)
	api.create("/api/v1/namespaces/default/endpoints", `{metadata: {name: hook},
  subsets: [{addresses: [{ip: 192.0.2.12, targetRef: {kind: Pod, name: web}}], ports: [{port: 443}]}]}`)
	api.create("/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations", fmt.Sprintf(
		`{metadata: {name: hook}, webhooks: [{name: deny.hook.test, sideEffects: None, timeoutSeconds: 30,
  admissionReviewVersions: [v1], clientConfig: {service: {namespace: default, name: hook}, caBundle: %s},
  rules: [{apiGroups: [""], apiVersions: [v1], resources: [secrets], operations: [CREATE]}]}]}`,
		base64.StdEncoding.EncodeToString(certificate)))
	for _, name := range []string{"first", "second"} { // the second uses the same connection
		secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Name: name}}
		_, err := clientOf(t, c).CoreV1().Secrets("default").Create(t.Context(), secret, metav1.CreateOptions{})
		if want := "the pod denies " + name; !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}

func TestTheAutoscalerReadsTheKubelets(t *testing.T) {
	t.Parallel()
	const sets = "/apis/apps/v1/namespaces/default/replicasets"
	c := startWith(t, t.TempDir(),
		"--container-runtime=none --kubelet-timeout=1m --controllers=resource-metrics,horizontalpodautoscaling")
	api := addWebPod(t, c, startKubelet(t, c))
	api.patch(webPod, `{"metadata": {"labels": {"app": "web"}}}`)
	api.patch(webPod+"/status", `{"status": {"startTime": "2020-01-01T00:00:00Z",
		"conditions": [{"type": "Ready", "status": "True", "lastTransitionTime": "2020-01-01T00:00:00Z"}]}}`)
	api.create(sets, `{metadata: {name: web}, spec: {replicas: 1, selector: {matchLabels: {app: web}},
  template: {metadata: {labels: {app: web}}, spec: {containers: [{name: c, image: web}]}}}}`)
	api.patch(sets+"/web/status", `{"status": {"replicas": 1}}`)
	api.create("/apis/autoscaling/v2/namespaces/default/horizontalpodautoscalers", `{metadata: {name: web}, spec: {
  scaleTargetRef: {apiVersion: apps/v1, kind: ReplicaSet, name: web}, maxReplicas: 9,
  metrics: [{type: Resource, resource: {name: cpu, target: {type: AverageValue, averageValue: 100m}}}]}}`)
	api.await(sets+"/web", `"spec":{"replicas":3,`) // the pod uses 250m
}
