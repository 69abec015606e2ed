package nginxconf

import (
	"cmp"
	"net/netip"
	"slices"
	"strconv"
	"strings"
)

// maxHashKey is the longest name that fits a bucket of nginx's hash tables. A longer one may stop nginx.
const maxHashKey = 46

var (
	listenAddress = whole(`(?:(\*|[\d.]+|\[::1?\]):)?(\d{1,5})`)
	// otherListenAddress matches the further forms that need no name server.
	otherListenAddress = whole(`(\*|localhost|\d+(?:\.\d+){3}|\[[\da-fA-F:]+\])(?::(\d{1,5}))?`)
	// otherListenOption matches the options of listen that nginx has, and the simulator lacks.
	otherListenOption = whole(`bind|deferred|reuseport|ssl|http2|spdy|quic|multipath|proxy_protocol|\w+=.*`)
	serverName        = whole(`|(\*\.)?[^*~$.]+(\.[^*~$.]+)*|([^*~$.]+\.)+\*`)
)

func parsePort(text string) (uint16, bool) {
	port, err := strconv.ParseUint(text, 10, 16)
	return uint16(port), err == nil && port != 0
}

// parseListen returns the address of a listen directive. It is the zero value for a Unix socket.
func parseListen(d *Directive) (netip.AddrPort, error) {
	if strings.HasPrefix(d.Args[0], "unix:") {
		return netip.AddrPort{}, nil
	}
	unknown := unsupportedForm(d)
	unknown.hidesPorts = true
	parts := listenAddress().FindStringSubmatch(d.Args[0])
	if parts == nil {
		parts = otherListenAddress().FindStringSubmatch(d.Args[0])
	}
	if parts == nil {
		return netip.AddrPort{}, unknown
	}
	port, ok := parsePort(cmp.Or(parts[2], "80"))
	if !ok {
		return netip.AddrPort{}, errorAt(d, `invalid port in %q of the "listen" directive`, d.Args[0])
	}
	aliases := map[string]string{"": "0.0.0.0", "*": "0.0.0.0", "localhost": "127.0.0.1"}
	addr, err := netip.ParseAddr(cmp.Or(aliases[parts[1]], strings.Trim(parts[1], "[]")))
	if err != nil {
		return netip.AddrPort{}, unknown
	}
	return netip.AddrPortFrom(addr, port), nil
}

// opaqueSocket is an address on which nginx listens in a way that is not simulated.
type opaqueSocket struct {
	addr   netip.AddrPort
	reason *UnsupportedError
}

// addOpaqueSocket adds the socket of an unsupported listen directive, if that is for TCP and IPv4.
func (c *Config) addOpaqueSocket(addr netip.AddrPort, d *Directive, reason *UnsupportedError) {
	if addr.Addr().IsUnspecified() && slices.Contains(d.Args, "ipv6only=off") {
		addr = anyAddress(addr.Port())
	}
	if addr.Addr().Is4() && !slices.Contains(d.Args, "udp") {
		c.opaque = append(c.opaque, opaqueSocket{addr, reason})
	}
}

// UnsupportedOn returns why no request to a port is simulated, or nil. An option such as ssl applies to all its servers.
func (c *Config) UnsupportedOn(port uint16) *UnsupportedError {
	for _, socket := range c.opaque {
		if socket.addr.Port() == port {
			return socket.reason
		}
	}
	return nil
}

func (l *loader) addListen(d *Directive) error {
	addr, err := parseListen(d)
	if err != nil {
		return err
	}
	listen := Listen{Addr: addr}
	isSupported := listenAddress().MatchString(d.Args[0])
	for _, option := range d.Args[1:] {
		switch {
		case option == "default_server" || option == "default":
			listen.Default = true
		case option == "ipv6only=on" && addr.Addr().Is6() && l.config.listening(addr) == nil:
		case otherListenOption().MatchString(option):
			isSupported = false
		default:
			return errorAt(d, "invalid parameter %q", option)
		}
	}
	if !addr.IsValid() || slices.Contains(d.Args, "quic") { // it opens no TCP port
		return unsupportedForm(d)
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
	if isSupported {
		return nil
	}
	reason := unsupportedForm(d)
	l.config.addOpaqueSocket(addr, d, reason)
	return reason
}

// These stand for the names that are not simulated. Each matches any host, with the highest rank that it could have.
const (
	anyPattern = "~"
	anyName    = "$"
)

func (l *loader) addNames(d *Directive) (err error) {
	for _, name := range d.Args {
		switch {
		case strings.HasPrefix(name, "~"):
			name = anyPattern
			err = unsupportedForm(d)
		case !serverName().MatchString(name) || len(name) > maxHashKey:
			name = anyName
			err = unsupportedForm(d)
		}
		l.server.Names = append(l.server.Names, strings.ToLower(name))
	}
	return err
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
	var named []netip.AddrPort
	for _, s := range c.Servers {
		for _, l := range s.Listen {
			named = append(named, l.Addr)
		}
	}
	for _, socket := range c.opaque {
		named = append(named, socket.addr)
	}
	for _, addr := range named {
		all := anyAddress(addr.Port())
		isCovered := addr != all && slices.Contains(named, all)
		if addr.Addr().Is4() && !isCovered && !slices.Contains(sockets, addr) {
			sockets = append(sockets, addr)
		}
	}
	return sockets
}

// candidates returns the servers for a request's local address, and the default among them.
func (c *Config) candidates(local netip.AddrPort) (all []*Server, fallback *Server) {
	if c.listening(local) == nil {
		local = anyAddress(local.Port())
	}
	all = c.listening(local)
	for _, s := range all {
		if fallback == nil || slices.Contains(s.Listen, Listen{Addr: local, Default: true}) {
			fallback = s
		}
	}
	return all, fallback
}

// FindServer returns the server for a request's local address and host name. It is nil if none listens there. If the
// choice depends on a directive that is not simulated, the result is the server that has it, which is Unsupported.
func (c *Config) FindServer(local netip.AddrPort, host string) *Server {
	all, best := c.candidates(local)
	if best == nil || best.changesParsing {
		return best
	}
	bestRank := 0
	for _, s := range all {
		for _, name := range s.Names {
			if rank := nameRank(name, host); rank > bestRank {
				best = s
				bestRank = rank
			}
		}
	}
	return best
}

// DefaultServer returns the server for a host that no name matches.
func (c *Config) DefaultServer(local netip.AddrPort) *Server {
	_, fallback := c.candidates(local)
	return fallback
}

// nameRank prefers an exact name, then the longest that starts with *, the longest that ends with it, and a pattern.
func nameRank(name, host string) int {
	switch {
	case name == host || name == anyName:
		return 3 * maxHashKey
	case name == anyPattern:
		return 1
	case len(host) < len(name):
	case strings.HasPrefix(name, "*") && strings.HasSuffix(host, name[1:]):
		return maxHashKey + len(name)
	case strings.HasSuffix(name, "*") && strings.HasPrefix(host, name[:len(name)-1]):
		return len(name)
	}
	return 0
}
