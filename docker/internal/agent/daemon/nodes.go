//go:build linux

package daemon

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"

	"kuberow/docker/internal/agent"
	"kuberow/docker/internal/agent/firewall"
	"kuberow/docker/internal/agent/forward"
)

// A separate node is a sandbox that belongs to no pod. It gets the same rules for Services, which its hostNetwork pods
// then use, and listeners for its ports.

func sandboxOf(node agent.SeparateNode) agent.Sandbox {
	return agent.Sandbox{Process: node.Process, PodUID: "node/" + node.Name, Node: node.Name, Addr: node.Kubelet.Addr()}
}

// setSeparateNodes releases the nodes that are no longer listed, and adds the new ones.
func (n *network) setSeparateNodes(nodes []agent.SeparateNode) (err error) {
	for node, listeners := range n.separate {
		if !slices.Contains(nodes, node) {
			_ = listeners.Close()
			n.remove(sandboxOf(node).PodUID)
			delete(n.separate, node)
		}
	}
	for _, node := range nodes {
		if n.separate[node] != nil || !running(node.Process) { // the server restarts one that has exited
			continue
		}
		if failure := n.add(sandboxOf(node)); failure != nil {
			err = errors.Join(err, fmt.Errorf("node %s: %w", node.Name, failure))
			continue
		}
		n.separate[node] = &forward.Proxy{}
	}
	return err
}

func (n *network) listenInSeparateNodes() (err error) {
	for node, listeners := range n.separate {
		s := n.sandboxes[sandboxOf(node).PodUID]
		if s == nil { // it has exited
			_ = listeners.Close()
			continue
		}
		routes := listeners.NodeRoutes(n.cluster.Model, s.Addr, nodeDialer(n.cluster, node.Name))
		n.routeToServer(routes, netip.AddrPortFrom(netip.IPv4Unspecified(), node.Kubelet.Port()), node.Kubelet)
		if failure := s.ns.enter(func() error { return listeners.Set(routes) }); failure != nil {
			err = errors.Join(err, fmt.Errorf("node %s: %w", node.Name, failure))
		}
	}
	return err
}

// nodeDialer exempts a node's own programs from the policies of the pods on that node. All other clients are external,
// even the engine's host.
func nodeDialer(c firewall.Cluster, node string) forward.Dialer {
	dial := backendDialer(c)
	return func(network string, client netip.Addr, backend netip.AddrPort) (net.Conn, error) {
		if pod := c.Model.Peer(backend.Addr()).Pod; client.IsLoopback() && pod != nil && pod.Node == node {
			return dial(network, c.Gateway, backend)
		}
		return dial(network, c.Model.Addresses.External, backend)
	}
}
