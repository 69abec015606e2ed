package build

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	"k8s.io/utils/ptr"

	"kuberow/internal/model/addons"
	"kuberow/internal/model/netmodel"
)

// IngressController is the spec.controller of the IngressClasses that the built-in proxy serves.
const IngressController = "kuberow.dev/ingress"

// ClassOf returns the class that an Ingress names in its spec or in the older annotation, or "".
func ClassOf(ing *networkingv1.Ingress) string {
	return cmp.Or(ptr.Deref(ing.Spec.IngressClassName, ""), ing.Annotations["kubernetes.io/ingress.class"])
}

// Serves reports whether the built-in proxy serves an Ingress. It serves one without a class unless another
// controller's class is the default.
func Serves(ing *networkingv1.Ingress, classes []*networkingv1.IngressClass) (served bool) {
	name := ClassOf(ing)
	for _, class := range classes {
		if class.Spec.Controller == IngressController || addons.Substituted(class) {
			served = served || name == "" || name == class.Name
		} else if name == "" && class.Annotations[networkingv1.AnnotationIsDefaultIngressClass] == "true" {
			return false
		}
	}
	return served
}

func (b *builder) addIngresses() {
	byAge := func(x, y *networkingv1.Ingress) int { return x.CreationTimestamp.Compare(y.CreationTimestamp.Time) }
	for _, ing := range slices.SortedStableFunc(slices.Values(b.Ingresses), byAge) {
		if Serves(ing, b.IngressClasses) {
			b.addRoutes(ing)
			b.addTLS(ing)
		}
	}
}

func (b *builder) addRoutes(ing *networkingv1.Ingress) {
	patterns := nginxPatterns(ing)
	for _, rule := range ing.Spec.Rules {
		for _, p := range ptr.Deref(rule.HTTP, networkingv1.HTTPIngressRuleValue{}).Paths {
			exact := ptr.Deref(p.PathType, "") == networkingv1.PathTypeExact
			route := netmodel.Route{Host: rule.Host, Path: cmp.Or(p.Path, "/"), Exact: exact}
			if pattern := patterns[p.Path]; pattern != nil {
				rewriteAsNginx(&route, pattern, ing.Annotations[rewriteTarget])
			}
			b.addRoute(ing, route, p.Backend)
		}
	}
	if backend := ing.Spec.DefaultBackend; backend != nil {
		for _, host := range hostsOrAny(ing) {
			b.addRoute(ing, netmodel.Route{Host: host}, *backend)
		}
	}
}

// hostsOrAny returns the hosts of the rules, and then the empty host.
func hostsOrAny(ing *networkingv1.Ingress) (hosts []string) {
	for _, rule := range ing.Spec.Rules {
		if rule.Host != "" && !slices.Contains(hosts, rule.Host) {
			hosts = append(hosts, rule.Host)
		}
	}
	return append(hosts, "")
}

func (b *builder) addRoute(ing *networkingv1.Ingress, route netmodel.Route, backend networkingv1.IngressBackend) {
	target := netmodel.Target{Weight: 1, Problem: "resource backends are not supported"}
	if backend.Service != nil {
		service := netmodel.Ref{Namespace: ing.Namespace, Name: backend.Service.Name}
		target.Backend, target.Problem = b.backendOf(service, backend.Service.Port)
	}
	if refusal := Refusal(ing); refusal != "" {
		target.Problem = refusal
		target.Refused = true
	}
	route.Owner = Ref(ing)
	route.Targets = []netmodel.Target{target}
	b.model.Routes = append(b.model.Routes, route)
}

func (b *builder) backendOf(service netmodel.Ref, want networkingv1.ServiceBackendPort) (netmodel.Frontend, string) {
	svc := b.services[service]
	empty := netmodel.Frontend{Service: service, Protocol: netmodel.TCP}
	if svc == nil {
		return empty, fmt.Sprintf("Service %s does not exist", service)
	}
	if svc.Spec.Type == corev1.ServiceTypeExternalName {
		if svc = b.aliased(svc); svc == nil {
			return empty, fmt.Sprintf("the externalName of Service %s is not a Service in this cluster", service)
		}
	}
	for _, port := range svc.Spec.Ports {
		matches := port.Port == want.Number || want.Name != "" && port.Name == want.Name
		if matches && protocol(&port.Protocol) == netmodel.TCP {
			return b.frontend(svc, port), ""
		}
	}
	return empty, fmt.Sprintf("Service %s has no TCP port %s",
		Ref(svc), cmp.Or(want.Name, strconv.Itoa(int(want.Number))))
}

// aliased returns the Service that an ExternalName Service points to, or nil.
func (b *builder) aliased(alias *corev1.Service) *corev1.Service {
	suffix := ".svc." + netmodel.Canonical(b.model.Addresses.Domain)
	name, namespace, _ := strings.Cut(strings.TrimSuffix(netmodel.Canonical(alias.Spec.ExternalName), suffix), ".")
	return b.services[netmodel.Ref{Namespace: namespace, Name: name}]
}

func (b *builder) addTLS(ing *networkingv1.Ingress) {
	for _, tls := range ing.Spec.TLS {
		hosts := tls.Hosts
		secret := netmodel.Ref{Namespace: ing.Namespace, Name: tls.SecretName}
		if len(hosts) == 0 {
			hosts = hostsOrAny(ing)
		}
		for _, host := range hosts {
			b.model.TLS = append(b.model.TLS, netmodel.TLSHost{Host: host, Secret: secret})
		}
	}
}
