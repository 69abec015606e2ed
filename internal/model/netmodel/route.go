package netmodel

import (
	"cmp"
	"fmt"
	"iter"
	"net"
	"net/netip"
	"net/textproto"
	"net/url"
	"path"
	"slices"
	"strings"
)

// Route is one path or the default backend of an Ingress, or one match of an HTTPRoute for one host.
type Route struct {
	Owner   Ref    // the Ingress or HTTPRoute
	Rule    int    `json:",omitempty"` // the index of an HTTPRoute's rule
	Host    string `json:",omitempty"` // a name, a wildcard such as *.example.com, or empty for any host
	Path    string `json:",omitempty"` // empty for a default backend
	Exact   bool   `json:",omitempty"`
	Method  string `json:",omitempty"`
	Headers []Pair `json:",omitempty"`
	Query   []Pair `json:",omitempty"`
	// Rewrite, if set, decides instead of Path whether a path matches, and returns the path for the backend. Only
	// clusters with simulated pods have it, so the agent needs neither it nor package regexp.
	Rewrite func(path string) (string, bool) `json:"-"`
	// Pattern is the regular expression of Rewrite. Path is then its literal prefix.
	Pattern string `json:",omitempty"`
	// Targets share the requests by weight. There is at least one, and exactly one for an Ingress.
	Targets []Target
}

// String describes the requests that the route matches.
func (r *Route) String() string {
	text := strings.TrimSpace(r.Method+" "+cmp.Or(r.Host, "*")) + r.Sample(Entry{}).URL.String()
	for _, p := range r.Headers {
		text += fmt.Sprintf(" [%s: %s]", p.Name, p.Value)
	}
	return text
}

// Sample returns a request that the route matches.
func (r *Route) Sample(e Entry) Request {
	query := url.Values{}
	header := textproto.MIMEHeader{}
	for _, p := range r.Query {
		query.Set(p.Name, p.Value)
	}
	HeaderEdit{Set: r.Headers}.apply(header)
	return Request{
		Entry: e, Method: cmp.Or(r.Method, "GET"), Host: SampleHost(r.Host), Header: header,
		URL: &url.URL{Path: r.Path, RawQuery: query.Encode()},
	}
}

// Pair is a header or a query parameter.
type Pair struct{ Name, Value string }

// Listener is a programmed listener of a Gateway. Listeners with different hosts can share an address.
type Listener struct {
	Gateway Ref
	Service Ref // which reserves the address
	Name    string
	Addr    netip.AddrPort
	Host    string  `json:",omitempty"` // as in Route
	Secrets []Ref   `json:",omitempty"` // the certificates
	Routes  []Route `json:",omitempty"` // oldest HTTPRoute first
}

// Secure reports whether the listener's protocol is HTTPS.
func (l *Listener) Secure() bool { return len(l.Secrets) > 0 }

// Entry is where a connection enters the proxy.
type Entry struct {
	Gateway netip.AddrPort // unset for the address that all Ingresses share
	Secure  bool
}

// Entry reports whether the proxy listens at a TCP address.
func (m *Model) Entry(to netip.AddrPort) (Entry, bool) {
	if to.Addr() == m.Addresses.Ingress {
		return Entry{Secure: to.Port() == 443}, to.Port() == 80 || to.Port() == 443
	}
	i := slices.IndexFunc(m.Listeners, func(l Listener) bool { return l.Addr == to })
	return Entry{Gateway: to, Secure: i >= 0 && m.Listeners[i].Secure()}, i >= 0
}

// Listener returns the listener at an address with the most specific match for a host, or nil.
func (m *Model) Listener(addr netip.AddrPort, host string) (listener *Listener) {
	best := 0
	for i, l := range m.Listeners {
		if match := MatchHost(l.Host, HostName(host), true); l.Addr == addr && match > best {
			listener = &m.Listeners[i]
			best = match
		}
	}
	return listener
}

// misdirected reports whether the Host header belongs to another listener than the one that the TLS handshake chose.
// Serving the request would let one listener's certificate stand in for another's.
func (m *Model) misdirected(r Request) bool {
	if !r.Secure || !r.Gateway.IsValid() {
		return false
	}
	chosen := m.Listener(r.Gateway, r.ServerName)
	wanted := m.Listener(r.Gateway, r.Host)
	return chosen != nil && wanted != nil && chosen != wanted
}

// Matches yields the routes of a Gateway or an HTTPRoute, which kind names, each with its listener.
func (m *Model) Matches(kind string, ref Ref) iter.Seq2[*Listener, *Route] {
	return func(yield func(*Listener, *Route) bool) {
		for i, l := range m.Listeners {
			for j, r := range l.Routes {
				ofGateway := kind == "Gateway" && l.Gateway == ref
				ofRoute := kind == "HTTPRoute" && r.Owner == ref
				if (ofGateway || ofRoute) && !yield(&m.Listeners[i], &l.Routes[j]) {
					return
				}
			}
		}
	}
}

// Request is an HTTP request that has reached the proxy.
type Request struct {
	Entry
	Client       netip.Addr
	ServerName   string // from the TLS handshake (SNI); empty if the client sent none
	Method, Host string
	URL          *url.URL
	Header       textproto.MIMEHeader
}

// TLSHost names the Secret that holds a host's certificate.
type TLSHost struct {
	Host   string `json:",omitempty"` // as in Route
	Secret Ref
}

// Route returns the Ingress route for a request's Host header and decoded path, or nil.
func (m *Model) Route(host, requestPath string) *Route {
	return m.Match(Request{Host: host, URL: &url.URL{Path: requestPath}})
}

// Match returns the route for a request, or nil if the response is 404.
//
// Only the routes of a Gateway's most specific listener apply, or the Ingress rules of the most specific host. Among
// them the most specific host wins, then the longest path, Exact over Prefix, a method, the most headers, the most
// query parameters, and the oldest object. If no path matches, a default backend does: one of that host, then any.
func (m *Model) Match(request Request) *Route {
	host := HostName(request.Host)
	requestPath := CleanPath(request.URL.Path)
	routes := m.Routes
	specificity := 0
	gateway := request.Gateway.IsValid()
	if !gateway {
		for i := range routes {
			specificity = max(specificity, MatchHost(routes[i].Host, host, false))
		}
	} else if l := m.Listener(request.Gateway, host); l != nil {
		routes = l.Routes
	} else {
		return nil
	}
	var best *Route
	var bestRank []int
	for i := range routes {
		r := &routes[i]
		match := MatchHost(r.Host, host, gateway)
		if match == 0 {
			continue
		}
		outranked := match < specificity // by the rules of a more specific host
		if r.Path != "" && (outranked || !r.matchesPath(requestPath)) {
			continue
		}
		if !r.matches(request) {
			continue
		}
		if rank := r.rank(match); slices.Compare(rank, bestRank) > 0 {
			best = r
			bestRank = rank
		}
	}
	return best
}

func (r *Route) rank(hostMatch int) []int {
	kind := min(len(r.Path), 1) // 0 for a default backend
	if r.Exact {
		kind = 2
	}
	length := len(cmp.Or(r.Pattern, strings.TrimRight(r.Path, "/")))
	return []int{hostMatch, length, kind, len(r.Method), len(r.Headers), len(r.Query)}
}

func (r *Route) matches(request Request) bool {
	headerDiffers := func(p Pair) bool {
		if strings.EqualFold(p.Name, "Host") {
			return request.Host != p.Value
		}
		return strings.Join(request.Header.Values(p.Name), ",") != p.Value
	}
	queryDiffers := func(p Pair) bool { return request.URL.Query().Get(p.Name) != p.Value }
	methodMatches := r.Method == "" || r.Method == request.Method
	return methodMatches &&
		!slices.ContainsFunc(r.Headers, headerDiffers) && !slices.ContainsFunc(r.Query, queryDiffers)
}

func (r *Route) matchesPath(requestPath string) bool {
	if r.Rewrite != nil {
		_, matches := r.Rewrite(requestPath)
		return matches
	} else if r.Exact {
		return requestPath == r.Path
	}
	return strings.HasPrefix(requestPath+"/", strings.TrimRight(r.Path, "/")+"/")
}

// Certificate returns the Secret for a TLS server name.
func (m *Model) Certificate(host string) (secret Ref, ok bool) {
	best := 0
	for _, t := range m.TLS {
		if match := MatchHost(t.Host, HostName(host), false); match > best {
			secret = t.Secret
			best = match
		}
	}
	return secret, best > 0
}

// MatchHost returns 0 for no match, and more for a more specific pattern. A wildcard covers exactly one label, as in
// an Ingress, or several if deep is set, as in a Gateway.
func MatchHost(pattern, host string, deep bool) int {
	suffix, wildcard := strings.CutPrefix(pattern, "*")
	labels, hasSuffix := strings.CutSuffix(host, suffix)
	coversLabels := labels != "" && (deep || !strings.Contains(labels, "."))
	switch {
	case pattern == "":
		return 1
	case pattern == host:
		return 2 + len(host)
	case wildcard && hasSuffix && coversLabels:
		return 2 + len(suffix)
	}
	return 0
}

// SampleHost returns a host that a pattern matches.
func SampleHost(pattern string) string { return strings.Replace(pattern, "*", "wildcard", 1) }

// HostName returns a Host header in lower case, without its port or trailing dot.
func HostName(header string) string {
	if host, _, err := net.SplitHostPort(header); err == nil {
		header = host
	}
	return strings.ToLower(strings.TrimSuffix(header, "."))
}

// CleanPath resolves dot segments, so that /public/../admin does not match /public. It keeps a trailing slash.
func CleanPath(p string) string {
	cleaned := path.Clean("/" + p)
	if cleaned != "/" && strings.HasSuffix(p, "/") {
		return cleaned + "/"
	}
	return cleaned
}
