package netmodel_test

import (
	"fmt"
	"net/netip"
	"strings"
	"testing"
	"time"

	"kuberow/internal/model/netmodel"
	"kuberow/internal/model/netmodel/modeltest"
)

const services = `
services:
- metadata: {namespace: a, name: thief}
  spec: {clusterIP: 10.96.1.9, externalIPs: [10.96.1.1], ports: [{port: 80}]}
- metadata: {namespace: a, name: web}
  spec:
    clusterIP: 10.96.1.1
    externalName: left.over
    externalIPs: [192.0.2.1]
    internalTrafficPolicy: Local
    sessionAffinity: ClientIP
    sessionAffinityConfig: {clientIP: {timeoutSeconds: 10}}
    ports: [{name: http, port: 80, nodePort: 30080}]
  status: {loadBalancer: {ingress: [{ip: 192.0.2.2}, {ip: 192.0.2.3, ipMode: Proxy}]}}
- {metadata: {namespace: a, name: db}, spec: {clusterIP: None, ports: [{name: sql, port: 1}]}}
- {metadata: {namespace: a, name: empty}, spec: {clusterIP: None}}
- {metadata: {namespace: a, name: alias}, spec: {type: ExternalName, externalName: web.a.svc.cluster.local}}
- {metadata: {namespace: a, name: out}, spec: {type: ExternalName, externalName: example.test}}
- {metadata: {namespace: a, name: loop}, spec: {type: ExternalName, externalName: loop.a.svc.cluster.local}}
endpointSlices:
- metadata: {namespace: a, name: web-1, labels: {kubernetes.io/service-name: web}}
  ports: [{name: http, port: 8080}, {name: other, port: 9}]
  endpoints:
  - {addresses: [10.112.0.2], nodeName: n1, hints: {forNodes: [{name: n1}]}}
  - {addresses: [10.112.0.3], nodeName: n2, hints: {forNodes: [{name: n2}]}}
  - {addresses: [10.112.0.4], nodeName: n3, conditions: {ready: false, serving: true, terminating: true}}
  - {addresses: [10.112.0.5], nodeName: n4, conditions: {ready: false}}
- metadata: {namespace: a, name: db-1, labels: {kubernetes.io/service-name: db}}
  ports: [{name: sql, port: 5432}]
  endpoints:
  - {addresses: [10.112.0.6], hostname: db-0}
  - {addresses: ["fd00::7"]}
  - {addresses: [10.112.0.8], hostname: db-2, conditions: {ready: false}}
`

func TestLookup(t *testing.T) {
	m, _ := modeltest.Parse(t, services)
	const zone = ".a.svc.cluster.local."
	for _, c := range []struct {
		name   string
		kind   netmodel.RecordType
		status netmodel.Status
		want   string
	}{
		{"WEB" + zone, netmodel.A, netmodel.Found, "10.96.1.1"},
		{"web" + zone, netmodel.AAAA, netmodel.Found, ""},
		{"_http._tcp.web" + zone, netmodel.SRV, netmodel.Found, "web:80"},
		{"1.1.96.10.in-addr.arpa", netmodel.PTR, netmodel.Found, "web"},
		{"7.7.96.10.in-addr.arpa", netmodel.PTR, netmodel.NotFound, ""},
		{"db" + zone, netmodel.A, netmodel.Found, "10.112.0.6"},
		{"db" + zone, netmodel.AAAA, netmodel.Found, "fd00::7"},
		{"db-0.db" + zone, netmodel.A, netmodel.Found, "10.112.0.6"},
		{"db-2.db" + zone, netmodel.A, netmodel.NotFound, ""},
		{"_sql._tcp.db" + zone, netmodel.SRV, netmodel.Found, "db-0.db:5432 fd00--7.db:5432"},
		{"6.0.112.10.in-addr.arpa", netmodel.PTR, netmodel.Found, "db-0.db"},
		{"empty" + zone, netmodel.A, netmodel.NotFound, ""},
		{"alias" + zone, netmodel.A, netmodel.Found, "web 10.96.1.1"},
		{"out" + zone, netmodel.A, netmodel.Outside, "example.test."},
		{"out" + zone, netmodel.CNAME, netmodel.Found, "example.test."},
		{"10-112-0-3.a.pod.cluster.local", netmodel.A, netmodel.Found, "10.112.0.3"},
		{"10-112-0-3.a.pod.cluster.local", netmodel.AAAA, netmodel.Found, ""},
		{"svc.cluster.local", netmodel.A, netmodel.Found, ""},
		{"dns-version.cluster.local", netmodel.TXT, netmodel.Found, "1.1.0"},
		{"notcluster.local", netmodel.A, netmodel.Outside, ""},
	} {
		answer := m.Lookup(c.name, c.kind)
		var got []string
		for _, r := range answer.Records {
			text := strings.TrimSuffix(fmt.Sprintf("%s:%d", strings.TrimSuffix(r.Target, zone), r.Port), ":0")
			if r.Addr.IsValid() {
				text = r.Addr.String()
			}
			got = append(got, text)
		}
		if answer.Status != c.status || strings.Join(got, " ") != c.want {
			t.Errorf("%s, type %d: got %d %q, want %d %q", c.name, c.kind, answer.Status, got, c.status, c.want)
		}
	}
	if got := m.Resolve("loop.a", m.Addresses.Search("b"), 5); got.Status != netmodel.Loop {
		t.Errorf("alias loop: got %+v", got)
	}
}

func TestBackends(t *testing.T) {
	m, _ := modeltest.Parse(t, services)
	const both = "10.112.0.2:8080 10.112.0.3:8080"
	for _, c := range []struct{ addr, node, want string }{
		{"10.96.1.1:80", "n1", "10.112.0.2:8080"},
		{"10.96.1.1:80", "n3", "10.112.0.4:8080"},
		{"10.96.1.1:80", "n4", netmodel.ErrNoLocalEndpoints.Error()},
		{"10.96.1.9:80", "n1", netmodel.ErrNoEndpoints.Error()},
		{"10.112.0.1:30080", "n4", both},
		{"10.112.0.1:30080", "n2", "10.112.0.3:8080"},
		{"192.0.2.1:80", "", both},
		{"192.0.2.2:80", "", both},
		{"192.0.2.3:80", "", ""},
	} {
		var got []string
		if f := m.Frontend(netmodel.TCP, netip.MustParseAddrPort(c.addr)); f != nil {
			backends, err := m.Backends(f, c.node)
			if err != nil {
				got = append(got, err.Error())
			}
			for _, b := range backends {
				got = append(got, b.Addr.String())
			}
		}
		if strings.Join(got, " ") != c.want {
			t.Errorf("%s from %q: got %q, want %q", c.addr, c.node, got, c.want)
		}
	}
}

func TestAffinityExpiresWhenIdle(t *testing.T) {
	m, _ := modeltest.Parse(t, services)
	f := m.Frontend(netmodel.TCP, netip.MustParseAddrPort("10.112.0.1:30080"))
	var balancer netmodel.Balancer
	got := ""
	for _, second := range []int64{0, 9, 18, 28, 29} {
		got += balancer.Pick(f, f.Endpoints[:2], m.Addresses.External, time.Unix(second, 0)).Node
	}
	if want := "n1n1n1n2n2"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
