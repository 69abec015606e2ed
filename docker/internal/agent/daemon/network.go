//go:build linux

package daemon

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"net"
	"net/netip"
	"sync"
	"sync/atomic"

	"kuberow/docker/internal/agent"
	"kuberow/docker/internal/agent/firewall"
	"kuberow/docker/internal/agent/forward"
	"kuberow/docker/internal/agent/nameserver"
	"kuberow/internal/model/netmodel"
)

// network is the agent's state. Connections and DNS queries never wait for its lock.
type network struct {
	mu        sync.Mutex
	cluster   firewall.Cluster // Model is nil until a server sends one
	subnet    netip.Prefix
	mtu       int
	server    *agent.Session      // nil while none is attached
	sandboxes map[string]*sandbox // by pod UID; a separate node has one too
	fallback  error               // why sandboxes get no rules
	canEnter  bool                // sandboxes, which need a route even if they get no rules
	unrouted  atomic.Bool         // sandboxes need that route, and cannot get it
	node      *namespace          // the engine's; nil if the agent cannot enter it

	separate map[agent.SeparateNode]*forward.Proxy // the listeners in each separate node

	dns                   *nameserver.Server
	clusterIPs, nodePorts forward.Proxy
	listenError           string // the last one logged
}

func newNetwork() *network {
	return &network{sandboxes: map[string]*sandbox{}, separate: map[agent.SeparateNode]*forward.Proxy{}}
}

func (n *network) set(state agent.Network, server *agent.Session) (agent.Response, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if server.Closed() {
		return agent.Response{}, agent.ErrUnavailable
	}
	if n.dns == nil {
		if err := n.start(state); err != nil {
			return agent.Response{}, err
		}
	}
	n.cluster.Model = state.Model
	n.cluster.Gateway = state.Gateway
	n.cluster.API = state.API
	fleet := cmp.Or(state.Fleet, &agent.Fleet{})
	n.cluster.Kubelets = fleet.Kubelets
	if previous := n.server; previous != nil && previous != server {
		_ = previous.Close() // if that member is the leader after all, it attaches again
	}
	n.server = server
	if !n.canEnter {
		n.fallback = n.checkSandboxes(state)
	}
	n.unrouted.Store(!n.canEnter && !n.ownsServiceRange())
	var response agent.Response
	if err := n.openNode(state.Node); err != nil {
		response.NodeError = err.Error()
	}
	failed := n.setSeparateNodes(fleet.Separate)
	failed = errors.Join(failed, n.syncSandboxes()) // before DNS, so that a Service works as soon as its name resolves
	n.syncListeners()
	n.dns.SetModel(state.Model)
	if err := errors.Join(n.fallback, failed); err != nil {
		response.PolicyError = err.Error()
		response.Retry = failed != nil
	}
	return response, nil
}

func (n *network) start(state agent.Network) error {
	own, mtu, err := addressNear(state.Gateway)
	if err != nil {
		return err
	}
	n.cluster.Agent = own.Addr()
	n.subnet = own.Masked()
	n.mtu = mtu
	if err := forward.Claim(state.Model.Addresses.Services); err != nil {
		return err
	}
	address := netip.AddrPortFrom(state.Model.Addresses.DNS, 53).String()
	n.dns, err = nameserver.Listen(address, state.Model, nameserver.Upstream("/etc/resolv.conf"))
	return err
}

// checkSandboxes tries once what every sandbox needs, so that users are warned before any pod depends on a policy. The
// agent's own network namespace stands in for a sandbox's.
func (n *network) checkSandboxes(state agent.Network) error {
	own, err := openNamespace(state.Self)
	if err != nil {
		return err
	}
	defer own.Close()
	if err := own.checkAccess(); err != nil {
		return err
	}
	if state.Node != nil { // a security module may hide other containers from the agent
		other, err := openNamespace(*state.Node)
		if err != nil {
			return err
		}
		_ = other.Close()
	}
	n.canEnter = true
	return inNewNamespace(firewall.Check)
}

// openNode keeps the engine's network namespace, which only the gateway's listeners need. A rootless engine may give
// containers the real host's namespace instead, which the agent cannot enter.
func (n *network) openNode(node *agent.Process) error {
	if n.node != nil {
		return nil
	}
	if node == nil {
		return errors.New("the engine does not share its network namespace with containers")
	}
	ns, err := openNamespace(*node)
	if err != nil {
		return err
	}
	if err := ns.checkAccess(); err != nil {
		return errors.Join(err, ns.Close())
	}
	n.node = ns
	return nil
}

// detach closes the listeners that need a server, so that clients are refused and the next server can bind the port.
func (n *network) detach(session *agent.Session) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.server == session {
		n.server = nil
		n.syncListeners()
	}
}

func (n *network) syncListeners() {
	c := n.cluster
	routes := n.clusterIPs.Routes(c.Model, c.Model.Addresses.Services, backendDialer(c))
	for _, port := range []uint16{80, 443} {
		ingress := netip.AddrPortFrom(c.Model.Addresses.Ingress, port)
		n.routeToServer(routes, ingress, ingress)
	}
	for _, l := range c.Model.Listeners {
		n.routeToServer(routes, l.Addr, l.Addr)
	}
	for _, endpoint := range c.Served() {
		n.routeToServer(routes, c.Redirect(netmodel.TCP, endpoint), endpoint)
	}
	err := n.clusterIPs.Set(routes)

	if n.node != nil { // only on the gateway: the host's other addresses may be public
		routes = n.nodePorts.Routes(c.Model, netip.PrefixFrom(c.Gateway, 32), backendDialer(c))
		n.routeToServer(routes, netip.AddrPortFrom(c.Gateway, c.API.Port()), c.API)
		for _, kubelet := range c.Kubelets {
			n.routeToServer(routes, netip.AddrPortFrom(c.Gateway, kubelet.Port()), kubelet)
		}
		err = errors.Join(err, n.node.enter(func() error { return n.nodePorts.Set(routes) }))
	}
	err = errors.Join(err, n.listenInSeparateNodes())
	if err != nil && err.Error() != n.listenError {
		n.listenError = err.Error()
		slog.Warn("cannot listen", "error", err)
	}
}

func (n *network) routeToServer(routes map[forward.Socket]forward.Route, listen, to netip.AddrPort) {
	server := n.server
	if server == nil || !to.IsValid() {
		return
	}
	deliver := func(client netip.AddrPort) (net.Conn, error) {
		ctx, cancel := context.WithTimeout(context.Background(), connectTimeout)
		defer cancel()
		return server.Deliver(ctx, agent.Inbound{From: client, To: to})
	}
	routes[forward.Socket{Protocol: netmodel.TCP, Addr: listen}] = forward.Route{Dial: deliver}
}

// backendDialer lends the agent's address, which policies exempt, only to the node.
func backendDialer(c firewall.Cluster) forward.Dialer {
	return func(network string, client netip.Addr, backend netip.AddrPort) (net.Conn, error) {
		d := agent.Dial{Network: network, Address: backend.String()}
		if network == "tcp" {
			d.Address = c.Redirect(netmodel.TCP, backend).String()
		}
		if pod := c.Model.Peer(backend.Addr()).Pod; client != c.Gateway && pod != nil {
			d.Source = c.Model.Addresses.External
		}
		return dial(d)
	}
}
