// Package firewall implements Services and NetworkPolicies with nftables in each pod's network namespace.
//
// The client's own kernel tables replace a Service address with an endpoint. Packets then travel straight from pod
// to pod and keep their source address, which the destination's policies need. The table "inet kuberow" has:
//
//	services  nat, output hook          looks up the destination in the map "frontends"
//	TCP/IP/N  one chain per frontend    picks an endpoint
//	egress    filter, postrouting hook  sees the translated destination
//	ingress   filter, input hook
//
// The rules belong to the namespace, so they keep working without the agent and disappear with the pod.
package firewall

import (
	"errors"
	"net/netip"
	"slices"
	"time"

	"kuberow/internal/model/netmodel"
)

// Cluster is what the rules of all pods are computed from.
type Cluster struct {
	Model   *netmodel.Model
	Gateway netip.Addr
	Agent   netip.Addr // the source of probes

	// The endpoints that the server accepts connections for. Each is redirected to the same port of Agent.
	API      netip.AddrPort
	Kubelets []netip.AddrPort
}

// Served returns the endpoints that are redirected to the agent.
func (c Cluster) Served() []netip.AddrPort {
	all := append([]netip.AddrPort{c.API}, c.Kubelets...)
	return slices.DeleteFunc(all, func(endpoint netip.AddrPort) bool { return !endpoint.Addr().Is4() })
}

// Redirect returns the address at which an endpoint is really served.
func (c Cluster) Redirect(protocol netmodel.Protocol, endpoint netip.AddrPort) netip.AddrPort {
	if protocol == netmodel.TCP && (endpoint == c.API || slices.Contains(c.Kubelets, endpoint)) {
		return netip.AddrPortFrom(c.Agent, endpoint.Port())
	}
	return endpoint
}

// Rules is the desired content of one pod's table.
type Rules struct {
	services        map[socket]service
	ingress, egress filter
}

type socket struct {
	protocol netmodel.Protocol
	addr     netip.AddrPort
}

type service struct {
	backends []netip.AddrPort // packets are dropped if there are none
	affinity time.Duration
}

type filter struct {
	netmodel.Filter
	overrides map[socket]bool // verdicts by destination, which take precedence
}

// Rules computes the rules of a pod, or of a separate node.
func (c Cluster) Rules(pod netmodel.Peer) Rules {
	r := Rules{
		services: c.services(pod),
		ingress:  filter{Filter: c.Model.IngressFilter(pod.Pod)},
		egress:   filter{Filter: c.Model.EgressFilter(pod.Pod), overrides: c.overrides(pod)},
	}
	for _, node := range []netip.Addr{c.Agent, c.Gateway} {
		peers := []netmodel.AddrRange{{First: node, Last: node}}
		r.ingress.Allow = append(r.ingress.Allow, netmodel.Allow{Peers: peers})
	}
	return r
}

func (c Cluster) services(pod netmodel.Peer) map[socket]service {
	services := map[socket]service{}
	node := c.Model.Nodes[pod.Addr]
	if pod.Pod != nil {
		node = pod.Pod.Node
	}
	for _, f := range c.Model.Frontends {
		if f.Kind == netmodel.HealthCheck { // the agent responds in the node's namespace
			continue
		}
		s := service{affinity: f.Affinity}
		backends, err := c.Model.Backends(&f, node)
		for _, b := range backends {
			s.backends = append(s.backends, c.Redirect(f.Protocol, b.Addr))
		}
		if errors.Is(err, netmodel.ErrNoEndpoints) {
			// Nothing can listen on port 0, so the pod's own network stack refuses the connection. With a reject
			// rule, UDP clients would get EPERM instead.
			s = service{backends: []netip.AddrPort{netip.AddrPortFrom(pod.Addr, 0)}}
		}
		services[socket{f.Protocol, f.Addr}] = s
	}
	for _, to := range c.Served() {
		services[socket{netmodel.TCP, to}] = service{backends: []netip.AddrPort{c.Redirect(netmodel.TCP, to)}}
	}
	return services
}

// overrides makes policies see the advertised address of the API server or a kubelet, although its packets go to the
// agent.
func (c Cluster) overrides(pod netmodel.Peer) map[socket]bool {
	verdicts := map[socket]bool{}
	for _, to := range c.Served() {
		flow := netmodel.Flow{From: pod, To: c.Model.Peer(to.Addr()), Protocol: netmodel.TCP, Port: to.Port()}
		verdicts[socket{netmodel.TCP, c.Redirect(netmodel.TCP, to)}] = c.Model.Allows(flow)
	}
	return verdicts
}

// WithPoliciesOf returns r with the policies of other.
func (r Rules) WithPoliciesOf(other Rules) Rules {
	other.services = r.services
	return other
}
