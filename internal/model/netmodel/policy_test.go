package netmodel_test

import (
	"fmt"
	"net/netip"
	"strings"
	"testing"

	"kuberow/internal/model/netmodel"
	"kuberow/internal/model/netmodel/modeltest"
)

const policyObjects = `
namespaces: [{metadata: {name: a}}, {metadata: {name: b, labels: {team: b}}}, {metadata: {name: kube-system}}]
pods:
- metadata: {namespace: a, name: self, uid: self, labels: {app: self}}
  spec: {containers: [{ports: [{name: web, containerPort: 80}]}]}
  status: {podIP: 10.112.0.2}
- metadata: {namespace: a, name: near, uid: near, labels: {app: peer}}
  spec: {containers: [{ports: [{name: web, containerPort: 81}]}]}
  status: {podIP: 10.112.0.3}
- {metadata: {namespace: b, name: far, uid: far, labels: {app: peer}}, status: {podIP: 10.112.0.4}}
- {metadata: {namespace: a, name: done, uid: done, labels: {app: peer}}, status: {podIP: 10.112.0.4, phase: Failed}}
policies:
- metadata: {namespace: a, name: policy}
  spec: {podSelector: {matchLabels: {app: self}}, policyTypes: [Ingress, Egress], ingress: [%s], egress: [%s]}
`

// Each rule is applied in both directions. The verdicts and the compiled filters must both allow the listed peers.
func TestPolicies(t *testing.T) {
	const all = "node near far dns out"
	addrs := []string{"10.112.0.1", "10.112.0.3", "10.112.0.4", "10.96.0.10", "255.255.255.255"}
	for _, c := range []struct {
		rule    string
		port    uint16
		in, out string
	}{
		{"", 80, "node", ""},
		{"{}", 80, all, all},
		{"{from: [{podSelector: {}}]}", 80, "node near", "near"},
		{"{from: [{podSelector: {matchLabels: {app: none}}}]}", 80, "node", ""},
		{"{from: [{namespaceSelector: {}}]}", 80, "node near far dns", "near far dns"},
		{"{from: [{namespaceSelector: {matchLabels: {team: b}}, podSelector: {}}]}", 80, "node far", "far"},
		{"{from: [{namespaceSelector: {matchLabels: {team: b}}}, {podSelector: {}}]}", 80, "node near far", "near far"},
		{"{from: [{namespaceSelector: {}, podSelector: {matchLabels: {k8s-app: kube-dns}}}]}", 53, "node dns", "dns"},
		{"{from: [{ipBlock: {cidr: 0.0.0.0/0, except: [10.112.0.0/30]}}]}", 80, "node far dns out", "far dns out"},
		{"{from: [{ipBlock: {cidr: 0.0.0.0/0, except: [0.0.0.0/1, 0.0.0.0/8, 128.0.0.0/1]}}]}", 80, "node", ""},
		{"{from: [{ipBlock: {cidr: '::/0'}}]}", 80, "node", ""},
		{"{ports: [{port: web}]}", 80, all, ""},
		{"{ports: [{port: web}]}", 81, "node", "near"},
		{"{ports: [{port: 70, endPort: 80}]}", 80, all, all},
		{"{ports: [{port: 70, endPort: 80}]}", 81, "node", ""},
		{"{ports: [{protocol: TCP}]}", 65535, all, all},
		{"{ports: [{protocol: UDP}]}", 80, "node", ""},
	} {
		m, _ := modeltest.Parse(t, fmt.Sprintf(policyObjects, c.rule, strings.Replace(c.rule, "from", "to", 1)))
		self := m.Peer(m.Pod("self").Addr)
		for i, name := range strings.Fields(all) {
			peer := m.Peer(netip.MustParseAddr(addrs[i]))
			got := [4]bool{
				m.Allows(netmodel.Flow{From: peer, To: self, Protocol: netmodel.TCP, Port: c.port}),
				m.IngressFilter(self.Pod).Allows(peer.Addr, netmodel.TCP, c.port),
				m.Allows(netmodel.Flow{From: self, To: peer, Protocol: netmodel.TCP, Port: c.port}),
				m.EgressFilter(self.Pod).Allows(peer.Addr, netmodel.TCP, c.port),
			}
			in := strings.Contains(c.in, name)
			out := strings.Contains(c.out, name)
			if got != [4]bool{in, in, out, out} {
				t.Errorf("%s, port %d, peer %s: got %v, want ingress %t, egress %t", c.rule, c.port, name, got, in, out)
			}
		}
	}
}
