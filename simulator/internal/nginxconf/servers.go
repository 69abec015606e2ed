package nginxconf

import (
	"net/netip"
	"slices"
	"strconv"
	"strings"
)

// maxHashKey is the longest name that fits a bucket of nginx's hash tables. A longer one may stop nginx.
const maxHashKey = 46

var (
	listenAddress = whole(`(?:(\*|[\d.]+|\[::1?\]):)?(\d{1,5})`)
	// otherListenOption matches the options of listen that nginx has, and the simulator lacks.
	otherListenOption = whole(`bind|deferred|reuseport|ssl|http2|spdy|quic|multipath|proxy_protocol|\w+=.*`)
	serverName        = whole(`|(\*\.)?[^*~$.]+(\.[^*~$.]+)*|([^*~$.]+\.)+\*`)
)

func parsePort(text string) (uint16, bool) {
	port, err := strconv.ParseUint(text, 10, 16)
	return uint16(port), err == nil && port != 0
}

func (l *loader) addListen(d *Directive) error {
	parts := listenAddress().FindStringSubmatch(d.Args[0])
	if parts == nil {
		return unsupportedForm(d)
	}
	port, ok := parsePort(parts[2])
	if !ok {
		return errorAt(d, `invalid port in %q of the "listen" directive`, d.Args[0])
	}
	addr, err := netip.ParseAddr(strings.Trim(parts[1], "[]"))
	if parts[1] == "" || parts[1] == "*" {
		addr = netip.IPv4Unspecified()
	} else if err != nil {
		return unsupportedForm(d)
	}
	listen := Listen{Addr: netip.AddrPortFrom(addr, port)}
	for _, option := range d.Args[1:] {
		switch {
		case option == "default_server" || option == "default":
			listen.Default = true
		case option == "ipv6only=on" && addr.Is6() && l.config.listening(listen.Addr) == nil:
		case otherListenOption().MatchString(option):
			return unsupportedForm(d)
		default:
			return errorAt(d, "invalid parameter %q", option)
		}
	}
	for _, s := range l.config.listening(listen.Addr) {
		if s == l.server {
			return errorAt(d, "a duplicate listen %s", listen.Addr)
		}
		if listen.Default && slices.Contains(s.Listen, listen) {
			return errorAt(d, "a duplicate default server for %s", listen.Addr)
		}
	}
	l.server.Listen = append(l.server.Listen, listen)
	return nil
}

func (l *loader) addNames(d *Directive) error {
	for _, name := range d.Args {
		if !serverName().MatchString(name) || len(name) > maxHashKey {
			return unsupportedForm(d)
		}
		l.server.Names = append(l.server.Names, strings.ToLower(name))
	}
	return nil
}

// closeServer fills in the defaults of a server block.
func (l *loader) closeServer() {
	s := l.server
	if s.Names == nil {
		s.Names = []string{""}
	}
	if s.Own("listen") == nil {
		s.Listen = []Listen{{Addr: anyAddress(l.DefaultPort)}}
	}
}

// listening returns the servers that name an address.
func (c *Config) listening(addr netip.AddrPort) (servers []*Server) {
	for _, s := range c.Servers {
		if slices.ContainsFunc(s.Listen, func(l Listen) bool { return l.Addr == addr }) {
			servers = append(servers, s)
		}
	}
	return servers
}

func anyAddress(port uint16) netip.AddrPort { return netip.AddrPortFrom(netip.IPv4Unspecified(), port) }

// Sockets returns the addresses to bind. One for all interfaces also serves the others on its port. Simulated pods have
// no IPv6.
func (c *Config) Sockets() (sockets []netip.AddrPort) {
	for _, s := range c.Servers {
		for _, l := range s.Listen {
			addr := l.Addr
			if all := anyAddress(addr.Port()); c.listening(all) != nil {
				addr = all
			}
			if l.Addr.Addr().Is4() && !slices.Contains(sockets, addr) {
				sockets = append(sockets, addr)
			}
		}
	}
	return sockets
}

// FindServer returns the server for a request's local address and host name. It is nil if none listens there.
func (c *Config) FindServer(local netip.AddrPort, host string) (best *Server) {
	candidates := c.listening(local)
	if candidates == nil {
		local = anyAddress(local.Port())
		candidates = c.listening(local)
	}
	bestRank := -1
	for _, s := range candidates {
		rank := 0
		if slices.Contains(s.Listen, Listen{Addr: local, Default: true}) {
			rank = 1
		}
		for _, name := range s.Names {
			rank = max(rank, nameRank(name, host))
		}
		if rank > bestRank {
			best = s
			bestRank = rank
		}
	}
	return best
}

// DefaultServer returns the server for a host that no name matches.
func (c *Config) DefaultServer(local netip.AddrPort) *Server { return c.FindServer(local, "\x00") }

// nameRank prefers an exact name, then the longest that starts with *, and then the longest that ends with it.
func nameRank(name, host string) int {
	switch {
	case name == host:
		return 3 * maxHashKey
	case len(host) < len(name):
	case strings.HasPrefix(name, "*") && strings.HasSuffix(host, name[1:]):
		return maxHashKey + len(name)
	case strings.HasSuffix(name, "*") && strings.HasPrefix(host, name[:len(name)-1]):
		return len(name)
	}
	return 0
}
