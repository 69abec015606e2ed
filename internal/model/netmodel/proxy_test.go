package netmodel_test

import (
	"fmt"
	"net/netip"
	"net/textproto"
	"net/url"
	"strings"
	"testing"
	"time"

	"kuberow/internal/model/netmodel"
	"kuberow/internal/model/netmodel/modeltest"
)

// The objects have no defaults, as with CRDs that have no schema.
const gatewayObjects = `
gatewayClasses: [{metadata: {name: c}, spec: {controllerName: kuberow.dev/gateway}}]
gateways:
- metadata: {name: g, namespace: ns, uid: g}
  spec:
    gatewayClassName: c
    listeners:
    - {name: any, protocol: HTTP, port: 8080}
    - {name: wildcard, protocol: HTTP, port: 8080, hostname: "*.test"}
services:
- metadata:
    name: g-kuberow
    namespace: ns
    labels: {service.kubernetes.io/service-proxy-name: kuberow-gateway}
    ownerReferences: [{uid: g, controller: true}]
  spec: {clusterIP: 10.96.1.1}
- {metadata: {name: web, namespace: ns}, spec: {ports: [{port: 80}]}}
- {metadata: {name: web, namespace: granted}, spec: {ports: [{port: 80}]}}
- {metadata: {name: alias, namespace: ns}, spec: {type: ExternalName, externalName: web.granted.svc.cluster.local}}
endpointSlices:
- metadata: {namespace: ns, labels: {kubernetes.io/service-name: web}}
  ports: [{port: 80}]
  endpoints: [{addresses: [10.112.0.2]}]
referenceGrants:
- metadata: {namespace: granted}
  spec: {from: [{group: gateway.networking.k8s.io, kind: HTTPRoute, namespace: ns}], to: [{kind: Service, name: web}]}
routes:
- kind: HTTPRoute
  metadata: {name: any, namespace: ns}
  spec: {parentRefs: [{name: g, sectionName: any}], rules: [{backendRefs: [{name: web, port: 80}]}]}
- kind: HTTPRoute
  metadata: {name: r, namespace: ns}
  spec:
    parentRefs: [{name: g, sectionName: wildcard}]
    rules:
    - matches: [{path: {value: /strip/}}]
      filters: [{urlRewrite: {hostname: inner, path: {type: ReplacePrefixMatch, replacePrefixMatch: /}}}]
      backendRefs: [{name: web, port: 80}]
    - {matches: [{path: {value: /strip}, method: POST}], filters: [{requestRedirect: {statusCode: 307}}]}
    - matches: [{path: {value: /strip}, queryParams: [{name: tls, value: "1"}]}]
      filters: [{requestRedirect: {scheme: https}}]
    - {matches: [{path: {value: /auth}}], filters: [{type: ExtensionRef}], backendRefs: [{name: web, port: 80}]}
    - {matches: [{path: {value: /status}}], filters: [{requestRedirect: {statusCode: 42}}]}
    - matches: [{path: {value: /header}}]
      filters: [{requestHeaderModifier: {set: [{name: A, value: "b\r\nC: d"}]}}]
      backendRefs: [{name: web, port: 80}]
    - {matches: [{path: {value: /granted}}], backendRefs: [{name: web, namespace: granted, port: 80}]}
    - {matches: [{path: {value: /alias}}], backendRefs: [{name: alias, port: 80}]}
    - {matches: [{path: {value: /zero}}], backendRefs: [{name: web, port: 80, weight: 0}]}
    - matches: [{path: {value: /split}}]
      backendRefs: [{name: web, port: 80, weight: 30}, {name: missing, port: 80, weight: 10}, {name: x, weight: -1}]
`

func TestDecide(t *testing.T) {
	m, _ := modeltest.Parse(t, gatewayObjects)
	var balancer netmodel.Balancer
	for _, c := range [][2]string{
		{"GET //other/a", "0 http://other/a"},
		{"GET //a.test/a", "404"}, // the less specific listener does not apply
		{"GET //a.b.test/strip", "0 http://inner/"},
		{"GET //a.test/strip/a%2Fb?c", "0 http://inner/a%2Fb?c"},
		{"GET //a.test/stripe", "404"},
		{"GET //a.test:1/strip?tls=1", "302 https://a.test/strip?tls=1"},
		{"POST //a.test/strip?tls=1", "307 http://a.test:8080/strip?tls=1"},
		{"GET //a.test/strip/../auth", "500"},
		{"GET //a.test/status", "500"},
		{"GET //a.test/header", "500"},
		{"GET //a.test/granted", "503"},
		{"GET //a.test/alias", "500"},
		{"GET //a.test/zero", "500"},
		{"GET //a.test/split", "0 http://a.test/split"},
		{"GET //a.test/split", "0 http://a.test/split"},
		{"GET //a.test/split", "500"},
		{"GET //a.test/split", "0 http://a.test/split"},
	} {
		method, target, _ := strings.Cut(c[0], " ")
		u, err := url.Parse(target)
		entry, ok := m.Entry(netip.MustParseAddrPort("10.96.1.1:8080"))
		if err != nil || !ok {
			t.Fatal(err, ok)
		}
		request := netmodel.Request{Entry: entry, Method: method, Host: u.Host, URL: u, Header: textproto.MIMEHeader{}}
		d := balancer.Decide(m, request, time.Time{})
		if got := strings.TrimSpace(fmt.Sprint(d.Status, " ", &d.URL)); got != c[1] {
			t.Errorf("%s: got %s (%s), want %s", c[0], got, d.Reason, c[1])
		}
	}
}
