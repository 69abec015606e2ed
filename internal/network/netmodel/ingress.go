package netmodel

import (
	"net"
	"path"
	"slices"
	"strings"
)

// Route is one path, or the default backend, of an Ingress that the built-in proxy serves.
type Route struct {
	Ingress Ref
	Host    string `json:",omitempty"` // a name, a wildcard such as *.example.com, or empty for any host
	Path    string `json:",omitempty"` // empty for a default backend
	Exact   bool   `json:",omitempty"`
	// Backend has no address: the proxy connects to endpoints directly. If there are none, it responds with 503.
	Backend Frontend
	Problem string `json:",omitempty"` // why the backend is invalid, such as a missing Service
}

// TLSHost names the Secret that holds a host's certificate.
type TLSHost struct {
	Host   string `json:",omitempty"` // as in Route
	Secret Ref
}

// Route returns the route for a request's Host header and decoded path, or nil if the response is 404.
//
// Only the rules of the most specific host apply. Among them the longest path wins, then Exact over Prefix, then the
// oldest Ingress. If no path matches, a default backend does: first one of that host, then any.
func (m *Model) Route(host, requestPath string) *Route {
	host, requestPath = HostName(host), CleanPath(requestPath)
	specificity := 0
	for i := range m.Routes {
		specificity = max(specificity, matchHost(m.Routes[i].Host, host))
	}
	var best *Route
	var bestRank []int
	for i := range m.Routes {
		r := &m.Routes[i]
		match := matchHost(r.Host, host)
		if match == 0 || r.Path != "" && (match < specificity || !r.matchesPath(requestPath)) {
			continue
		}
		if rank := r.rank(match); slices.Compare(rank, bestRank) > 0 {
			best, bestRank = r, rank
		}
	}
	return best
}

func (r *Route) rank(hostMatch int) []int {
	length := len(strings.TrimRight(r.Path, "/"))
	switch {
	case r.Exact:
		return []int{hostMatch, length, 2}
	case r.Path != "":
		return []int{hostMatch, length, 1}
	}
	return []int{hostMatch, 0, 0}
}

func (r *Route) matchesPath(requestPath string) bool {
	if r.Exact {
		return requestPath == r.Path
	}
	return strings.HasPrefix(requestPath+"/", strings.TrimRight(r.Path, "/")+"/")
}

// Certificate returns the Secret for a TLS server name.
func (m *Model) Certificate(host string) (secret Ref, ok bool) {
	best := 0
	for _, t := range m.TLS {
		if match := matchHost(t.Host, HostName(host)); match > best {
			secret, best = t.Secret, match
		}
	}
	return secret, best > 0
}

// matchHost returns 0 for no match, and more for a more specific pattern. A wildcard covers exactly one label.
func matchHost(pattern, host string) int {
	label, parent, _ := strings.Cut(host, ".")
	switch {
	case pattern == "":
		return 1
	case pattern == host:
		return 3
	case label != "" && pattern == "*."+parent:
		return 2
	}
	return 0
}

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
