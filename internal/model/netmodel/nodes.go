package netmodel

import (
	"context"
	"fmt"
	"net/http"
	"net/netip"
	"strconv"
	"strings"
)

// NodeRange holds the addresses of nodes that have their own, with --system-pods. They are loopback addresses, so that
// the server can listen on them without privileges. Inside the cluster, they are ordinary addresses.
var NodeRange = netip.MustParsePrefix("127.1.0.0/16")

// NodeAddress returns a virtual node's own address: 127.1.0.10 for the control plane, 127.1.0.11 for node-1, and so on.
func NodeAddress(name string) netip.Addr {
	n, _ := strconv.Atoi(strings.TrimPrefix(name, "node-"))
	n += 10
	return netip.AddrFrom4([4]byte{127, 1, byte(n >> 8), byte(n)})
}

// IsLoopback reports whether a pod that connects to an address reaches itself.
func IsLoopback(addr netip.Addr) bool { return addr.IsLoopback() && !NodeRange.Contains(addr) }

// IsNode reports whether an address belongs to a node.
func (m *Model) IsNode(addr netip.Addr) bool { return addr == m.Addresses.Node || m.Nodes[addr] != "" }

// Localhost returns the destination of a connection. On a node's network, 127.0.0.1 also has the node's frontends.
func (m *Model) Localhost(from netip.Addr, protocol Protocol, to netip.AddrPort) netip.AddrPort {
	own := netip.AddrPortFrom(from, to.Port())
	if IsLoopback(to.Addr()) && m.Nodes[from] != "" && m.Frontend(protocol, own) != nil {
		return own
	}
	return to
}

// Masquerade returns the address that replaces a client's, or the zero address. A node puts its own on the connections
// that it may forward to another node, so that replies return through it.
func (f *Frontend) Masquerade() (addr netip.Addr) {
	if f.Node != "" && !f.Local {
		addr = f.Addr.Addr()
	}
	return addr
}

type masqueradeKey struct{}

// WithMasquerade passes [Peer.Masquerade] to [Runtime.DialFrom].
func WithMasquerade(ctx context.Context, addr netip.Addr) context.Context {
	return context.WithValue(ctx, masqueradeKey{}, addr)
}

// MasqueradeFrom returns the address from WithMasquerade, or the zero address.
func MasqueradeFrom(ctx context.Context) netip.Addr {
	addr, _ := ctx.Value(masqueradeKey{}).(netip.Addr)
	return addr
}

// Health returns the status and JSON body of kube-proxy's response on a HealthCheck frontend.
func (f *Frontend) Health() (status int, body string) {
	status = http.StatusOK
	if len(f.Endpoints) == 0 {
		status = http.StatusServiceUnavailable
	}
	return status, fmt.Sprintf("{\n\t\"service\": {\n\t\t\"namespace\": %q,\n\t\t\"name\": %q\n\t},\n"+
		"\t\"localEndpoints\": %d,\n\t\"serviceProxyHealthy\": true\n}\n",
		f.Service.Namespace, f.Service.Name, len(f.Endpoints))
}
