package netmodel_test

import (
	"testing"

	"kuberow/internal/model/netmodel/modeltest"
)

func TestRoute(t *testing.T) {
	m, _ := modeltest.Parse(t, `
ingressClasses: [{metadata: {name: kuberow}, spec: {controller: kuberow.dev/ingress}}]
ingresses:
- spec: {ingressClassName: other, defaultBackend: {service: {name: foreign}}}
- metadata: {creationTimestamp: "2026-01-02T00:00:00Z"}
  spec:
    defaultBackend: {service: {name: own-default}}
    rules: [{host: shop.test, http: {paths: [{path: /a, backend: {service: {name: newer}}}]}}]
- metadata: {creationTimestamp: "2026-01-01T00:00:00Z"}
  spec: {defaultBackend: {service: {name: default}}}
- metadata: {creationTimestamp: "2026-01-01T00:00:00Z"}
  spec:
    rules:
    - {http: {paths: [{path: /any, backend: {service: {name: any}}}]}}
    - {host: "*.test", http: {paths: [{path: /, backend: {service: {name: wildcard}}}]}}
    - host: shop.test
      http:
        paths:
        - {path: /a/, pathType: Prefix, backend: {service: {name: prefix}}}
        - {path: /a, pathType: Exact, backend: {service: {name: exact}}}
        - {path: /a/b, pathType: Prefix, backend: {service: {name: longer}}}
`)
	for _, c := range [][3]string{
		{"SHOP.test.:8080", "/a", "exact"}, {"shop.test", "/a/", "prefix"}, {"shop.test", "/a/bc", "prefix"},
		{"shop.test", "/a/b/c", "longer"}, {"shop.test", "/ab", "own-default"}, {"shop.test", "/a/../x", "own-default"},
		{"x.test", "/any", "wildcard"}, {"x.y.test", "/any", "any"}, {"test", "/", "default"},
	} {
		if got := m.Route(c[0], c[1]); got == nil || got.Targets[0].Backend.Service.Name != c[2] {
			t.Errorf("%s%s: got %+v, want %s", c[0], c[1], got, c[2])
		}
	}
}
