package servers

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"strings"
	"time"

	"kuberow/simulator/internal/kernel"
	"kuberow/simulator/internal/network"
)

// nginxExchange is what happened between nginx and an upstream server.
type nginxExchange struct {
	addr   netip.AddrPort
	status int
	delay  time.Duration // of the connections that timed out
}

// proxy passes the request to the next upstream server that accepts a connection.
func (r *nginxRequest) proxy() network.Response {
	target, err := url.ParseRequestURI(r.upstreamTarget())
	if err != nil {
		return r.giveUp("nginx's proxy_pass with an unusual URL")
	}
	for _, u := range r.location.Proxy.Upstreams {
		if r.site.hosts[u.Host] == nil {
			return r.giveUp(outsideHost(u))
		}
	}
	call := network.Call{Method: r.method, URL: target, Header: r.upstreamHeaders(), Body: r.Data}
	r.checkHeaders(call.Header)
	if r.unknown != "" {
		return network.Response{}
	}
	host := network.HostOf(r.master.Process)
	for _, addr := range r.upstreamAddresses() {
		r.upstream.addr = addr
		conn, err := host.Relay(r.Request, addr)
		unknown, isUnknown := errors.AsType[*kernel.NotSimulatedError](err)
		switch {
		case err == nil:
			return r.exchange(conn, call)
		case isUnknown:
			return r.giveUp(unknown.What)
		case errors.Is(err, network.ErrUnreachable) && !host.InPodRange(addr.Addr()):
			return r.giveUp("nginx's connection to an address outside the cluster")
		case errors.Is(err, kernel.ErrTimeout):
			r.logError("upstream timed out (110: Connection timed out) while connecting to upstream")
			r.upstream.status = http.StatusGatewayTimeout
			r.upstream.delay += r.block.Duration("proxy_connect_timeout", time.Minute)
		default:
			r.logError(fmt.Sprintf("connect() failed (%d: %v) while connecting to upstream", errno(err), err))
			r.upstream.status = http.StatusBadGateway
		}
	}
	return r.fail(r.upstream.status)
}

// upstreamAddresses returns the addresses in the order in which to try them. Each request starts with the next.
func (r *nginxRequest) upstreamAddresses() (all []netip.AddrPort) {
	group := r.location.Proxy.Upstreams
	for _, u := range group {
		for _, addr := range r.site.hosts[u.Host] {
			all = append(all, netip.AddrPortFrom(addr, u.Port))
		}
	}
	first := r.site.turns[group[0].At] % len(all)
	r.site.turns[group[0].At] = first + 1
	return slices.Concat(all[first:], all[:first])
}

func (r *nginxRequest) upstreamTarget() string {
	uri := r.uri
	if prefix := r.location.Proxy.Path; prefix != "" {
		if len(uri) < len(r.location.Path) { // try_files has shortened it, and versions of nginx differ
			r.giveUp("nginx's proxy_pass with a path, after try_files")
			return ""
		}
		uri = prefix + uri[len(r.location.Path):]
	} else if r.redirects == 0 {
		return r.RequestURI
	}
	return withArgs(escapeURI(uri), r.args)
}

func (r *nginxRequest) upstreamHeaders() []string {
	passed := r.Header.Clone()
	maps.DeleteFunc(passed, func(name string, _ []string) bool {
		return name == "Te" || name == "Keep-Alive" || name == "Upgrade" || strings.Contains(name, "_")
	})
	host := r.location.Proxy.Host
	connection := "close"
	var set []string
	for _, d := range r.block.Inherited("proxy_set_header") {
		name := d.Args[0]
		value := r.expand(d.Args[1])
		passed.Del(name)
		switch {
		case strings.EqualFold(name, "Host"):
			if host = value; host == "" {
				r.giveUp("nginx's proxy_pass with an empty Host header")
			}
		case strings.EqualFold(name, "Connection"):
			connection = value
		case value != "":
			set = append(set, name+": "+value)
		}
	}
	if connection != "" {
		set = append(set, "Connection: "+connection)
	}
	return slices.Concat([]string{"Host: " + host}, set, network.HeaderLines(passed))
}

func (r *nginxRequest) exchange(conn *network.Conn, call network.Call) network.Response {
	conn.Timeout = r.block.Duration("proxy_read_timeout", time.Minute)
	reply, err := conn.RoundTrip(call)
	if err != nil {
		conn.Close()
		return r.failToRead(err)
	}
	r.upstream.status = reply.StatusCode
	if conn.Unanswered() != "" { // error_page must not turn that error into a success
		r.errorStatus = 0
	}
	if reply.Header.Get("X-Accel-Redirect") != "" {
		r.giveUp("the header X-Accel-Redirect in nginx")
	}
	reply.Header.Del("Server")
	reply.Header.Del("Keep-Alive")
	if types := reply.Header["Content-Type"]; len(types) > 1 {
		reply.Header.Set("Content-Type", types[len(types)-1])
		if r.block.Value("charset", "off") != "off" {
			r.giveUp("nginx's charset for a response with two types")
		}
	}
	if location := reply.Header.Get("Location"); location != "" {
		reply.Header.Set("Location", r.rewriteLocation(location))
	}
	return network.Response{
		Status: cmp.Or(r.errorStatus, reply.StatusCode), Header: network.HeaderLines(reply.Header),
		Stream: conn.Stream(reply), Length: reply.ContentLength,
	}
}

func (r *nginxRequest) failToRead(err error) network.Response {
	problem := "upstream prematurely closed connection"
	r.upstream.status = http.StatusBadGateway
	switch {
	case errors.Is(err, network.ErrNotHTTP):
		return r.giveUp("nginx's response to an upstream server that does not speak HTTP")
	case errors.Is(err, kernel.ErrTimeout):
		problem = "upstream timed out (110: Connection timed out)"
		r.upstream.status = http.StatusGatewayTimeout
	}
	r.logError(problem + " while reading response header from upstream")
	return r.fail(r.upstream.status)
}

// rewriteLocation is the default of proxy_redirect: it turns the upstream server's URLs back into nginx's.
func (r *nginxRequest) rewriteLocation(location string) string {
	upstream := r.location.Proxy.URL
	own := r.location.Path
	if r.location.Proxy.Path == "" {
		upstream += "/"
		own = "/"
	}
	rest, matches := strings.CutPrefix(location, upstream)
	if !matches || r.block.Value("proxy_redirect", "") == "off" {
		return location
	}
	return r.absolute(own + rest)
}
