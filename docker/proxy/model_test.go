package proxy

import (
	"net/netip"
	"testing"

	"kuberow/internal/network/netmodel"
)

func TestTableAsModel(t *testing.T) {
	ports := []Port{{Name: "http", Protocol: "TCP", Port: 80, Endpoints: []string{"10.1.0.2:8080"}}}
	m := Table{Services: []Service{
		{Namespace: "ns", Name: "web", ClusterIP: "10.0.0.2", Ports: ports},
		{Namespace: "ns", Name: "db", Ports: ports, Hosts: []Host{{Hostname: "db-0", IP: "10.1.0.2"}}},
		{Namespace: "ns", Name: "alias", ExternalName: "web.ns.svc.local"},
	}}.model(netmodel.Addresses{Domain: "local"})
	for name, want := range map[string]string{"alias": "10.0.0.2", "db": "10.1.0.2", "db-0.db": "10.1.0.2"} {
		if got := m.Lookup(name+".ns.svc.local", netmodel.A).Addrs(); len(got) != 1 || got[0].String() != want {
			t.Errorf("%s resolves to %v, want %s", name, got, want)
		}
	}
	if got := m.Lookup("_http._tcp.db.ns.svc.local", netmodel.SRV).Records; len(got) != 1 || got[0].Port != 8080 {
		t.Errorf("SRV records = %v, want port 8080", got)
	}
	if f := m.Frontend(netmodel.TCP, netip.MustParseAddrPort("10.0.0.2:80")); f == nil || len(f.Endpoints) != 1 {
		t.Errorf("frontend = %v, want one endpoint", f)
	}
}
