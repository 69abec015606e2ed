package hostnet

import (
	"cmp"
	"fmt"
	"net/url"
	"slices"
	"strings"

	networkingv1 "k8s.io/api/networking/v1"

	"kuberow/internal/model/netmodel"
	"kuberow/internal/model/netmodel/build"
)

// SyncIngress opens and closes the proxy's listeners after a change to an Ingress. It returns an error for each
// unavailable port that this Ingress needs.
func (g *Gateway) SyncIngress(ing netmodel.Ref) []error {
	m := g.config.Model()
	var wanted, needed []binding
	for _, route := range m.Routes {
		for _, secure := range []bool{false, true} {
			shared := g.ingressBinding("", secure)
			wanted = append(wanted, shared, g.ingressBinding(route.Host, secure))
			if route.Owner != ing || slices.Contains(needed, shared) {
				continue
			}
			if !secure || len(m.TLS) > 0 {
				needed = append(needed, shared)
			}
		}
	}
	g.keepOnly(netmodel.Ref{}, wanted)
	return g.openFixed(needed)
}

// ingressBinding returns the shared port for the empty host. Any other host gets a port of its own, so that a browser
// can reach it without resolving its name.
func (g *Gateway) ingressBinding(host string, secure bool) binding {
	b := binding{protocol: netmodel.TCP, entry: netmodel.Entry{Secure: secure}, host: netmodel.SampleHost(host)}
	switch {
	case host == "" && secure:
		b.port = g.config.HTTPSPort
	case host == "":
		b.port = g.config.HTTPPort
	}
	return b
}

// IngressURLs returns a URL for each path and default backend of an Ingress, or only for those of one host.
func (g *Gateway) IngressURLs(ing *networkingv1.Ingress, only string, secure bool) (urls []URL, err error) {
	m := g.config.Model()
	served := false
	for i := range m.Routes {
		route := &m.Routes[i]
		if route.Owner != build.Ref(ing) {
			continue
		}
		served = true
		if only != "" && !strings.EqualFold(only, route.Host) {
			continue
		}
		u, err := g.routeURL(m, route, secure)
		if err != nil {
			return nil, err
		}
		if !slices.ContainsFunc(urls, func(other URL) bool { return other.URL == u.URL }) {
			urls = append(urls, u)
		}
	}
	if !served {
		return nil, notServed(ing)
	} else if len(urls) == 0 {
		return nil, fmt.Errorf("ingress/%s has no rule for host %q", ing.Name, only)
	}
	return urls, nil
}

func (g *Gateway) routeURL(m *netmodel.Model, route *netmodel.Route, secure bool) (u URL, err error) {
	b := g.ingressBinding(route.Host, secure)
	if u.URL, err = g.openFirst(scheme(secure), b, b.onFreePort()); err != nil {
		return u, err
	}
	if route.Path != "/" {
		u.URL += (&url.URL{Path: route.Path}).EscapedPath()
	}
	u.Target = cmp.Or(route.Host, "*") + cmp.Or(route.Path, " (default backend)")
	u.Warning = g.routeProblem(m, route)
	if winner := m.Route(b.host, route.Path); winner != nil && winner.Owner != route.Owner {
		u.Warning = fmt.Sprintf("Ingress %s takes precedence for %s", winner.Owner, u.Target)
	}
	if secure && u.Warning == "" {
		if _, err := g.certificate(g.ctx, b.host); err != nil {
			u.Warning = err.Error()
		}
	}
	return u, nil
}

func notServed(ing *networkingv1.Ingress) error {
	hasPaths := slices.ContainsFunc(ing.Spec.Rules, func(r networkingv1.IngressRule) bool { return r.HTTP != nil })
	if !hasPaths && ing.Spec.DefaultBackend == nil {
		return fmt.Errorf("ingress/%s has no paths and no default backend", ing.Name)
	}
	class := "the default class"
	if name := build.ClassOf(ing); name != "" {
		class = fmt.Sprintf("class %q", name)
	}
	return fmt.Errorf("ingress/%s has %s, which the built-in controller does not serve; "+
		"set spec.ingressClassName to kuberow, or run kuberow url on the Service of its own controller",
		ing.Name, class)
}
