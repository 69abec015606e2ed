package build

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/utils/ptr"
	gatewayv1 "sigs.k8s.io/gateway-api/apis/v1"

	"kuberow/internal/model/netmodel"
)

// One pass computes both the listeners and the status of Gateway API objects, so the two cannot disagree. It assumes
// neither defaults nor validation, because a user's CRDs may have no schema.

const (
	// GatewayController is the spec.controllerName of the GatewayClasses that the built-in proxy serves.
	GatewayController = "kuberow.dev/gateway"
	// GatewayClass is the name of the built-in class.
	GatewayClass = "kuberow"
	// GatewayProxy is the ProxyNameLabel of the Service that reserves a Gateway's address.
	GatewayProxy = "kuberow-gateway"
)

// The resources of Gateway API exist only while their CRDs do.
var (
	GatewayClasses  = gatewayv1.Resource("gatewayclasses")
	Gateways        = gatewayv1.Resource("gateways")
	HTTPRoutes      = gatewayv1.Resource("httproutes")
	ReferenceGrants = gatewayv1.Resource("referencegrants")
)

// AddCustom adds an object of Gateway API, in any version. It fails if a field has the wrong type.
func (o *Objects) AddCustom(u *unstructured.Unstructured) error {
	switch u.GetKind() {
	case "GatewayClass":
		return addDecoded(&o.GatewayClasses, u)
	case "Gateway":
		return addDecoded(&o.Gateways, u)
	case "ReferenceGrant":
		return addDecoded(&o.ReferenceGrants, u)
	case "GRPCRoute", "TLSRoute", "TCPRoute", "UDPRoute":
		u = u.DeepCopy()
		unstructured.RemoveNestedField(u.Object, "spec", "rules")
		fallthrough
	case "HTTPRoute":
		return addDecoded(&o.Routes, u)
	}
	return nil
}

func addDecoded[T any](list *[]*T, u *unstructured.Unstructured) error {
	obj := new(T)
	data, err := u.MarshalJSON()
	if err != nil {
		return err
	}
	if err := json.Unmarshal(data, obj); err != nil {
		return err
	}
	*list = append(*list, obj)
	return nil
}

// A fault is why a condition is false. The zero value is no fault.
type fault struct{ reason, message string }

func faultf(reason, format string, args ...any) fault {
	return fault{reason, fmt.Sprintf(format, args...)}
}

func (f fault) condition(kind string, obj metav1.Object) metav1.Condition {
	status := metav1.ConditionTrue
	if f.reason != "" {
		status = metav1.ConditionFalse
	}
	return metav1.Condition{
		Type: kind, Status: status, Reason: cmp.Or(f.reason, kind), Message: f.message,
		ObservedGeneration: obj.GetGeneration(),
	}
}

// Statuses is the status of what the built-in proxy serves, without transition times.
type Statuses struct {
	Gateways map[*gatewayv1.Gateway]gatewayv1.GatewayStatus
	Routes   map[*gatewayv1.HTTPRoute][]gatewayv1.RouteParentStatus
}

// CertificateCheck returns why a Secret is unusable for a listener, or nil.
type CertificateCheck func(gw *gatewayv1.Gateway, listener gatewayv1.SectionName, secret netmodel.Ref) error

// GatewayStatuses needs only Namespaces, Services and the objects of Gateway API.
func GatewayStatuses(objects Objects, check CertificateCheck) Statuses {
	return newBuilder(netmodel.Addresses{}, objects).addGateways(check)
}

// storedCertificateError repeats the controller's verdict, so that a model can be built without reading Secrets.
func storedCertificateError(gw *gatewayv1.Gateway, listener gatewayv1.SectionName, _ netmodel.Ref) error {
	for _, l := range gw.Status.Listeners {
		c := meta.FindStatusCondition(l.Conditions, "ResolvedRefs")
		if l.Name == listener && c != nil && c.Reason == "InvalidCertificateRef" {
			return errors.New(c.Message)
		}
	}
	return nil
}

// ClassAccepted returns the condition of a class that names GatewayController.
func ClassAccepted(class *gatewayv1.GatewayClass) metav1.Condition {
	return classFault(class).condition("Accepted", class)
}

func classFault(class *gatewayv1.GatewayClass) fault {
	if class.Spec.ParametersRef != nil {
		return faultf("InvalidParameters", "GatewayClass %s has a parametersRef, which is not supported", class.Name)
	}
	return fault{}
}

func (o *Objects) gatewayClass(name string) *gatewayv1.GatewayClass {
	if i := slices.IndexFunc(o.GatewayClasses, func(c *gatewayv1.GatewayClass) bool { return c.Name == name }); i >= 0 {
		return o.GatewayClasses[i]
	}
	return nil
}

// Abandoned explains that nothing serves a GatewayClass. It returns "" if any controller has responded to the class.
func (o *Objects) Abandoned(name string) string {
	const advice = "; to use the built-in controller, set the Gateway's spec.gatewayClassName to " + GatewayClass
	class := o.gatewayClass(name)
	if class == nil {
		return fmt.Sprintf("GatewayClass %q does not exist", name) + advice
	}
	c := meta.FindStatusCondition(class.Status.Conditions, "Accepted")
	if class.Spec.ControllerName == GatewayController || c != nil && c.Status != metav1.ConditionUnknown {
		return ""
	}
	return fmt.Sprintf("nothing serves GatewayClass %q until its controller %s runs, which is not part of kuberow",
		name, class.Spec.ControllerName) + advice
}

// GatewayService returns the Service that reserves a Gateway's address, or nil.
func (o *Objects) GatewayService(gw *gatewayv1.Gateway) *corev1.Service {
	for _, svc := range o.Services {
		if svc.Namespace == gw.Namespace && svc.Labels[ProxyNameLabel] == GatewayProxy &&
			metav1.IsControlledBy(svc, gw) {
			return svc
		}
	}
	return nil
}

// listener is a netmodel.Listener while routes attach to it.
type listener struct {
	netmodel.Listener
	gateway                        *gatewayv1.Gateway
	spec                           gatewayv1.Listener
	rejected, conflict, unresolved fault
	kindless                       bool // it does not allow HTTPRoutes
	attached                       []netmodel.Ref
}

// unusable returns why the listener cannot carry traffic.
func (l *listener) unusable() fault {
	if l.kindless || l.spec.Protocol == gatewayv1.HTTPSProtocolType && !l.Secure() {
		return cmp.Or(l.rejected, l.conflict, l.unresolved)
	}
	return cmp.Or(l.rejected, l.conflict)
}

func (b *builder) addGateways(check CertificateCheck) Statuses {
	statuses := Statuses{
		Gateways: map[*gatewayv1.Gateway]gatewayv1.GatewayStatus{},
		Routes:   map[*gatewayv1.HTTPRoute][]gatewayv1.RouteParentStatus{},
	}
	b.model.Unserved = map[string]string{}
	listeners := map[netmodel.Ref][]*listener{} // by Gateway
	for _, gw := range b.Gateways {
		name := string(gw.Spec.GatewayClassName)
		if class := b.gatewayClass(name); class == nil || class.Spec.ControllerName != GatewayController {
			b.model.Unserved["Gateway/"+Ref(gw).String()] = cmp.Or(b.Abandoned(name), "another controller serves it")
			continue
		}
		listeners[Ref(gw)] = nil
		for i := range gw.Spec.Listeners {
			listeners[Ref(gw)] = append(listeners[Ref(gw)], b.newListener(gw, i, check))
		}
	}
	byAge := func(x, y *gatewayv1.HTTPRoute) int { return x.CreationTimestamp.Compare(y.CreationTimestamp.Time) }
	for _, route := range slices.SortedStableFunc(slices.Values(b.Routes), byAge) {
		statuses.Routes[route] = b.attachRoute(route, listeners)
	}
	for _, gw := range b.Gateways {
		if own, served := listeners[Ref(gw)]; served {
			statuses.Gateways[gw] = b.addGateway(gw, own)
		}
	}
	return statuses
}

func (b *builder) gatewayFault(gw *gatewayv1.Gateway) fault {
	switch {
	case slices.ContainsFunc(gw.Spec.Addresses, func(a gatewayv1.GatewaySpecAddress) bool { return a.Value != "" }):
		return fault{"UnsupportedAddress", "spec.addresses is not supported; the address is assigned"}
	case gw.Spec.Infrastructure != nil && gw.Spec.Infrastructure.ParametersRef != nil:
		return fault{"InvalidParameters", "spec.infrastructure.parametersRef is not supported"}
	case gw.Spec.TLS != nil:
		return fault{"Invalid", "client certificates in spec.tls are not supported"}
	}
	return classFault(b.gatewayClass(string(gw.Spec.GatewayClassName)))
}

// ignoredFields names the settings that have no effect. It has no reason, so its condition stays true.
func ignoredFields(gw *gatewayv1.Gateway) fault {
	infrastructure := ptr.Deref(gw.Spec.Infrastructure, gatewayv1.GatewayInfrastructure{})
	hasOptions := func(l gatewayv1.Listener) bool { return l.TLS != nil && len(l.TLS.Options) > 0 }
	ignored := map[string]bool{
		"allowedListeners":           gw.Spec.AllowedListeners != nil,
		"defaultScope":               gw.Spec.DefaultScope != "",
		"infrastructure.annotations": len(infrastructure.Annotations) > 0,
		"infrastructure.labels":      len(infrastructure.Labels) > 0,
		"tls.options":                slices.ContainsFunc(gw.Spec.Listeners, hasOptions),
	}
	maps.DeleteFunc(ignored, func(_ string, set bool) bool { return !set })
	if len(ignored) == 0 {
		return fault{}
	}
	return faultf("", "ignoring unsupported fields: %s", strings.Join(slices.Sorted(maps.Keys(ignored)), ", "))
}

func isHTTP(l gatewayv1.Listener) bool {
	return l.Protocol == gatewayv1.HTTPProtocolType || l.Protocol == gatewayv1.HTTPSProtocolType
}

func (b *builder) newListener(gw *gatewayv1.Gateway, index int, check CertificateCheck) *listener {
	spec := gw.Spec.Listeners[index]
	l := &listener{gateway: gw, spec: spec, rejected: b.gatewayFault(gw)}
	l.Gateway = Ref(gw)
	l.Name = string(spec.Name)
	l.Host = string(ptr.Deref(spec.Hostname, ""))
	if spec.Port < 1 || spec.Port > 65535 {
		l.rejected = faultf("PortUnavailable", "port %d is not between 1 and 65535", spec.Port)
	}
	if !isHTTP(spec) {
		l.rejected = faultf("UnsupportedProtocol", "protocol %q is not supported; use HTTP or HTTPS", spec.Protocol)
		l.kindless = true
		return l
	}
	for i, other := range gw.Spec.Listeners {
		switch {
		case i == index || other.Port != spec.Port || !isHTTP(other):
		case other.Protocol != spec.Protocol:
			l.conflict = faultf("ProtocolConflict", "listener %s uses the port for %s", other.Name, other.Protocol)
		case ptr.Equal(other.Hostname, spec.Hostname):
			l.conflict = faultf("HostnameConflict", "listener %s has the same port and hostname", other.Name)
		}
	}
	if spec.Protocol == gatewayv1.HTTPSProtocolType {
		l.Secrets, l.unresolved = b.certificates(gw, spec, check)
	}
	kinds := ptr.Deref(spec.AllowedRoutes, gatewayv1.AllowedRoutes{}).Kinds
	l.kindless = len(kinds) > 0
	for _, k := range kinds {
		if k.Kind == "HTTPRoute" && ptr.Deref(k.Group, gatewayv1.GroupName) == gatewayv1.GroupName {
			l.kindless = false
		} else {
			f := faultf("InvalidRouteKinds", "%s is not supported; use HTTPRoute", k.Kind)
			l.unresolved = cmp.Or(l.unresolved, f)
		}
	}
	return l
}

func (b *builder) certificates(
	gw *gatewayv1.Gateway, spec gatewayv1.Listener, check CertificateCheck,
) (secrets []netmodel.Ref, _ fault) {
	const invalid = "InvalidCertificateRef"
	tls := ptr.Deref(spec.TLS, gatewayv1.ListenerTLSConfig{})
	if len(tls.CertificateRefs) == 0 || ptr.Deref(tls.Mode, "") == gatewayv1.TLSModePassthrough {
		return nil, fault{invalid, "HTTPS needs tls.certificateRefs and the mode Terminate"}
	}
	for _, ref := range tls.CertificateRefs {
		secret := refFrom(gw, ref.Namespace, ref.Name)
		if ptr.Deref(ref.Group, "") != "" || ptr.Deref(ref.Kind, "Secret") != "Secret" {
			return nil, faultf(invalid, "certificate %s is not a Secret", ref.Name)
		} else if f := b.checkGrant("Gateway", gw.Namespace, "Secret", secret); f.reason != "" {
			return nil, f
		} else if err := check(gw, spec.Name, secret); err != nil {
			return nil, fault{invalid, err.Error()}
		}
		secrets = append(secrets, secret)
	}
	return secrets, fault{}
}

func refFrom(from metav1.Object, namespace *gatewayv1.Namespace, name gatewayv1.ObjectName) netmodel.Ref {
	return netmodel.Ref{Namespace: cmp.Or(string(ptr.Deref(namespace, "")), from.GetNamespace()), Name: string(name)}
}

// checkGrant checks a reference to an object of the core group.
func (b *builder) checkGrant(fromKind gatewayv1.Kind, namespace string, kind gatewayv1.Kind, to netmodel.Ref) fault {
	from := gatewayv1.ReferenceGrantFrom{
		Group: gatewayv1.GroupName, Kind: fromKind, Namespace: gatewayv1.Namespace(namespace),
	}
	covers := func(t gatewayv1.ReferenceGrantTo) bool {
		coversName := t.Name == nil || string(*t.Name) == to.Name
		return t.Group == "" && t.Kind == kind && coversName
	}
	grants := func(g *gatewayv1.ReferenceGrant) bool {
		return g.Namespace == to.Namespace &&
			slices.Contains(g.Spec.From, from) && slices.ContainsFunc(g.Spec.To, covers)
	}
	if to.Namespace == namespace || slices.ContainsFunc(b.ReferenceGrants, grants) {
		return fault{}
	}
	return faultf("RefNotPermitted", "no ReferenceGrant in namespace %s lets %ss in namespace %s refer to %s %s",
		to.Namespace, fromKind, namespace, kind, to.Name)
}

// addGateway adds the usable listeners to the model.
func (b *builder) addGateway(gw *gatewayv1.Gateway, listeners []*listener) (status gatewayv1.GatewayStatus) {
	svc := cmp.Or(b.GatewayService(gw), &corev1.Service{})
	addr := parseAddr(svc.Spec.ClusterIP)
	pending := fault{}
	if addr.IsValid() {
		status.Addresses = []gatewayv1.GatewayStatusAddress{{Type: new(gatewayv1.IPAddressType), Value: addr.String()}}
		b.addBuiltin("app.kubernetes.io/name", "kuberow-ingress", addr)
	} else {
		pending = fault{"AddressNotAssigned", "the Service that reserves the address has not been created"}
	}
	var invalid fault
	usable := false
	routed := false
	for _, l := range listeners {
		if f := l.unusable(); f.reason != "" {
			invalid = cmp.Or(invalid, faultf("ListenersNotValid", "listener %s: %s", l.Name, f.message))
		} else {
			usable = true
			if addr.IsValid() {
				l.Service = Ref(svc)
				l.Addr = netip.AddrPortFrom(addr, uint16(l.spec.Port))
				b.model.Listeners = append(b.model.Listeners, l.Listener)
				routed = routed || len(l.Routes) > 0
			}
		}
		status.Listeners = append(status.Listeners, l.status(pending))
	}
	accepted := cmp.Or(b.gatewayFault(gw), invalid).condition("Accepted", gw)
	if usable {
		accepted.Status = metav1.ConditionTrue // the reason still points to an invalid listener
	} else {
		pending = fault{"Invalid", cmp.Or(accepted.Message, "the Gateway has no listeners")}
	}
	status.Conditions = []metav1.Condition{accepted, cmp.Or(pending, ignoredFields(gw)).condition("Programmed", gw)}
	if !routed {
		b.model.Unserved["Gateway/"+Ref(gw).String()] = cmp.Or(pending.message,
			"no HTTPRoute is attached to a programmed listener; see kubectl describe gateways,httproutes")
	}
	return status
}

func (l *listener) status(pending fault) gatewayv1.ListenerStatus {
	if f := l.unusable(); f.reason != "" {
		pending = fault{"Invalid", f.message}
	} else if pending.reason != "" {
		pending.reason = "Pending"
	}
	status := gatewayv1.ListenerStatus{
		Name: l.spec.Name, AttachedRoutes: int32(len(l.attached)), SupportedKinds: []gatewayv1.RouteGroupKind{},
		Conditions: []metav1.Condition{
			cmp.Or(l.rejected, l.conflict).condition("Accepted", l.gateway),
			l.unresolved.condition("ResolvedRefs", l.gateway), pending.condition("Programmed", l.gateway),
		},
	}
	if l.conflict.reason != "" {
		c := l.conflict.condition("Conflicted", l.gateway)
		c.Status = metav1.ConditionTrue
		status.Conditions = append(status.Conditions, c)
	}
	if !l.kindless {
		group := gatewayv1.Group(gatewayv1.GroupName)
		status.SupportedKinds = append(status.SupportedKinds, gatewayv1.RouteGroupKind{Group: &group, Kind: "HTTPRoute"})
	}
	return status
}
