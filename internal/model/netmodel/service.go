package netmodel

import (
	"cmp"
	"errors"
	"maps"
	"net/netip"
	"slices"
	"sync"
	"time"
)

// FrontendKind is the field that a frontend's address comes from.
type FrontendKind string

// The kinds of frontend.
const (
	ClusterIP    FrontendKind = "cluster IP"
	NodePort     FrontendKind = "node port"
	ExternalIP   FrontendKind = "external IP"
	LoadBalancer FrontendKind = "load balancer" // only if its address differs from the cluster IP
	HostPort     FrontendKind = "host port"     // of a pod; there is no Service
	HealthCheck  FrontendKind = "health check"  // forwards nothing; see Frontend.Health
)

// Frontend is a virtual address whose connections go to one of several backends.
type Frontend struct {
	Kind     FrontendKind
	Service  Ref
	PortName string `json:",omitempty"`
	Protocol Protocol
	Addr     netip.AddrPort
	Affinity time.Duration `json:",omitempty"` // how long an idle client keeps its backend
	Node     string        `json:",omitempty"` // set for a node port on a node's own address
	// Local restricts clients to the endpoints on Node (externalTrafficPolicy), or else on their own node
	// (internalTrafficPolicy).
	Local     bool      `json:",omitempty"`
	Endpoints []Backend `json:",omitempty"` // sorted by address; Model.Backends selects from them
}

// Backend is an endpoint that is ready, or terminating but still serving.
type Backend struct {
	Addr     netip.AddrPort
	Slice    string   `json:",omitempty"` // the name of the EndpointSlice
	Node     string   `json:",omitempty"`
	Draining bool     `json:",omitempty"` // used only if no endpoint is ready
	ForNodes []string `json:",omitempty"` // topology hints
	ForZones []string `json:",omitempty"`
}

// Errors of Backends.
var (
	ErrNoEndpoints      = errors.New("no ready endpoints")                      // the connection is refused
	ErrNoLocalEndpoints = errors.New("no ready endpoints on the client's node") // packets are dropped
)

// Frontend returns the frontend at an address, or nil. Apart from DNS and [Model.Entry], any other address in
// Addresses.Services has no listener.
func (m *Model) Frontend(protocol Protocol, addr netip.AddrPort) *Frontend {
	return m.index().frontends[socket{protocol, addr}]
}

// Backends returns the endpoints that kube-proxy would use for a client on a node. The node is empty for a client
// outside the cluster.
func (m *Model) Backends(f *Frontend, node string) ([]Backend, error) {
	all := f.Endpoints
	if len(all) == 0 {
		return nil, ErrNoEndpoints
	}
	local := f.Local && node != f.Node // a node port treats the clients on its node as internal
	node = cmp.Or(f.Node, node)
	if local {
		if all = keep(all, func(b Backend) bool { return b.Node == node }); len(all) == 0 {
			return nil, ErrNoLocalEndpoints
		}
	}
	ready := keep(all, func(b Backend) bool { return !b.Draining })
	if len(ready) == 0 {
		return all, nil
	}
	if near := hinted(ready, node, func(b Backend) []string { return b.ForNodes }); len(near) > 0 {
		return near, nil
	}
	if near := hinted(ready, m.Zones[node], func(b Backend) []string { return b.ForZones }); len(near) > 0 {
		return near, nil
	}
	return ready, nil
}

// hinted returns the backends meant for a node or zone. Hints count only if every backend has some.
func hinted(all []Backend, place string, hints func(Backend) []string) []Backend {
	if slices.ContainsFunc(all, func(b Backend) bool { return len(hints(b)) == 0 }) {
		return nil
	}
	return keep(all, func(b Backend) bool { return slices.Contains(hints(b), place) })
}

func keep[T any](all []T, wanted func(T) bool) (kept []T) {
	for _, item := range all {
		if wanted(item) {
			kept = append(kept, item)
		}
	}
	return kept
}

// Balancer picks backends in turn and remembers session affinity across models. The zero value is ready to use.
type Balancer struct {
	mu       sync.Mutex
	sessions map[sessionKey]session
	swept    time.Time
	shares   map[ruleKey][]share
}

// sessionKey includes the client so that clients that alternate with each other still reach every backend.
type sessionKey struct {
	service Ref
	port    string
	client  netip.Addr
}

type session struct {
	backend netip.AddrPort
	used    time.Time
}

// maxAffinity is the longest timeout that the API accepts.
const maxAffinity = 24 * time.Hour

// Pick returns one of backends, which must not be empty.
func (b *Balancer) Pick(f *Frontend, backends []Backend, client netip.Addr, now time.Time) Backend {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.sweep(now)
	key := sessionKey{f.Service, f.PortName, client}
	i, used := b.last(key, backends)
	switch {
	case i < 0: // new clients share a rotation of their own
		shared := sessionKey{service: f.Service, port: f.PortName}
		i, _ = b.last(shared, backends)
		i = (i + 1) % len(backends)
		b.sessions[shared] = session{backends[i].Addr, now}
	case f.Affinity == 0 || now.Sub(used) >= f.Affinity:
		i = (i + 1) % len(backends)
	}
	b.sessions[key] = session{backends[i].Addr, now}
	return backends[i]
}

// last returns the index of a session's backend, or -1.
func (b *Balancer) last(key sessionKey, backends []Backend) (int, time.Time) {
	s := b.sessions[key]
	return slices.IndexFunc(backends, func(be Backend) bool { return be.Addr == s.backend }), s.used
}

func (b *Balancer) sweep(now time.Time) {
	if b.sessions == nil {
		b.sessions = map[sessionKey]session{}
	}
	if now.Sub(b.swept) > time.Hour {
		b.swept = now
		maps.DeleteFunc(b.sessions, func(_ sessionKey, s session) bool { return now.Sub(s.used) > maxAffinity })
	}
}
