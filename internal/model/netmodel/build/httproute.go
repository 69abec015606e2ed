package build

import (
	"cmp"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"time"

	"golang.org/x/net/http/httpguts"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/utils/ptr"
	gatewayv1 "sigs.k8s.io/gateway-api/apis/v1"

	"kuberow/internal/model/netmodel"
)

// attachRoute adds a route to the listeners that accept it, and returns a status for each parent that is served.
func (b *builder) attachRoute(
	route *gatewayv1.HTTPRoute, listeners map[netmodel.Ref][]*listener,
) (parents []gatewayv1.RouteParentStatus) {
	r := b.compile(route)
	for _, parent := range route.Spec.ParentRefs {
		gateway := refFrom(route, parent.Namespace, parent.Name)
		candidates, served := listeners[gateway]
		if ptr.Deref(parent.Kind, "Gateway") != "Gateway" ||
			ptr.Deref(parent.Group, gatewayv1.GroupName) != gatewayv1.GroupName {
			continue
		} else if !served {
			r.unserved = fmt.Sprintf("Gateway %s: %s", gateway,
				cmp.Or(b.model.Unserved["Gateway/"+gateway.String()], "it does not exist"))
			continue
		}
		rejected := r.attach(parent, candidates)
		r.unserved = cmp.Or(rejected.message, r.unserved)
		conditions := []metav1.Condition{
			rejected.condition("Accepted", route), r.unresolved.condition("ResolvedRefs", route),
		}
		if rejected.reason == "" && r.unsupported.reason != "" {
			c := r.unsupported.condition("PartiallyInvalid", route)
			c.Status = metav1.ConditionTrue
			c.Message = "Dropped " + c.Message // the API requires "Dropped Rule"
			conditions = append(conditions, c)
		}
		parents = append(parents, gatewayv1.RouteParentStatus{
			ParentRef: parent, ControllerName: GatewayController, Conditions: conditions,
		})
	}
	if !r.served {
		b.model.Unserved[route.Kind+"/"+Ref(route).String()] = cmp.Or(r.unserved, "its parentRefs name no Gateway")
	}
	return parents
}

// httpRoute is an HTTPRoute, translated once for all of its parents.
type httpRoute struct {
	*builder
	route                   *gatewayv1.HTTPRoute
	matches                 []netmodel.Route // without hosts
	unresolved, unsupported fault
	supported               bool // at least one rule is
	served                  bool // by at least one usable listener
	unserved                string
}

// attach returns no fault if any listener accepts the route, and otherwise that of the listener that came closest.
func (r *httpRoute) attach(parent gatewayv1.ParentReference, listeners []*listener) fault {
	var notAllowed, wrongHost fault
	accepted := false
	for _, l := range listeners {
		if ptr.Deref(parent.SectionName, l.spec.Name) != l.spec.Name ||
			ptr.Deref(parent.Port, l.spec.Port) != l.spec.Port {
			continue
		}
		switch hosts := commonHosts(l.Host, r.route.Spec.Hostnames); {
		case r.route.Kind != "HTTPRoute":
			return faultf("NotAllowedByListeners", "%s is not supported; use HTTPRoute", r.route.Kind)
		case l.kindless || !r.allowsNamespace(l, r.route.Namespace):
			notAllowed = faultf("NotAllowedByListeners",
				"the allowedRoutes of listener %s exclude HTTPRoutes in namespace %s", l.Name, r.route.Namespace)
		case len(hosts) == 0:
			wrongHost = faultf("NoMatchingListenerHostname", "no hostname matches %s of listener %s", l.Host, l.Name)
		case !r.supported:
			return r.unsupported
		default:
			accepted = true
			r.addTo(l, hosts)
		}
	}
	if accepted {
		return fault{}
	}
	return cmp.Or(wrongHost, notAllowed,
		faultf("NoMatchingParent", "Gateway %s has no listener with this sectionName and port", parent.Name))
}

func (r *httpRoute) addTo(l *listener, hosts []string) {
	if slices.Contains(l.attached, Ref(r.route)) { // through another parentRef
		return
	}
	l.attached = append(l.attached, Ref(r.route))
	for _, host := range hosts {
		for _, match := range r.matches {
			match.Host = host
			l.Routes = append(l.Routes, match)
		}
	}
	if f := l.unusable(); f.reason != "" {
		r.unserved = fmt.Sprintf("listener %s of Gateway %s: %s", l.Name, l.Gateway, f.message)
	} else if r.GatewayService(l.gateway) == nil {
		r.unserved = fmt.Sprintf("Gateway %s has no address", l.Gateway)
	} else {
		r.served = true
	}
}

func (b *builder) allowsNamespace(l *listener, name string) bool {
	routes := ptr.Deref(l.spec.AllowedRoutes, gatewayv1.AllowedRoutes{})
	allowed := ptr.Deref(routes.Namespaces, gatewayv1.RouteNamespaces{})
	from := ptr.Deref(allowed.From, gatewayv1.NamespacesFromSame)
	if from == gatewayv1.NamespacesFromSelector {
		selector, err := metav1.LabelSelectorAsSelector(allowed.Selector)
		return err == nil && slices.ContainsFunc(b.Namespaces, func(ns *corev1.Namespace) bool {
			return ns.Name == name && selector.Matches(labels.Set(ns.Labels))
		})
	}
	return from == gatewayv1.NamespacesFromAll || from == gatewayv1.NamespacesFromSame && name == l.Gateway.Namespace
}

// commonHosts returns the narrower pattern of each pair that overlaps.
func commonHosts(listener string, route []gatewayv1.Hostname) (hosts []string) {
	if len(route) == 0 {
		return []string{listener}
	}
	for _, name := range route {
		if netmodel.MatchHost(listener, string(name), true) > 0 {
			hosts = append(hosts, string(name))
		} else if netmodel.MatchHost(string(name), listener, true) > 0 {
			hosts = append(hosts, listener)
		}
	}
	return hosts
}

// compile makes an unsupported rule respond with an error, so that no request skips a filter such as authentication.
func (b *builder) compile(route *gatewayv1.HTTPRoute) *httpRoute {
	r := &httpRoute{builder: b, route: route}
	for i, rule := range orDefault(route.Spec.Rules) {
		targets, unsupported := r.targets(rule)
		var matches []netmodel.Route
		for _, spec := range orDefault(rule.Matches) {
			if match, ok := compileMatch(spec); ok {
				matches = append(matches, match)
			} else {
				unsupported = "a match other than Exact or PathPrefix"
			}
		}
		if unsupported != "" {
			f := faultf("UnsupportedValue", "Rule %d: %s is not supported", i, unsupported)
			r.unsupported = cmp.Or(r.unsupported, f)
			targets = []netmodel.Target{{Weight: 1, Problem: f.message}}
		}
		r.supported = r.supported || unsupported == ""
		for _, match := range matches {
			match.Owner = Ref(route)
			match.Rule = i
			match.Targets = targets
			r.matches = append(r.matches, match)
		}
	}
	return r
}

// orDefault replaces an empty list with one element that has only defaults.
func orDefault[T any](list []T) []T {
	if len(list) == 0 {
		return make([]T, 1)
	}
	return list
}

func compileMatch(spec gatewayv1.HTTPRouteMatch) (match netmodel.Route, supported bool) {
	path := ptr.Deref(spec.Path, gatewayv1.HTTPPathMatch{})
	kind := ptr.Deref(path.Type, gatewayv1.PathMatchPathPrefix)
	match.Path = decodePath(path.Value)
	match.Exact = kind == gatewayv1.PathMatchExact
	match.Method = string(ptr.Deref(spec.Method, ""))
	supported = match.Exact || kind == gatewayv1.PathMatchPathPrefix
	for _, h := range spec.Headers {
		if hasHeader(match.Headers, string(h.Name)) {
			continue
		}
		match.Headers = append(match.Headers, netmodel.Pair{Name: string(h.Name), Value: h.Value})
		supported = supported && ptr.Deref(h.Type, "Exact") == "Exact"
	}
	for _, q := range spec.QueryParams {
		if slices.ContainsFunc(match.Query, func(p netmodel.Pair) bool { return p.Name == string(q.Name) }) {
			continue // as for headers, but these names are case-sensitive
		}
		match.Query = append(match.Query, netmodel.Pair{Name: string(q.Name), Value: q.Value})
		supported = supported && ptr.Deref(q.Type, "Exact") == "Exact"
	}
	return match, supported
}

// hasHeader finds an equivalent name. Gateway API ignores all entries of a list but the first for each header.
func hasHeader(pairs []netmodel.Pair, name string) bool {
	return slices.ContainsFunc(pairs, func(p netmodel.Pair) bool { return strings.EqualFold(p.Name, name) })
}

// decodePath returns an absolute path without escapes.
func decodePath(value *string) string {
	path := "/" + strings.TrimPrefix(ptr.Deref(value, ""), "/")
	decoded, _ := url.PathUnescape(path) // empty for a stray percent sign
	return cmp.Or(decoded, path)
}

// targets also returns the name of a feature that the rule needs and the proxy lacks, or "".
func (r *httpRoute) targets(rule gatewayv1.HTTPRouteRule) (targets []netmodel.Target, unsupported string) {
	retry, unsupportedRetry := compileRetry(rule.Retry)
	for _, ref := range rule.BackendRefs {
		target := netmodel.Target{Weight: int(ptr.Deref(ref.Weight, 1)), Retry: retry}
		var f fault
		target.Backend, f = r.backend(ref.BackendObjectReference)
		target.Problem = f.message
		r.unresolved = cmp.Or(r.unresolved, f)
		filters, lacking := compileFilters(slices.Concat(rule.Filters, ref.Filters))
		target.Filters = filters
		unsupported = cmp.Or(unsupported, lacking)
		if target.Weight > 0 {
			targets = append(targets, target)
		}
	}
	if len(targets) == 0 {
		target := netmodel.Target{Weight: 1}
		target.Filters, unsupported = compileFilters(rule.Filters)
		if !target.Redirects() {
			target.Problem = fmt.Sprintf("the rule of HTTPRoute %s has no backend with a weight", Ref(r.route))
		}
		targets = append(targets, target)
	}
	if rule.Timeouts != nil || rule.SessionPersistence != nil { //nolint:staticcheck // experimental CRDs have it
		unsupported = "setting timeouts or sessionPersistence"
	}
	return targets, cmp.Or(unsupported, unsupportedRetry)
}

func compileRetry(spec *gatewayv1.HTTPRouteRetry) (retry netmodel.Retry, unsupported string) {
	if spec == nil {
		return retry, ""
	}
	retry.Attempts = min(ptr.Deref(spec.Attempts, 1), netmodel.MaxRetries) // the API states a maximum
	for _, code := range spec.Codes {
		retry.Codes = append(retry.Codes, int(code))
	}
	backoff := string(ptr.Deref(spec.Backoff, "0s"))
	var err error
	if retry.Backoff, err = time.ParseDuration(backoff); err != nil {
		return retry, fmt.Sprintf("the backoff %q", backoff)
	}
	return retry, ""
}

func (r *httpRoute) backend(ref gatewayv1.BackendObjectReference) (none netmodel.Frontend, _ fault) {
	service := refFrom(r.route, ref.Namespace, ref.Name)
	if ptr.Deref(ref.Group, "") != "" || ptr.Deref(ref.Kind, "Service") != "Service" {
		return none, faultf("InvalidKind", "backend %s is not a Service", ref.Name)
	} else if f := r.checkGrant("HTTPRoute", r.route.Namespace, "Service", service); f.reason != "" {
		return none, f
	}
	svc := cmp.Or(r.services[service], &corev1.Service{})
	port := ptr.Deref(ref.Port, 0)
	if svc.Spec.Type == corev1.ServiceTypeExternalName { // it could point into a namespace that has no grant
		return none, faultf("InvalidKind", "Service %s has the type ExternalName, which is not supported", service)
	}
	for _, p := range svc.Spec.Ports {
		name := ptr.Deref(p.AppProtocol, "")
		if p.Port == port && slices.Contains([]string{"kubernetes.io/h2c", "kubernetes.io/wss", "https"}, name) {
			return none, faultf("UnsupportedProtocol", "appProtocol %s of Service %s is not supported", name, service)
		}
	}
	backend, problem := r.backendOf(service, networkingv1.ServiceBackendPort{Number: port})
	if problem != "" {
		return none, fault{"BackendNotFound", problem}
	}
	return backend, fault{}
}

func compileFilters(specs []gatewayv1.HTTPRouteFilter) (filters []netmodel.HTTPFilter, unsupported string) {
	for _, spec := range specs {
		var f netmodel.HTTPFilter
		var path *gatewayv1.HTTPPathModifier
		switch redirect, rewrite := spec.RequestRedirect, spec.URLRewrite; {
		case spec.RequestHeaderModifier != nil:
			f.Request = compileEdit(spec.RequestHeaderModifier)
		case spec.ResponseHeaderModifier != nil:
			f.Response = compileEdit(spec.ResponseHeaderModifier)
		case rewrite != nil:
			f.Host = string(ptr.Deref(rewrite.Hostname, ""))
			path = rewrite.Path
		case redirect != nil && ptr.Deref(redirect.StatusCode, 302)/100 == 3:
			f.Host = string(ptr.Deref(redirect.Hostname, ""))
			path = redirect.Path
			f.Redirect = ptr.Deref(redirect.StatusCode, 302)
			f.Scheme = ptr.Deref(redirect.Scheme, "")
			f.Port = uint16(ptr.Deref(redirect.Port, 0))
		default:
			return nil, fmt.Sprintf("this %s filter", spec.Type)
		}
		if path != nil && path.Type == gatewayv1.FullPathHTTPPathModifier {
			f.Path = decodePath(path.ReplaceFullPath)
		} else if path != nil {
			f.Prefix = decodePath(path.ReplacePrefixMatch)
		}
		for _, p := range slices.Concat(f.Request.Set, f.Request.Add, f.Response.Set, f.Response.Add) {
			if !httpguts.ValidHeaderFieldName(p.Name) || !httpguts.ValidHeaderFieldValue(p.Value) {
				return nil, fmt.Sprintf("the header %q", p.Name+": "+p.Value)
			}
		}
		filters = append(filters, f)
	}
	return filters, ""
}

func compileEdit(spec *gatewayv1.HTTPHeaderFilter) netmodel.HeaderEdit {
	pairs := func(headers []gatewayv1.HTTPHeader) (pairs []netmodel.Pair) {
		for _, h := range headers {
			if !hasHeader(pairs, string(h.Name)) {
				pairs = append(pairs, netmodel.Pair{Name: string(h.Name), Value: h.Value})
			}
		}
		return pairs
	}
	return netmodel.HeaderEdit{Set: pairs(spec.Set), Add: pairs(spec.Add), Remove: spec.Remove}
}
