// Package netmodel describes a cluster's network at one revision: DNS records, Service backends, HTTP routes and
// NetworkPolicy verdicts. The Docker agent, simulated pods, the host's listeners and kuberow trace all query it.
//
// A connection is decided in this order:
//
//  1. [Model.Resolve] turns a name into addresses.
//  2. [Model.Frontend] and [Model.Backends] replace a Service address with an endpoint. The source address is kept.
//  3. [Model.Egress] and [Model.Ingress] apply policies to the source and that endpoint.
//
// The agent links this package, so it imports only the standard library. Package build reads the API objects.
package netmodel

import (
	"net/netip"
	"sync"
)

// Model is the network at one revision. It survives a JSON round trip and is safe for concurrent use. Neither the
// model nor the results of its queries may be modified after the first query.
type Model struct {
	Addresses Addresses
	Pods      []Pod             `json:",omitempty"` // except finished and hostNetwork pods
	Policies  []Policy          `json:",omitempty"`
	Frontends []Frontend        `json:",omitempty"` // unique by protocol and address
	Records   []Record          `json:",omitempty"`
	Routes    []Route           `json:",omitempty"` // oldest Ingress first
	TLS       []TLSHost         `json:",omitempty"` // oldest Ingress first
	Listeners []Listener        `json:",omitempty"` // of Gateways
	Zones     map[string]string `json:",omitempty"` // by node; set only if an endpoint has a zone hint
	// DNSPods is set if the endpoints of the Service at Addresses.DNS answer queries, instead of a built-in server.
	DNSPods bool `json:",omitempty"`

	// Unserved says why a Gateway or an HTTPRoute carries no traffic, by keys such as Gateway/default/web.
	Unserved map[string]string     `json:"-"`
	Nodes    map[netip.Addr]string `json:",omitempty"` // the names of the nodes that have their own address
	// Loopback has the node ports, health checks and host ports at 127.0.0.1 of each separate node.
	Loopback []Frontend `json:",omitempty"`

	once    sync.Once
	indexes indexes
}

// Addresses are the fixed addresses of a cluster. A load balancer needs none: it uses its Service's cluster IP.
type Addresses struct {
	Domain   string       // without a trailing dot
	Services netip.Prefix // the range of cluster IPs

	// Node is shared by all nodes and hostNetwork pods that have none in Model.Nodes. Ingress policies never block it.
	Node netip.Addr
	// SeparateNodes holds the addresses of the nodes on Docker that have their own. It is invalid if they have none.
	SeparateNodes netip.Prefix `json:",omitzero"`
	// External is the source of connections from the host's listeners. Only an ipBlock selects it.
	External netip.Addr
	// Ingress serves ports 80 and 443, and is the source of the requests that it forwards. Policies see a pod in
	// kube-system with the label app.kubernetes.io/name=kuberow-ingress. The address of a Gateway is another such pod.
	Ingress netip.Addr
	// DNS serves port 53. Policies see a pod in kube-system with the label k8s-app=kube-dns.
	DNS netip.Addr
}

// NewAddresses takes the fixed addresses from the start of the Service range, which Kubernetes allocates last.
func NewAddresses(domain string, services netip.Prefix, node netip.Addr) Addresses {
	services = services.Masked()
	nth := func(n int) netip.Addr {
		addr := services.Addr()
		for range n {
			addr = addr.Next()
		}
		return addr
	}
	return Addresses{Domain: domain, Services: services, Node: node, External: nth(8), Ingress: nth(9), DNS: nth(10)}
}

// Protocol is a transport protocol, spelled as in the API.
type Protocol string

// The protocols.
const (
	TCP  Protocol = "TCP"
	UDP  Protocol = "UDP"
	SCTP Protocol = "SCTP"
)

// Ref names an API object. The field that holds it determines the kind.
type Ref struct{ Namespace, Name string }

func (r Ref) String() string { return r.Namespace + "/" + r.Name }

// Pod is a pod with its own network namespace, or the built-in DNS server or Ingress proxy.
type Pod struct {
	Ref
	UID     string      // for a built-in server, its name
	Builtin bool        `json:",omitempty"`
	Addr    netip.Addr  `json:",omitzero"` // unset until the kubelet reports it
	Node    string      `json:",omitempty"`
	Ports   []NamedPort `json:",omitempty"`
	Ingress []int       `json:",omitempty"` // indexes of the Policies that isolate the pod for ingress
	Egress  []int       `json:",omitempty"` // the same for egress
}

// NamedPort is a container port that policies can refer to by name.
type NamedPort struct {
	Name     string
	Protocol Protocol
	Port     uint16
}

type socket struct {
	protocol Protocol
	addr     netip.AddrPort
}

type indexes struct {
	podByUID  map[string]int
	podByAddr map[netip.Addr]*Pod
	frontends map[socket]*Frontend
	records   map[string][]Record // a name that only has descendants maps to nil
}

func (m *Model) index() *indexes {
	m.once.Do(func() {
		m.indexes = indexes{
			podByUID: map[string]int{}, podByAddr: map[netip.Addr]*Pod{}, frontends: map[socket]*Frontend{},
			records: indexRecords(m.Records),
		}
		for i, pod := range m.Pods {
			m.indexes.podByUID[pod.UID] = i
			if pod.Addr.IsValid() {
				m.indexes.podByAddr[pod.Addr] = &m.Pods[i]
			}
		}
		for i, f := range m.Frontends {
			m.indexes.frontends[socket{f.Protocol, f.Addr}] = &m.Frontends[i]
		}
	})
	return &m.indexes
}

// Pod returns the pod with the given UID, or nil.
func (m *Model) Pod(uid string) *Pod {
	if i, ok := m.index().podByUID[uid]; ok {
		return &m.Pods[i]
	}
	return nil
}

// Peer is one end of a connection. A runtime that knows a pod's address before the model does can set both fields.
type Peer struct {
	Addr netip.Addr
	Pod  *Pod // nil if the address does not belong to a pod
	// Masquerade, if valid, is the address that the other end sees. Policies see Addr.
	Masquerade netip.Addr
}

// Peer returns the peer at an address.
func (m *Model) Peer(addr netip.Addr) Peer { return Peer{Addr: addr, Pod: m.index().podByAddr[addr]} }
