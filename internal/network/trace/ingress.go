package trace

import (
	"cmp"
	"net/netip"
	"slices"

	"kuberow/internal/network/netmodel"
)

// connectToIngress takes the host and path from the Ingress's first rule, unless the request has its own.
func (t *tracer) connectToIngress(ref netmodel.Ref) {
	i := slices.IndexFunc(t.model.Routes, func(r netmodel.Route) bool { return r.Ingress == ref })
	if i < 0 {
		t.add(stepRoute, Failed, t.cite(ingressKind, ref), "the built-in controller has no routes for this Ingress")
		t.blame("the Ingress has no backends or belongs to another class; the built-in class is kuberow")
		return
	}
	first, addr := t.model.Routes[i], t.model.Addresses.Ingress
	t.HTTPHost, t.Path = cmp.Or(t.HTTPHost, first.Host, addr.String()), cmp.Or(t.Path, first.Path)
	t.connect(addr)
}

// enterIngress follows two connections: from the client to the proxy, and from the proxy to an endpoint.
func (t *tracer) enterIngress() {
	proxy := t.model.Addresses.Ingress
	if !t.checkEgress(t.flow(netip.AddrPortFrom(proxy, t.Port))) {
		return
	}
	host, path := cmp.Or(t.HTTPHost, t.Host), cmp.Or(t.Path, "/")
	switch route := t.model.Route(host, path); {
	case route == nil:
		t.add(stepRoute, Failed, t.cite(ingressKind, t.local(t.Host)), "no rule matches %s%s: 404", host, path)
		t.blame("wrong host (see --host) or path; a path of type Exact does not match the paths below it")
	case route.Problem != "":
		t.add(stepRoute, Failed, t.cite(ingressKind, route.Ingress), "%s%s has an invalid backend: 503", host, path)
		t.blame("%s", route.Problem)
	default:
		t.add(stepRoute, Passed, t.cite(ingressKind, route.Ingress), "%s%s goes to %s",
			host, path, t.name(serviceKind, route.Backend.Service))
		t.from = t.model.Peer(proxy)
		t.enterService(&route.Backend, "")
	}
}
