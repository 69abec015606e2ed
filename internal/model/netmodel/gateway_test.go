package netmodel_test

import (
	"net/netip"
	"net/textproto"
	"net/url"
	"slices"
	"testing"
	"time"

	"kuberow/internal/model/netmodel"
	"kuberow/internal/model/netmodel/modeltest"
)

// Each rule redirects with a status of its own.
const listenerObjects = `
gatewayClasses: [{metadata: {name: c}, spec: {controllerName: kuberow.dev/gateway}}]
gateways:
- metadata: {name: g, namespace: ns, uid: g}
  spec:
    gatewayClassName: c
    listeners:
    - {name: exact, protocol: HTTPS, port: 443, hostname: a.test, tls: {certificateRefs: [{name: s}]}}
    - {name: wildcard, protocol: HTTPS, port: 443, hostname: "*.test", tls: {certificateRefs: [{name: s}]}}
    - {name: other, protocol: HTTPS, port: 8443, hostname: a.test, tls: {certificateRefs: [{name: s}]}}
    - {name: any, protocol: HTTPS, port: 8443, tls: {certificateRefs: [{name: s}]}}
    - {name: plain, protocol: HTTP, port: 80, hostname: a.test}
    - {name: plain-any, protocol: HTTP, port: 80}
services:
- metadata:
    name: g-kuberow
    namespace: ns
    labels: {service.kubernetes.io/service-proxy-name: kuberow-gateway}
    ownerReferences: [{uid: g, controller: true}]
  spec: {clusterIP: 10.96.1.1}
routes:
- kind: HTTPRoute
  metadata: {name: r, namespace: ns}
  spec:
    parentRefs: [{name: g}]
    rules:
    - filters: [{requestRedirect: {statusCode: 301}}]
    - matches: [{headers: [{name: X-Side, value: east}, {name: x-side, value: west, type: RegularExpression}]}]
      filters:
      - responseHeaderModifier:
          set: [{name: A, value: first}, {name: a, value: second}]
          add: [{name: B, value: first}, {name: b, value: second}]
      - requestRedirect: {statusCode: 302}
    - matches: [{queryParams: [{name: q, value: "1"}, {name: q, value: "2"}, {name: Q, value: "3"}]}]
      filters: [{requestRedirect: {statusCode: 303}}]
`

func decideAt(t *testing.T, port uint16, r netmodel.Request) netmodel.Decision {
	t.Helper()
	m, _ := modeltest.Parse(t, listenerObjects)
	var ok bool
	if r.Entry, ok = m.Entry(netip.AddrPortFrom(netip.MustParseAddr("10.96.1.1"), port)); !ok {
		t.Fatalf("no listener on port %d", port)
	}
	return new(netmodel.Balancer).Decide(m, r, time.Time{})
}

func TestHostOfAnotherListenerIsMisdirected(t *testing.T) {
	for _, c := range []struct {
		port             uint16
		serverName, host string
		want             int
	}{
		{443, "a.test", "A.test:443", 301},
		{443, "b.test", "c.test", 301}, // the same listener
		{443, "a.test", "b.test", 421},
		{443, "b.test", "a.test", 421}, // the wildcard matches too, but is less specific
		{443, "a.test", "example.org", 404},
		{8443, "", "example.org", 301},
		{8443, "", "a.test", 421},
		{80, "", "a.test", 301},
	} {
		request := netmodel.Request{ServerName: c.serverName, Host: c.host, URL: &url.URL{Path: "/"}}
		if d := decideAt(t, c.port, request); d.Status != c.want {
			t.Errorf("%+v: got %d %s", c, d.Status, d.Reason)
		}
	}
}

func TestOnlyTheFirstOfEquivalentNamesCounts(t *testing.T) {
	decide := func(side, query string) netmodel.Decision {
		return decideAt(t, 80, netmodel.Request{
			Host: "a.test", URL: &url.URL{Path: "/", RawQuery: query}, Header: textproto.MIMEHeader{"X-Side": {side}},
		})
	}
	for _, c := range []struct {
		side, query string
		want        int
	}{
		{"east", "", 302},
		{"west", "", 301},
		{"", "q=1&Q=3", 303},
		{"", "q=2&Q=3", 301},
		{"", "q=1", 301}, // Q is another parameter
	} {
		if d := decide(c.side, c.query); d.Status != c.want {
			t.Errorf("%+v: got %d %s", c, d.Status, d.Reason)
		}
	}
	d := decide("east", "")
	response := textproto.MIMEHeader{}
	d.EditResponse(response)
	if got := slices.Concat(response["A"], response["B"]); !slices.Equal(got, []string{"first", "first"}) {
		t.Errorf("the filter wrote %q", response)
	}
}
