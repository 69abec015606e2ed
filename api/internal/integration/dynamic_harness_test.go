package integration

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"math/big"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"sync"
	"testing"
	"time"

	admissionv1 "k8s.io/api/admission/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/managedfields"

	"kuberow/api"
	"kuberow/api/admission"
	"kuberow/api/admission/dynamic"
	"kuberow/api/apitest"
	"kuberow/api/kinds/builtin"
)

// certificate makes one for the names under which the webhook is called.
func certificate(t *testing.T) (*tls.Config, string) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	template := &x509.Certificate{SerialNumber: big.NewInt(1), NotAfter: time.Now().Add(time.Hour), IsCA: true, BasicConstraintsValid: true,
		DNSNames: []string{"hook.ns.svc"}, IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)}}
	der, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	if err != nil {
		t.Fatal(err)
	}
	bundle := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})
	return &tls.Config{Certificates: []tls.Certificate{{Certificate: [][]byte{der}, PrivateKey: key}}}, base64.StdEncoding.EncodeToString(bundle)
}

// cluster is an API server with its plugins, and a webhook that answers as the test says.
type cluster struct {
	*apitest.Server
	t    *testing.T
	hook *httptest.Server
	// bundle is the hook's certificate, as a configuration has it.
	bundle string

	mu     sync.Mutex
	asked  []*admissionv1.AdmissionRequest
	answer func(path string, r *admissionv1.AdmissionRequest) *admissionv1.AdmissionResponse // nil allows
}

func startWithAdmission(t *testing.T, audit *api.Audit) *cluster {
	return startWithPlugins(t, nil, func(config *api.Config) { config.Audit = audit })
}

// startWithPlugins enables optional plugins, and lets change alter the configuration.
func startWithPlugins(t *testing.T, enable []string, change func(*api.Config)) *cluster {
	c := &cluster{t: t}
	c.hook = httptest.NewUnstartedServer(http.HandlerFunc(c.serve))
	c.hook.TLS, c.bundle = certificate(t)
	c.hook.StartTLS()
	t.Cleanup(c.hook.Close)
	c.Server = apitest.StartWithoutViews(t, builtin.Resources(), func(config *api.Config) {
		var err error
		change(config)
		config.Connect = http.NotFoundHandler()
		config.Admission, err = admission.Default(admission.Options{Source: config.Store, Enable: enable, Dynamic: dynamic.Config{
			Registry: config.Registry, Network: c, Reader: c, Authorizer: apitest.Anything{}, Types: func(gvk schema.GroupVersionKind) managedfields.TypeConverter { return c.SchemaOf(gvk) },
		}})
		if err != nil {
			t.Fatal(err)
		}
	})
	c.must("POST", "/api/v1/namespaces", `{"metadata":{"name":"ns","labels":{"team":"a"}}}`)
	return c
}

// Get and List are the server's own: the plugins are made before it.
func (c *cluster) Get(ctx context.Context, gr schema.GroupResource, namespace, name string) (runtime.Object, error) {
	return c.Reader().Get(ctx, gr, namespace, name)
}

func (c *cluster) List(ctx context.Context, gr schema.GroupResource, namespace string, s labels.Selector) ([]runtime.Object, error) {
	return c.Reader().List(ctx, gr, namespace, s)
}

// ResolveEndpoint knows one Service: the webhook.
func (c *cluster) ResolveEndpoint(namespace, name string, port int32) (*url.URL, error) {
	if namespace != "ns" || name != "hook" || port != 443 {
		return nil, fmt.Errorf("service %q not found", name)
	}
	return &url.URL{Scheme: "https", Host: c.hook.Listener.Addr().String()}, nil
}

func (c *cluster) Dial(ctx context.Context, network, address string) (net.Conn, error) {
	return (&net.Dialer{}).DialContext(ctx, network, address)
}

func (c *cluster) serve(w http.ResponseWriter, req *http.Request) {
	review := &admissionv1.AdmissionReview{}
	if err := json.NewDecoder(req.Body).Decode(review); err != nil {
		c.t.Errorf("webhook reads: %v", err)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.asked = append(c.asked, review.Request)
	answer := &admissionv1.AdmissionResponse{Allowed: true}
	if c.answer != nil {
		answer = c.answer(strings.TrimPrefix(req.URL.Path, "/"), review.Request)
	}
	answer.UID = review.Request.UID
	_ = json.NewEncoder(w).Encode(admissionv1.AdmissionReview{TypeMeta: review.TypeMeta, Response: answer})
}

// seen gives what the webhook was asked since the last time.
func (c *cluster) seen() []*admissionv1.AdmissionRequest {
	c.mu.Lock()
	defer c.mu.Unlock()
	out := c.asked
	c.asked = nil
	return out
}

func (c *cluster) must(method, path, body string, headers ...string) string {
	c.t.Helper()
	code, answer := c.Do(method, path, body, append([]string{"Content-Type", "application/json"}, headers...)...)
	if code >= 300 {
		c.t.Fatalf("%s %s: %d %s", method, path, code, answer)
	}
	return answer
}

// refused wants a refusal, and gives its status.
func (c *cluster) refused(method, path, body string, headers ...string) metav1.Status {
	c.t.Helper()
	_, answer := c.Do(method, path, body, append([]string{"Content-Type", "application/json"}, headers...)...)
	s := metav1.Status{}
	if err := json.Unmarshal([]byte(answer), &s); err != nil || s.Status != metav1.StatusFailure {
		c.t.Fatalf("%s %s was not refused: %s", method, path, answer)
	}
	return s
}

const configurations = "/apis/admissionregistration.k8s.io/v1/"

// webhook registers a webhook. more are fields beside the usual ones.
func (c *cluster) webhook(kind, name, rules, more string) {
	c.t.Helper()
	c.must("POST", configurations+strings.ToLower(kind)+"s", fmt.Sprintf(`{"apiVersion":"admissionregistration.k8s.io/v1","kind":%q,"metadata":{"name":%q},
		"webhooks":[{"name":"%s.example.com","admissionReviewVersions":["v1"],"sideEffects":"None","rules":[%s]%s,
		"clientConfig":{"url":"%s/%s","caBundle":%q}}]}`, kind, name, name, rules, more, c.hook.URL, name, c.bundle))
}

func patch(text string) *admissionv1.AdmissionResponse {
	return &admissionv1.AdmissionResponse{Allowed: true, Patch: []byte(text), PatchType: new(admissionv1.PatchTypeJSONPatch)}
}
