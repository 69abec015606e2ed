package netmodel

import (
	"cmp"
	"fmt"
	"net"
	"net/netip"
	"net/textproto"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Target is a backend of a route. A rule that only redirects has one without a Service.
type Target struct {
	Weight int // positive
	// Backend has no address: the proxy connects to endpoints directly. If there are none, it responds with 503.
	Backend Frontend
	Problem string       `json:",omitempty"` // why the backend is invalid, such as a missing Service
	Refused bool         `json:",omitempty"` // Problem is an access rule that the proxy cannot enforce
	Filters []HTTPFilter `json:",omitempty"` // those of the rule, then those of the backend
	Retry   Retry        `json:",omitzero"`
}

// Redirects reports whether the proxy responds itself, with a redirect.
func (t *Target) Redirects() bool {
	return slices.ContainsFunc(t.Filters, func(f HTTPFilter) bool { return f.Redirect != 0 })
}

// Failure returns the status and the reason with which requests fail, or 0.
func (t *Target) Failure(e Entry) (status int, reason string) {
	switch {
	case t.Refused, t.Problem != "" && e.Gateway.IsValid():
		return 500, t.Problem
	case t.Problem != "":
		return 503, t.Problem
	case len(t.Backend.Endpoints) == 0 && !t.Redirects():
		return 503, fmt.Sprintf("Service %s has no ready endpoints", t.Backend.Service)
	}
	return 0, ""
}

// HTTPFilter changes a request or its response. Empty fields change nothing.
type HTTPFilter struct {
	Request, Response HeaderEdit `json:",omitzero"`
	// Redirect is a status code. If it is set, the fields below change the Location instead of the request.
	Redirect     int    `json:",omitempty"`
	Scheme, Host string `json:",omitempty"`
	Port         uint16 `json:",omitempty"`
	Path         string `json:",omitempty"` // replaces the whole path
	Prefix       string `json:",omitempty"` // replaces the part that the route matched
}

// HeaderEdit changes headers.
type HeaderEdit struct {
	Set, Add []Pair   `json:",omitempty"`
	Remove   []string `json:",omitempty"`
}

func (e HeaderEdit) apply(header textproto.MIMEHeader) {
	for _, p := range e.Set {
		header.Set(p.Name, p.Value)
	}
	for _, p := range e.Add {
		header.Add(p.Name, p.Value)
	}
	for _, name := range e.Remove {
		header.Del(name)
	}
}

// Decision is what the proxy does with a request. The proxy of the host and of Docker pods, and that of simulated
// pods, only carry it out.
type Decision struct {
	Status int    // if set, the proxy responds itself
	Reason string // for the body of that response
	// URL is the Location of a redirect, or else the Host header, path and query for the endpoint.
	URL      url.URL
	Service  Ref
	Endpoint netip.AddrPort
	Retry    Retry // has the attempts that are left

	filters  []HTTPFilter
	backends []Backend
}

// Decide matches a request with a route, and picks a target and an endpoint.
func (b *Balancer) Decide(m *Model, r Request, now time.Time) Decision {
	if m.misdirected(r) {
		reason := fmt.Sprintf("host %q belongs to another listener than the TLS server name %q", r.Host, r.ServerName)
		return Decision{Status: 421, Reason: reason}
	}
	route := m.Match(r)
	if route == nil {
		kind := "Ingress rule"
		if r.Gateway.IsValid() {
			kind = "HTTPRoute"
		}
		return Decision{Status: 404, Reason: fmt.Sprintf("no %s matches host %q and path %q", kind, r.Host, r.URL.Path)}
	}
	target := b.pickTarget(r.Gateway, route)
	if status, reason := target.Failure(r.Entry); status != 0 {
		return Decision{Status: status, Reason: reason}
	}
	d := route.Filter(target, r)
	if d.Status == 0 {
		d.backends, _ = m.Backends(&target.Backend, "") // Failure has seen endpoints
		d.Service = target.Backend.Service
		d.Endpoint = b.Pick(&target.Backend, d.backends, r.Client, now).Addr
		d.Retry = target.Retry
	}
	return d
}

// Filter applies the rewrites and redirects of one of the route's targets.
func (r *Route) Filter(target *Target, request Request) Decision {
	d := Decision{URL: *request.URL, filters: target.Filters}
	d.URL.Scheme = "http"
	d.URL.User = nil
	d.URL.Host = request.Host
	if r.Rewrite != nil {
		d.URL.Path, _ = r.Rewrite(CleanPath(d.URL.Path))
	}
	for _, f := range target.Filters {
		if f.Path != "" {
			d.URL.Path = f.Path
			d.URL.RawPath = ""
		} else if f.Prefix != "" {
			replace := func(path string) string {
				rest := strings.TrimPrefix(CleanPath(path), strings.TrimRight(r.Path, "/"))
				return cmp.Or(strings.TrimRight(f.Prefix, "/")+rest, "/")
			}
			d.URL.Path = replace(request.URL.Path)
			d.URL.RawPath = replace(request.URL.EscapedPath())
		}
		d.URL.Host = cmp.Or(f.Host, d.URL.Host)
		if f.Redirect != 0 {
			f.locate(&d.URL, request.Entry)
			d.Status = f.Redirect
			d.Reason = d.URL.String()
			break
		}
	}
	return d
}

// locate sets the scheme and port of a redirect. A new scheme implies its usual port, and otherwise the listener's.
func (f HTTPFilter) locate(u *url.URL, e Entry) {
	if e.Secure {
		u.Scheme = "https"
	}
	u.Scheme = cmp.Or(f.Scheme, u.Scheme)
	u.Host = HostName(u.Host)
	port := f.Port
	if f.Scheme == "" {
		port = cmp.Or(port, e.Gateway.Port())
	}
	usualHTTP := port == 80 && u.Scheme == "http"
	usualHTTPS := port == 443 && u.Scheme == "https"
	if port != 0 && !usualHTTP && !usualHTTPS {
		u.Host = net.JoinHostPort(u.Host, strconv.Itoa(int(port)))
	}
}

// EditRequest applies the filters to the headers for the endpoint, and returns the Host header separately.
func (d *Decision) EditRequest(header textproto.MIMEHeader) (host string) {
	for _, f := range d.filters {
		f.Request.apply(header)
	}
	defer header.Del("Host")
	return cmp.Or(header.Get("Host"), d.URL.Host)
}

// EditResponse applies the filters to the headers for the client, and adds the Location of a redirect.
func (d *Decision) EditResponse(header textproto.MIMEHeader) {
	if d.Status/100 == 3 {
		header.Set("Location", d.URL.String())
	}
	for _, f := range d.filters {
		f.Response.apply(header)
	}
}

type ruleKey struct {
	gateway netip.AddrPort
	route   Ref
	rule    int
}

// share is a target's state in a smooth weighted round robin.
type share struct{ weight, credit int }

// pickTarget needs no randomness, so deterministic runs stay identical. Each request adds every target's weight to
// its credit, and goes to the target with the most, which pays the sum. A full round has exactly the given shares.
func (b *Balancer) pickTarget(gateway netip.AddrPort, r *Route) *Target {
	if len(r.Targets) == 1 {
		return &r.Targets[0]
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.shares == nil || len(b.shares) > maxSharedRules {
		b.shares = map[ruleKey][]share{}
	}
	key := ruleKey{gateway, r.Owner, r.Rule}
	shares := b.shares[key]
	if !slices.EqualFunc(shares, r.Targets, func(s share, t Target) bool { return s.weight == t.Weight }) {
		shares = make([]share, len(r.Targets))
		b.shares[key] = shares
	}
	best := 0
	sum := 0
	for i, t := range r.Targets {
		shares[i] = share{t.Weight, shares[i].credit + t.Weight}
		sum = sum + t.Weight
		if shares[i].credit > shares[best].credit {
			best = i
		}
	}
	shares[best].credit -= sum
	return &r.Targets[best]
}

// maxSharedRules bounds what deleted routes leave behind.
const maxSharedRules = 10000
