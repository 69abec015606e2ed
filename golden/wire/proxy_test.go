package wire_test

import (
	"compress/gzip"
	"context"
	"encoding/json"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"

	"kuberow/golden/wire"
	"kuberow/server"
	"kuberow/server/datadir"
)

// witness keeps what it is told.
type witness struct {
	mu     sync.Mutex
	events []wire.Event
	ended  []wire.Exchange
}

func (w *witness) Began(*wire.Exchange)             {}
func (w *witness) Headed(*wire.Exchange)            {}
func (w *witness) Frame(*wire.Exchange, wire.Frame) {}

func (w *witness) Event(_ *wire.Exchange, e wire.Event) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.events = append(w.events, e)
}

func (w *witness) Ended(e *wire.Exchange) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.ended = append(w.ended, *e)
}

func (w *witness) last(t *testing.T) wire.Exchange {
	t.Helper()
	w.mu.Lock()
	defer w.mu.Unlock()
	if len(w.ended) == 0 {
		t.Fatal("nothing was told")
	}
	return w.ended[len(w.ended)-1]
}

// listen puts a proxy before a cluster, and gives what the kubeconfig for its client says.
func listen(t *testing.T) (*wire.Proxy, *witness, *rest.Config) {
	t.Helper()
	_, config := start(t)
	w := &witness{}
	p, err := wire.Open(config, w)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { p.Close() })
	text, err := p.Kubeconfig()
	if err != nil {
		t.Fatal(err)
	}
	for _, user := range config.AuthInfos {
		if len(user.ClientKeyData) == 0 || strings.Contains(string(text), "client-key") {
			t.Errorf("the user should have a key, and the command none:\n%s", text)
		}
	}
	client, err := clientcmd.RESTConfigFromKubeConfig(text)
	if err != nil {
		t.Fatal(err)
	}
	return p, w, client
}

func ask(t *testing.T, client *http.Client, address string, header ...string) *http.Response {
	t.Helper()
	req, err := http.NewRequestWithContext(t.Context(), http.MethodGet, address, nil)
	if err != nil {
		t.Fatal(err)
	}
	for i := 0; i < len(header); i += 2 {
		req.Header.Set(header[i], header[i+1])
	}
	resp, err := client.Do(req)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { resp.Body.Close() })
	return resp
}

// The client speaks HTTP/2 and is who the kubeconfig's certificate says; a token of its own goes first; without the password nobody passes.
func TestTheClientIsWhoItWas(t *testing.T) {
	p, _, config := listen(t)
	client, err := rest.HTTPClientFor(config)
	if err != nil {
		t.Fatal(err)
	}
	if resp := ask(t, client, config.Host+"/api/v1/secrets"); resp.StatusCode != http.StatusOK || resp.ProtoMajor != 2 {
		t.Errorf("as the kubeconfig's user: %s %s", resp.Proto, resp.Status)
	}
	if resp := ask(t, http.DefaultClient, p.Address()+"/api/v1/secrets"); resp.StatusCode != http.StatusOK {
		t.Errorf("without a kubeconfig: %s", resp.Status)
	}
	if resp := ask(t, http.DefaultClient, p.Address()+"/api/v1/secrets", "Authorization", "Bearer stranger"); resp.StatusCode != http.StatusUnauthorized {
		t.Errorf("with another token: %s", resp.Status)
	}
	address := p.Address()
	if resp := ask(t, http.DefaultClient, address[:strings.LastIndex(address, "/")]+"/api/v1/secrets"); resp.StatusCode != http.StatusProxyAuthRequired {
		t.Errorf("without the password: %s", resp.Status)
	}
}

// What is compressed reaches the client as it was sent, and is read all the same.
func TestACompressedAnswerIsReadAlong(t *testing.T) {
	p, w, config := listen(t)
	long := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Name: "long"}, Data: map[string]string{"text": strings.Repeat("all work and no play ", 20_000)}}
	if _, err := kubernetes.NewForConfigOrDie(config).CoreV1().ConfigMaps("default").Create(t.Context(), long, metav1.CreateOptions{}); err != nil {
		t.Fatal(err)
	}
	resp := ask(t, http.DefaultClient, p.Address()+"/api/v1/namespaces/default/configmaps", "Accept-Encoding", "gzip")
	z, err := gzip.NewReader(resp.Body)
	if err != nil {
		t.Fatal(err)
	}
	body, err := io.ReadAll(z)
	if err != nil {
		t.Fatal(err)
	}
	if e := w.last(t); string(e.Answer.Body) != string(body) || !json.Valid(body) || e.Answer.Size >= int64(len(body)) {
		t.Errorf("read along %d bytes of %d, that were sent as %d", len(e.Answer.Body), len(body), e.Answer.Size)
	}
}

// An event of a watch is told before the client has it, in JSON and in protobuf.
func TestAnEventIsToldBeforeTheClientHasIt(t *testing.T) {
	for _, media := range []string{"application/json", "application/vnd.kubernetes.protobuf"} {
		_, w, config := listen(t)
		config.ContentType = media
		configMaps := kubernetes.NewForConfigOrDie(config).CoreV1().ConfigMaps("default")
		list, err := configMaps.List(t.Context(), metav1.ListOptions{})
		if err != nil {
			t.Fatal(err)
		}
		patience := int64(60)
		watch, err := configMaps.Watch(t.Context(), metav1.ListOptions{ResourceVersion: list.ResourceVersion, FieldSelector: "metadata.name=new", TimeoutSeconds: &patience})
		if err != nil {
			t.Fatal(err)
		}
		if _, err := configMaps.Create(t.Context(), &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Name: "new"}}, metav1.CreateOptions{}); err != nil {
			t.Fatal(err)
		}
		if err := configMaps.Delete(t.Context(), "new", metav1.DeleteOptions{}); err != nil {
			t.Fatal(err)
		}
		for i, want := range []string{"ADDED", "DELETED"} {
			got := <-watch.ResultChan()
			w.mu.Lock()
			if len(w.events) <= i || w.events[i].Type != want || string(got.Type) != want || w.events[i].Object == nil {
				t.Errorf("%s: the client has %s, told were %v", media, got.Type, w.events)
			}
			w.mu.Unlock()
		}
		watch.Stop()
	}
}

func TestProxySizeLimits(t *testing.T) {
	p, err := wire.Open(stubServer(t), &witness{})
	if err != nil {
		t.Fatal(err)
	}
	defer p.Close()
	response := ask(t, http.DefaultClient, p.Address()+"/api", "X-Large", strings.Repeat("x", 1<<20+8<<10))
	if response.StatusCode != http.StatusRequestHeaderFieldsTooLarge {
		t.Errorf("large header: %s", response.Status)
	}
	body := strings.Repeat("x", 64<<20+1)
	for _, length := range []int64{int64(len(body)), -1} {
		req, err := http.NewRequestWithContext(t.Context(), "POST", p.Address()+"/api", strings.NewReader(body))
		if err != nil {
			t.Fatal(err)
		}
		req.ContentLength = length
		req.Header.Set("Expect", "100-continue")
		response, err := http.DefaultClient.Do(req)
		if err != nil {
			t.Fatal(err)
		}
		response.Body.Close()
		if response.StatusCode != http.StatusRequestEntityTooLarge {
			t.Errorf("Content-Length %d: %s", length, response.Status)
		}
	}
}

// stubServer accepts every request.
func stubServer(t *testing.T) *clientcmdapi.Config {
	server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body)
	}))
	t.Cleanup(server.Close)
	return &clientcmdapi.Config{
		Clusters: map[string]*clientcmdapi.Cluster{"stub": {Server: server.URL}},
		Contexts: map[string]*clientcmdapi.Context{"stub": {Cluster: "stub"}}, CurrentContext: "stub",
	}
}

// start runs a cluster, and gives its kubeconfig, whose user has a client certificate.
func start(t *testing.T) (*server.Cluster, *clientcmdapi.Config) {
	t.Helper()
	config := server.DefaultConfig()
	config.DataDir = t.TempDir()
	config.SecurePort = 0
	config.ContainerRuntime = "simulated"
	config.Logger = slog.New(slog.DiscardHandler)
	running, err := server.Start(t.Context(), config)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := running.Stop(); err != nil {
			t.Error(err)
		}
		if err := datadir.Check(context.Background(), config.DataDir, io.Discard); err != nil {
			t.Error(err)
		}
	})
	kubeconfig, err := clientcmd.LoadFromFile(filepath.Join(config.DataDir, "kubeconfig"))
	if err != nil {
		t.Fatal(err)
	}
	return running, kubeconfig
}
