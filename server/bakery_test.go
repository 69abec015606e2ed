package server_test

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"log/slog"
	"math/big"
	"net/http"
	"net/http/httptest"
	"net/url"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"

	"kuberow/api/auth"
	"kuberow/server"
	"kuberow/server/datadir"
)

// bakery is another API server: it has loaves, and believes whom the ConfigMap extension-apiserver-authentication says.
type bakery struct {
	*httptest.Server
	ca      []byte // PEM, by which it is known
	proxies *x509.CertPool
	asked   chan *http.Request // to /loaves
	gone    chan struct{}      // a watch ended
	left    chan string        // names in namespaces that end
}

func openBakery(t *testing.T) *bakery {
	t.Helper()
	b := &bakery{asked: make(chan *http.Request, 10), gone: make(chan struct{}), left: make(chan string, 1)}
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	template := &x509.Certificate{SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: "bakery"}, DNSNames: []string{"bakery.default.svc"},
		NotAfter: time.Now().Add(time.Hour), IsCA: true, BasicConstraintsValid: true}
	der, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	if err != nil {
		t.Fatal(err)
	}
	b.ca = auth.EncodeCertificate(der)
	b.Server = httptest.NewUnstartedServer(b)
	b.TLS = &tls.Config{ClientAuth: tls.RequestClientCert, Certificates: []tls.Certificate{{Certificate: [][]byte{der}, PrivateKey: key}}}
	b.EnableHTTP2, b.Config.ErrorLog = true, log.New(io.Discard, "", 0)
	b.StartTLS()
	t.Cleanup(b.Close)
	return b
}

// ServeHTTP implements http.Handler.
func (b *bakery) ServeHTTP(w http.ResponseWriter, req *http.Request) {
	if len(req.TLS.PeerCertificates) == 0 {
		http.Error(w, "who are you?", http.StatusUnauthorized)
		return
	}
	proxy := req.TLS.PeerCertificates[0]
	if _, err := proxy.Verify(x509.VerifyOptions{Roots: b.proxies, KeyUsages: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth}}); err != nil || proxy.Subject.CommonName != "front-proxy-client" {
		http.Error(w, fmt.Sprintf("%s is no front proxy: %v", proxy.Subject, err), http.StatusUnauthorized)
		return
	}
	const loaves = "/apis/bread.example.com/v1/namespaces/default/loaves"
	switch {
	case req.URL.Path == "/apis/bread.example.com/v1":
		fmt.Fprint(w, `{"kind":"APIResourceList","apiVersion":"v1","groupVersion":"bread.example.com/v1","resources":[
			{"name":"loaves","singularName":"loaf","namespaced":true,"kind":"Loaf","verbs":["get","list","watch","create","delete"],"shortNames":["lf"]}]}`)
	case req.URL.Path == "/openapi/v2":
		fmt.Fprint(w, `{"swagger":"2.0","info":{"title":"bread","version":"1"},"paths":{"/apis/bread.example.com/v1/loaves":{"get":{"responses":{"200":
			{"description":"OK","schema":{"$ref":"#/definitions/com.example.Loaf"}}}}},"/apis/other/v1/":{}},"definitions":{"com.example.Loaf":{"type":"object"}}}`)
	case strings.HasPrefix(req.URL.Path, "/apis/bread.example.com/v1/namespaces/shop/loaves"):
		b.serveShop(w, req)
	case req.URL.Path != loaves:
		http.NotFound(w, req)
	case req.Header.Get("Upgrade") != "":
		conn, _, _ := http.NewResponseController(w).Hijack()
		defer conn.Close()
		fmt.Fprintf(conn, "HTTP/1.1 101 Switching Protocols\r\nUpgrade: talk\r\nConnection: Upgrade\r\n\r\n%s? ", req.Header.Get("X-Remote-User"))
		_, _ = io.CopyN(conn, conn, 5)
	case req.URL.Query().Get("watch") != "":
		fmt.Fprintln(w, `{"type":"ADDED"}`)
		_ = http.NewResponseController(w).Flush()
		<-req.Context().Done()
		close(b.gone)
	case req.Method == http.MethodPost:
		_, _ = io.Copy(w, req.Body)
	default:
		b.asked <- req
		fmt.Fprint(w, `{"kind":"LoafList","apiVersion":"bread.example.com/v1","metadata":{},"items":[]}`)
	}
}

// serveShop has one loaf until somebody deletes it.
func (b *bakery) serveShop(w http.ResponseWriter, req *http.Request) {
	if req.Method == http.MethodDelete {
		b.left <- req.URL.Path + " by " + req.Header.Get("X-Remote-User")
	}
	if len(b.left) > 0 {
		fmt.Fprint(w, `{"items":[]}`)
		return
	}
	fmt.Fprint(w, `{"items":[{"metadata":{"name":"rye"}}]}`)
}

// oven is a cluster that a bakery belongs to.
type oven struct {
	t       *testing.T
	running *server.Cluster
	dir     string
	config  *rest.Config
	client  kubernetes.Interface
	http    *http.Client
}

func heat(t *testing.T) *oven {
	t.Helper()
	o := &oven{t: t, dir: t.TempDir()}
	config := server.DefaultConfig()
	config.DataDir, config.SecurePort, config.Nodes, config.ContainerRuntime, config.Logger = o.dir, 0, 0, "simulated", slog.New(slog.DiscardHandler)
	var err error
	if o.running, err = server.Start(t.Context(), config); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		o.running.Stop()
		if err := datadir.Check(context.Background(), o.dir, io.Discard); err != nil {
			t.Error(err)
		}
	})
	if o.config, err = clientcmd.BuildConfigFromFlags("", filepath.Join(o.dir, "kubeconfig")); err != nil {
		t.Fatal(err)
	}
	if o.http, err = rest.HTTPClientFor(o.config); err != nil {
		t.Fatal(err)
	}
	o.client = kubernetes.NewForConfigOrDie(o.config)
	return o
}

// do sends a request, and waits until nothing is left to do that it caused.
func (o *oven) do(method, path, body string, headers ...string) (int, string) {
	o.t.Helper()
	req, err := http.NewRequestWithContext(o.t.Context(), method, o.config.Host+path, strings.NewReader(body))
	if err != nil {
		o.t.Fatal(err)
	}
	req.Header.Set("Content-Type", "application/json")
	for i := 0; i+1 < len(headers); i += 2 {
		req.Header.Add(headers[i], headers[i+1])
	}
	resp, err := o.http.Do(req)
	if err != nil {
		o.t.Fatal(err)
	}
	defer resp.Body.Close()
	text, err := io.ReadAll(resp.Body)
	if err != nil {
		o.t.Fatal(err)
	}
	if method != http.MethodGet {
		if err := o.running.Settled(o.t.Context(), o.running.Store().Revision()); err != nil {
			o.t.Fatal(err)
		}
	}
	return resp.StatusCode, string(text)
}

// join registers a bakery, and waits until it has answered.
func (o *oven) join(b *bakery) {
	o.t.Helper()
	trust, err := o.client.CoreV1().ConfigMaps("kube-system").Get(o.t.Context(), "extension-apiserver-authentication", metav1.GetOptions{})
	if err != nil {
		o.t.Fatal(err)
	}
	b.proxies = x509.NewCertPool()
	if !b.proxies.AppendCertsFromPEM([]byte(trust.Data["requestheader-client-ca-file"])) {
		o.t.Fatalf("there is no CA in %v", trust.Data)
	}
	at, _ := url.Parse(b.URL)
	port, _ := strconv.Atoi(at.Port())
	ca, _ := json.Marshal(b.ca)
	for path, body := range map[string]string{
		"/api/v1/namespaces/default/services": `{"metadata":{"name":"bakery"},"spec":{"type":"ExternalName","externalName":"localhost"}}`,
		"/apis/apiregistration.k8s.io/v1/apiservices": fmt.Sprintf(`{"metadata":{"name":"v1.bread.example.com"},"spec":{"group":"bread.example.com","version":"v1",
			"groupPriorityMinimum":17500,"versionPriority":10,"caBundle":%s,"service":{"namespace":"default","name":"bakery","port":%d}}}`, ca, port),
	} {
		if code, text := o.do("POST", path, body); code != 201 {
			o.t.Fatalf("%s: %d %s", path, code, text)
		}
	}
	ctx, cancel := context.WithTimeout(o.t.Context(), 5*time.Minute)
	defer cancel()
	for store := o.running.Store(); ; {
		revision := store.Revision()
		reason, message := o.available()
		if reason == "True Passed" {
			return
		}
		if err := store.Wait(ctx, revision); err != nil {
			o.t.Fatal(reason, message, err)
		}
	}
}

// available is the condition of the bakery's APIService, and its message.
func (o *oven) available() (reason, message string) {
	o.t.Helper()
	_, text := o.do("GET", "/apis/apiregistration.k8s.io/v1/apiservices/v1.bread.example.com", "")
	var s struct {
		Status struct{ Conditions []metav1.Condition }
	}
	if err := json.Unmarshal([]byte(text), &s); err != nil || len(s.Status.Conditions) != 1 {
		o.t.Fatalf("%s %v", text, err)
	}
	c := s.Status.Conditions[0]
	return string(c.Status) + " " + c.Reason, c.Message
}
