package netmodel_test

import (
	"fmt"
	"net/url"
	"strings"
	"testing"
	"time"

	"kuberow/internal/model/netmodel"
	"kuberow/internal/model/netmodel/modeltest"
)

const annotatedIngress = `
ingressClasses: [{metadata: {name: c}, spec: {controller: kuberow.dev/ingress}}]
services: [{metadata: {name: web, namespace: ns}, spec: {ports: [{port: 80}]}}]
endpointSlices:
- metadata: {namespace: ns, labels: {kubernetes.io/service-name: web}}
  ports: [{port: 80}]
  endpoints: [{addresses: [10.112.0.2]}]
ingresses:
- metadata: {name: shop, namespace: ns, annotations: {%q: %q}}
  spec:
    defaultBackend: {service: {name: web, port: {number: 80}}}
    rules: [{http: {paths: [{path: /cart, backend: {service: {name: web, port: {number: 80}}}}]}}]
`

func TestAccessRuleOfAnIngressIsNeverIgnored(t *testing.T) {
	const nginx = "nginx.ingress.kubernetes.io/"
	for annotation, status := range map[string]int{
		nginx + "auth-type=basic":                              500,
		nginx + "auth-url=http://login":                        500,
		nginx + "auth-tls-secret=ns/ca":                        500,
		nginx + "whitelist-source-range=10.0.0.0/8":            500,
		nginx + "denylist-source-range=0.0.0.0/0":              500,
		nginx + "server-snippet=location /a {deny all;}":       500,
		nginx + "configuration-snippet=auth_request /login;":   500,
		"haproxy.org/allow-list=10.0.0.1":                      500,
		"traefik.ingress.kubernetes.io/router.middlewares=a":   500,
		"higress.io/auth-type=basic":                           500,
		"ingress.pomerium.io/allowed_users=[ada]":              500,
		"zalando.org/skipper-filter=basicAuth(x)":              500,
		nginx + "allowlist-source-range=10.0.0.1, 0.0.0.0/0":   0,
		nginx + "configuration-snippet=add_header X-allow on;": 0,
		nginx + "limit-whitelist=10.0.0.1":                     0,
		nginx + "enable-global-auth=false":                     0,
		"alb.ingress.kubernetes.io/auth-type=none":             0,
		"example.com/auth-type=basic":                          0,
	} {
		key, value, _ := strings.Cut(annotation, "=")
		model, _ := modeltest.Parse(t, fmt.Sprintf(annotatedIngress, key, value))
		for _, path := range []string{"/cart", "/other"} {
			d := new(netmodel.Balancer).Decide(model, netmodel.Request{URL: &url.URL{Path: path}}, time.Time{})
			explained := strings.Contains(d.Reason, key)
			if d.Status != status || d.Endpoint.IsValid() == explained {
				t.Errorf("%s, %s: got %+v, want status %d", annotation, path, d, status)
			}
		}
	}
}
