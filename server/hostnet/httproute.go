package hostnet

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"kuberow/internal/model/netmodel"
)

// RouteURLs returns a URL for each match of a Gateway or an HTTPRoute, which kind names. A host, the name or port of
// a listener, and secure each narrow the result. Every listener and host gets a free port of its own.
func (g *Gateway) RouteURLs(kind string, ref netmodel.Ref, host, port string, secure bool) (urls []URL, err error) {
	m := g.config.Model()
	for l, route := range m.Matches(kind, ref) {
		otherHost := host != "" && netmodel.MatchHost(route.Host, netmodel.HostName(host), true) == 0
		otherScheme := secure && !l.Secure()
		otherPort := port != "" && port != l.Name && port != strconv.Itoa(int(l.Addr.Port()))
		if otherHost || otherScheme || otherPort {
			continue
		}
		u, err := g.listenerURL(m, l, route, cmp.Or(host, route.Host))
		if err != nil {
			return nil, err
		}
		if !slices.Contains(urls, u) {
			urls = append(urls, u)
		}
	}
	if len(urls) == 0 {
		return nil, fmt.Errorf("%s/%s has no URL: %s", strings.ToLower(kind), ref.Name,
			cmp.Or(m.Unserved[kind+"/"+ref.String()], "no listener with a route matches --host, --port and --https"))
	}
	return urls, nil
}

func (g *Gateway) listenerURL(m *netmodel.Model, l *netmodel.Listener, r *netmodel.Route, host string) (URL, error) {
	b := binding{
		protocol: netmodel.TCP, service: l.Service,
		entry: netmodel.Entry{Gateway: l.Addr, Secure: l.Secure()}, host: netmodel.SampleHost(host),
	}
	base, err := g.openFirst(scheme(l.Secure()), b)
	request := r.Sample(b.entry)
	request.Host = b.host
	u := URL{URL: base, Target: fmt.Sprintf("%s on listener %s", r, l.Name), Warning: g.routeProblem(m, r)}
	if path := request.URL.String(); path != "/" {
		u.URL += path
	}
	needsMoreThanURL := len(r.Headers) > 0 || r.Method != "" && r.Method != "GET"
	if winner := m.Match(request); winner != nil && winner.Owner != r.Owner {
		u.Warning = fmt.Sprintf("HTTPRoute %s takes precedence for %s", winner.Owner, u.Target)
	} else if u.Warning == "" && needsMoreThanURL {
		u.Warning = fmt.Sprintf("the rule matches only %s", r)
	}
	return u, err
}
