package trace

import (
	"cmp"
	"fmt"
	"net/netip"
	"net/url"
	"slices"

	"kuberow/internal/model/importgaps"
	"kuberow/internal/model/netmodel"
)

// connectToIngress takes the host and path from the Ingress's first rule, unless the request has its own.
func (t *tracer) connectToIngress(ref netmodel.Ref) {
	i := slices.IndexFunc(t.model.Routes, func(r netmodel.Route) bool { return r.Owner == ref })
	if controller := t.otherController(ref); i < 0 && controller != "" {
		t.add(stepRoute, Unknown, t.cite(ingressKind, ref), otherRules, controller)
		return
	}
	if i < 0 {
		t.add(stepRoute, Failed, t.cite(ingressKind, ref), "the built-in controller has no routes for this Ingress")
		t.blame("the Ingress has no backends or belongs to another class; the built-in class is kuberow")
		t.doubt(t.known.Lacks("ingressclasses.networking.k8s.io", importgaps.All))
		return
	}
	first := t.model.Routes[i]
	addr := t.model.Addresses.Ingress
	t.HTTPHost = cmp.Or(t.HTTPHost, first.Host, addr.String())
	t.Path = cmp.Or(t.Path, first.Path)
	t.connect(addr)
}

// connectToGateway takes the request from the first match of a Gateway or an HTTPRoute that fits the host and port.
func (t *tracer) connectToGateway(k *kind, name string) {
	ref := t.local(t.Host)
	var listener *netmodel.Listener
	var route *netmodel.Route
	best := -1
	for l, r := range t.model.Matches(name, ref) {
		fit := min(1, netmodel.MatchHost(r.Host, netmodel.HostName(t.HTTPHost), true))
		if l.Addr.Port() == t.Port {
			fit += 2
		}
		if fit > best {
			listener = l
			route = r
			best = fit
		}
	}
	if controller := t.otherGatewayController(k, ref); route == nil && controller != "" {
		t.add(name, Unknown, t.cite(k, ref), otherRules, controller)
		return
	}
	if route == nil {
		t.add(name, Failed, t.cite(k, ref), "the built-in controller has no routes for this %s", name)
		t.blame("%s", cmp.Or(t.model.Unserved[name+"/"+ref.String()], "it is invalid; see its events"))
		t.doubt(t.known.Lacks(classResource, importgaps.All), t.known.Lacks(gatewayResource, importgaps.All),
			t.known.Lacks(routeResource, importgaps.All))
		return
	}
	if t.DefaultPort {
		t.Port = listener.Addr.Port()
	}
	sample := route.Sample(netmodel.Entry{})
	if t.Path == "" && t.Query == "" && t.Method == "" && len(t.Header) == 0 {
		t.Path = sample.URL.Path
		t.Query = sample.URL.RawQuery
		t.Method = sample.Method
		t.Header = sample.Header
	}
	t.HTTPHost = cmp.Or(t.HTTPHost, sample.Host, listener.Addr.Addr().String())
	t.connect(listener.Addr.Addr())
}

// enterProxy follows two connections: from the client to the proxy, and from the proxy to an endpoint.
func (t *tracer) enterProxy(entry netmodel.Entry, to netip.AddrPort) {
	if !t.checkEgress(t.flow(to)) {
		return
	}
	request := netmodel.Request{
		Entry: entry, Method: cmp.Or(t.Method, "GET"), Host: cmp.Or(t.HTTPHost, t.Host), Header: t.Header,
		URL: &url.URL{Path: cmp.Or(t.Path, "/"), RawQuery: t.Query},
	}
	step := stepRoute
	k := ingressKind
	mistake := "wrong host (see --host) or path"
	if entry.Gateway.IsValid() {
		step = stepHTTPRoute
		k = httpRouteKind
		mistake = "wrong host, path, --header or --method"
		l := t.model.Listener(to, request.Host)
		if l == nil {
			t.add(stepGateway, Failed, nil, "no listener on port %d has the hostname %s: 404", t.Port, request.Host)
			t.blame("wrong host (see --host)")
			return
		}
		t.add(stepGateway, Passed, t.cite(gatewayKind, l.Gateway), "listener %s accepts the request", l.Name)
	}
	route := t.model.Match(request)
	asked := request.Host + request.URL.Path
	if route == nil {
		t.add(step, Failed, t.cite(k, t.local(t.Host)), "no rule matches %s: 404", asked)
		t.blame("%s; a path of type Exact does not match the paths below it", mistake)
		t.doubt(t.known.Lacks(resources[k], importgaps.All))
		return
	}
	t.from = t.model.Peer(t.model.Addresses.Ingress)
	total := 0
	for _, target := range route.Targets {
		total += target.Weight
	}
	for _, target := range route.Targets {
		subject := asked
		objects := t.cite(k, route.Owner)
		if target.Weight < total {
			subject = fmt.Sprintf("%.3g%% of %s", 100*float64(target.Weight)/float64(total), asked)
		}
		d := route.Filter(&target, request)
		if target.Refused {
			t.refuse(route.Owner, subject, &target)
		} else if target.Problem != "" {
			status, reason := target.Failure(entry)
			t.add(step, Failed, objects, "%s has an invalid backend: %d", subject, status)
			t.blame("%s", reason)
			t.doubtBackend(route.Owner.Namespace, target.Backend.Service.Namespace)
		} else if d.Status != 0 {
			t.add(step, Passed, objects, "%s is redirected to %s: %d", subject, &d.URL, d.Status)
		} else {
			t.add(step, Passed, objects, "%s goes to %s", subject, t.name(serviceKind, target.Backend.Service))
			t.enterService(&target.Backend, "")
		}
		if !t.result.OK() {
			return
		}
	}
}

// refuse ends a trace at an Ingress whose access rules the proxy cannot enforce.
func (t *tracer) refuse(ingress netmodel.Ref, subject string, target *netmodel.Target) {
	status, reason := target.Failure(netmodel.Entry{})
	t.add(stepRoute, Failed, t.cite(ingressKind, ingress), "%s is refused: %d", subject, status)
	t.result.Fault = AccessFault
	t.blame("%s", reason)
}
