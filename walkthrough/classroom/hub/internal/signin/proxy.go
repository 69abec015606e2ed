package signin

import (
	"net"
	"net/http"
	"net/netip"
	"slices"
	"strings"
)

// Proxy says whose headers a class trusts.
type Proxy struct {
	UserHeader string // names the user in the requests of Trusted; may be empty
	Trusted    []netip.Prefix
	OnLoopback bool // a reverse proxy on this machine sets X-Forwarded-For
}

// User returns the user that a trusted proxy names, or "". If the header is repeated, a client may have sent one.
func (p Proxy) User(r *http.Request) string {
	if values := r.Header.Values(p.UserHeader); len(values) == 1 && p.trusts(r) {
		return strings.TrimSpace(values[0])
	}
	return ""
}

func (p Proxy) trusts(r *http.Request) bool {
	peer, _ := netip.ParseAddrPort(r.RemoteAddr) // no prefix contains an invalid address
	return slices.ContainsFunc(p.Trusted, func(one netip.Prefix) bool { return one.Contains(peer.Addr().Unmap()) })
}

// networkOf returns the address that a request came from, or the network for IPv6, where one host has many.
func (p Proxy) networkOf(r *http.Request) netip.Prefix {
	host, _, _ := net.SplitHostPort(r.RemoteAddr)
	address, _ := netip.ParseAddr(host)
	hops := strings.Join(r.Header.Values("X-Forwarded-For"), ",")
	if p.OnLoopback && address.IsLoopback() || p.trusts(r) {
		// The proxy adds the last entry. A client can write the others.
		address, _ = netip.ParseAddr(strings.TrimSpace(hops[strings.LastIndex(hops, ",")+1:]))
	}
	address = address.Unmap()
	network, _ := address.Prefix(min(64, address.BitLen()))
	return network
}
