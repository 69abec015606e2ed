package hostnet

import (
	"io"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"slices"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"kuberow/internal/model/netmodel"
	"kuberow/internal/model/netmodel/modeltest"
)

const retriedRoute = `
gatewayClasses: [{metadata: {name: c}, spec: {controllerName: kuberow.dev/gateway}}]
gateways:
- metadata: {name: g, namespace: a, uid: g}
  spec: {gatewayClassName: c, listeners: [{name: http, protocol: HTTP, port: 80}]}
services:
- metadata:
    name: g-kuberow
    namespace: a
    labels: {service.kubernetes.io/service-proxy-name: kuberow-gateway}
    ownerReferences: [{uid: g, controller: true}]
  spec: {clusterIP: 10.96.1.1}
- metadata: {namespace: a, name: web}
  spec: {clusterIP: 10.96.1.2, ports: [{port: 80, protocol: TCP}]}
endpointSlices:
- metadata: {namespace: a, labels: {kubernetes.io/service-name: web}}
  ports: [{port: 80}]
  endpoints: [{addresses: [10.0.0.1]}, {addresses: [10.0.0.2]}]
routes:
- kind: HTTPRoute
  metadata: {name: r, namespace: a}
  spec:
    parentRefs: [{name: g}]
    rules: [{backendRefs: [{name: web, port: 80}], retry: {attempts: 2, codes: [503], backoff: 1s}}]
`

const (
	refusedAttempt = -1
	resetAttempt   = -2
)

// scriptedBackend gives each attempt the next of its outcomes.
type scriptedBackend struct {
	outcomes      []int
	hosts, bodies []string
}

func (b *scriptedBackend) RoundTrip(r *http.Request) (*http.Response, error) {
	outcome := b.outcomes[len(b.hosts)]
	b.hosts = append(b.hosts, r.URL.Host)
	b.bodies = append(b.bodies, string(must(io.ReadAll(r.Body))))
	switch outcome {
	case refusedAttempt:
		return nil, connectError{syscall.ECONNREFUSED}
	case resetAttempt:
		return nil, syscall.ECONNRESET
	}
	return &http.Response{StatusCode: outcome, Body: http.NoBody}, nil
}

func TestRetry(t *testing.T) {
	model, _ := modeltest.Parse(t, retriedRoute)
	entry, _ := model.Entry(netip.MustParseAddrPort("10.96.1.1:80"))
	for name, c := range map[string]struct {
		body     string
		outcomes []int // the client must get the last
	}{
		"success":             {"order", []int{200}},
		"refused, then 503":   {"order", []int{refusedAttempt, 503, 200}},
		"attempts run out":    {"order", []int{503, 503, 503}},
		"another status":      {"order", []int{500}},
		"reset after sending": {"order", []int{resetAttempt}},
		"large body":          {strings.Repeat("x", maxRetriedBody+1), []int{503}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				began := time.Now()
				request := httptest.NewRequestWithContext(t.Context(), http.MethodPost, "/", strings.NewReader(c.body))
				decision := new(netmodel.Balancer).Decide(model, netmodel.Request{Entry: entry, URL: request.URL}, began)
				backend := &scriptedBackend{outcomes: c.outcomes}
				got := resetAttempt
				if response, err := (retryingTransport{backend, &decision}).RoundTrip(request); err == nil {
					got = response.StatusCode
					_ = response.Body.Close()
				}
				retries := len(c.outcomes) - 1
				if got != c.outcomes[retries] || time.Since(began) != time.Duration(retries)*time.Second {
					t.Errorf("got %d after %v", got, time.Since(began))
				}
				if !slices.Equal(backend.bodies, slices.Repeat([]string{c.body}, retries+1)) {
					t.Errorf("the %d attempts did not each get the body", len(backend.bodies))
				}
				if len(slices.Compact(slices.Clone(backend.hosts))) != len(backend.hosts) {
					t.Errorf("a retry went to the same endpoint: %v", backend.hosts)
				}
			})
		})
	}
}
