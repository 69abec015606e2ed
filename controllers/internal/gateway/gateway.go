// Package gateway maintains the built-in GatewayClass, a Service for each of its Gateways, and the status of Gateways
// and routes. It does nothing until Gateway API's CRDs are installed. Package build decides what the objects mean.
package gateway

import (
	"crypto/tls"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/apimachinery/pkg/util/validation"
	gatewayv1 "sigs.k8s.io/gateway-api/apis/v1"

	"kuberow/controllers/internal/reconcile"
	"kuberow/internal/model/netmodel"
	"kuberow/internal/model/netmodel/build"
)

const (
	name = "gateway-controller"
	// patience is how long another controller may take to accept its class before an event says that none has.
	patience = 10 * time.Second
)

// withStatus are the resources that have keys. The routes of unsupported kinds get a status that says so.
var withStatus = []reconcile.Resource{
	build.GatewayClasses, build.Gateways, build.HTTPRoutes, gatewayv1.Resource("grpcroutes"),
	gatewayv1.Resource("tlsroutes"), gatewayv1.Resource("tcproutes"), gatewayv1.Resource("udproutes"),
}

// New returns the controller. The empty key creates the class, a key with a UID warns about an object once for each
// change of its spec, and any other key updates an object.
func New() reconcile.Controller {
	watches := reconcile.Watches{
		reconcile.CustomResourceDefinitions: func(_ reconcile.View, c reconcile.Object) []reconcile.Key {
			if reconcile.Meta(c.Current()).GetName() != build.GatewayClasses.String() {
				return nil
			}
			return []reconcile.Key{{}}
		},
		build.Namespaces: allKeys, build.Services: allKeys, reconcile.Secrets: allKeys, build.ReferenceGrants: allKeys,
	}
	for _, resource := range withStatus {
		watches[resource] = ownKeys
	}
	return reconcile.Controller{Name: name, User: reconcile.ServerUser, Manager: name, Keys: watches, Step: step}
}

func keysOf(v reconcile.View, resources ...reconcile.Resource) (keys []reconcile.Key) {
	for _, resource := range resources {
		for _, obj := range v.List(resource, "", nil) {
			m := reconcile.Meta(obj)
			keys = append(keys, reconcile.Key{Resource: resource, Namespace: m.GetNamespace(), Name: m.GetName()})
		}
	}
	return keys
}

func allKeys(v reconcile.View, _ reconcile.Object) []reconcile.Key {
	return keysOf(v, withStatus[1:]...)
}

func ownKeys(v reconcile.View, c reconcile.Object) []reconcile.Key {
	m := reconcile.Meta(c.Current())
	key := reconcile.Key{Resource: c.Resource, Namespace: m.GetNamespace(), Name: m.GetName()}
	keys := []reconcile.Key{key}
	if c.Now != nil && c.Prev != nil && m.GetGeneration() == reconcile.Meta(c.Prev).GetGeneration() {
		return keys
	}
	key.UID = m.GetUID()
	keys = append(keys, key)
	if c.Resource == build.GatewayClasses || c.Resource == build.Gateways {
		return slices.Concat(keys, allKeys(v, c), []reconcile.Key{{}})
	}
	return append(keys, keysOf(v, build.Gateways)...)
}

// state is what all keys of one step share.
type state struct {
	build.Objects
	statuses   build.Statuses
	unreadable []*reconcile.Unreadable
}

func step(v reconcile.View, keys []reconcile.Key) reconcile.Outcome {
	var st state
	for _, resource := range append(slices.Clone(withStatus), build.ReferenceGrants, build.Namespaces, build.Services) {
		objs, unreadable := reconcile.ListReadable(v, resource, "")
		st.Add(objs...)
		st.unreadable = append(st.unreadable, unreadable...)
	}
	st.statuses = build.GatewayStatuses(st.Objects,
		func(_ *gatewayv1.Gateway, _ gatewayv1.SectionName, ref netmodel.Ref) error {
			return checkSecret(v, ref)
		})
	return reconcile.EachKey(func(s *reconcile.Step) {
		if s.Key == (reconcile.Key{}) {
			ensureClass(s)
		} else if s.Key.UID != "" {
			reconcile.With(s, s.Key.Resource, st.unlessBlocked(st.warn))
		} else {
			reconcile.With(s, s.Key.Resource, st.unlessBlocked(st.sync))
		}
	})(v, keys)
}

type syncFunc = func(*reconcile.Step, *unstructured.Unstructured)

// unlessBlocked makes an object wait for the unreadable rows that its status could report as missing. Any object of
// the Gateway API may matter, but a Service or Namespace only if the object names it or is in it.
func (st *state) unlessBlocked(sync syncFunc) syncFunc {
	return func(s *reconcile.Step, u *unstructured.Unstructured) {
		for _, row := range st.unreadable {
			if row.Resource.Group != "" || mentions(u.Object, row.Name) {
				reconcile.Block(s, row)
			}
		}
		sync(s, u)
	}
}

// mentions reports whether any string in a JSON value equals name.
func mentions(value any, name string) bool {
	switch value := value.(type) {
	case map[string]any:
		return mentions(slices.Collect(maps.Values(value)), name)
	case []any:
		return slices.ContainsFunc(value, func(item any) bool { return mentions(item, name) })
	}
	return value == name
}

func checkSecret(v reconcile.View, ref netmodel.Ref) error {
	obj, err := reconcile.Lookup(v, reconcile.Secrets, ref.Namespace, ref.Name)
	if err != nil {
		return err
	}
	secret, exists := obj.(*corev1.Secret)
	if !exists {
		return fmt.Errorf("the Secret %s does not exist", ref)
	}
	if _, err := tls.X509KeyPair(secret.Data[corev1.TLSCertKey], secret.Data[corev1.TLSPrivateKeyKey]); err != nil {
		return fmt.Errorf("the Secret %s has no valid tls.crt and tls.key: %w", ref, err)
	}
	return nil
}

func ensureClass(s *reconcile.Step) {
	crd := s.Get(reconcile.CustomResourceDefinitions, "", build.GatewayClasses.String())
	resource := s.Registry().Get(build.GatewayClasses)
	switch {
	case crd == nil || reconcile.Meta(crd).GetDeletionTimestamp() != nil:
	case resource == nil: // the CRD is not served yet
		s.RequeueAt(s.Now().Add(time.Second))
	case s.Get(build.GatewayClasses, "", build.GatewayClass) == nil:
		class := &unstructured.Unstructured{Object: map[string]any{"spec": map[string]any{
			"controllerName": build.GatewayController, "description": "The HTTP proxy that is built into kuberow",
		}}}
		class.SetGroupVersionKind(resource.Hub.GVK)
		class.SetName(build.GatewayClass)
		s.Add(reconcile.UnlessThere(reconcile.Creation(s.Key, build.GatewayClasses, class)))
	}
}

// warn only records events, because the status of these objects belongs to another controller, if any.
func (st *state) warn(s *reconcile.Step, u *unstructured.Unstructured) {
	s.EventSource(name, u.GroupVersionKind())
	if err := new(build.Objects).AddCustom(u); err != nil {
		s.Record(corev1.EventTypeWarning, "Invalid", "Ignoring the object: "+err.Error())
		return
	}
	class := u.GetName()
	if gw, ok := find(st.Gateways, u); ok {
		class = string(gw.Spec.GatewayClassName)
	} else if s.Key.Resource != build.GatewayClasses {
		return
	}
	switch message, due := st.Abandoned(class), u.GetCreationTimestamp().Add(patience); {
	case message == "":
	case s.Now().Before(due):
		s.RequeueAt(due)
	default:
		s.Record(corev1.EventTypeWarning, "NoController", strings.ToUpper(message[:1])+message[1:])
	}
}

func find[T metav1.Object](list []T, u *unstructured.Unstructured) (found T, ok bool) {
	uid := u.GetUID()
	if i := slices.IndexFunc(list, func(obj T) bool { return obj.GetUID() == uid }); i >= 0 {
		return list[i], true
	}
	return found, false
}

func (st *state) sync(s *reconcile.Step, u *unstructured.Unstructured) {
	s.EventSource(name, u.GroupVersionKind())
	if gw, ok := find(st.Gateways, u); ok {
		st.syncGateway(s, u, gw)
	} else if route, ok := find(st.Routes, u); ok {
		setStatus(s, u, route.Status.RouteStatus, routeStatus(s, route.Status.Parents, st.statuses.Routes[route]))
	} else if class, ok := find(st.GatewayClasses, u); ok && class.Spec.ControllerName == build.GatewayController {
		status := class.Status
		status.Conditions = dated(s, status.Conditions, build.ClassAccepted(class))
		setStatus(s, u, class.Status, status)
	}
}

// syncGateway withdraws only its own address from a Gateway that has moved to another class.
func (st *state) syncGateway(s *reconcile.Step, u *unstructured.Unstructured, gw *gatewayv1.Gateway) {
	status, served := st.statuses.Gateways[gw]
	svc := st.GatewayService(gw)
	ports := servicePorts(gw)
	switch {
	case gw.DeletionTimestamp != nil || !served && svc == nil:
	case !served:
		if len(gw.Status.Addresses) == 1 && gw.Status.Addresses[0].Value == svc.Spec.ClusterIP {
			setStatus(s, u, gw.Status, pendingStatus(s, gw))
		}
		s.Add(reconcile.Deletion(s.Key, build.Services, svc))
	case svc == nil && len(ports) > 0:
		create := reconcile.Creation(s.Key, build.Services, newService(s, u, ports))
		create.Ignore = reconcile.Terminating
		create.OnFailure(s.Event(corev1.EventTypeWarning, "FailedCreate", "Cannot create the Gateway's Service: "),
			statusWrites(s, u, gw.Status, gatewayStatus(s, gw, status))...)
		s.Add(create)
	default:
		setStatus(s, u, gw.Status, gatewayStatus(s, gw, status))
		if meta.IsStatusConditionTrue(status.Conditions, "Programmed") &&
			!meta.IsStatusConditionTrue(gw.Status.Conditions, "Programmed") {
			s.Record(corev1.EventTypeNormal, "Sync",
				"Serving the Gateway; for its URL, run kuberow url gateway/"+gw.Name+" -n "+gw.Namespace)
		}
		samePort := func(a, b corev1.ServicePort) bool { return a.Port == b.Port }
		if len(ports) > 0 && !slices.EqualFunc(svc.Spec.Ports, ports, samePort) {
			s.Add(reconcile.Mutation(s.Key, build.Services, "", svc, func(now *corev1.Service) error {
				now.Spec.Ports = slices.Clone(ports)
				return nil
			}))
		}
	}
}

func servicePorts(gw *gatewayv1.Gateway) (ports []corev1.ServicePort) {
	for _, l := range gw.Spec.Listeners {
		port := corev1.ServicePort{Name: fmt.Sprint("port-", l.Port), Port: l.Port, TargetPort: intstr.FromInt32(l.Port)}
		if len(validation.IsValidPortNum(int(l.Port))) == 0 && !slices.Contains(ports, port) {
			ports = append(ports, port)
		}
	}
	return ports
}

// newService returns a Service that gives a Gateway an address and a DNS name. It needs no endpoints: its label takes
// it away from the Service proxy, and the HTTP proxy listens at its address.
func newService(v reconcile.View, gw *unstructured.Unstructured, ports []corev1.ServicePort) *corev1.Service {
	svc := &corev1.Service{
		TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "Service"},
		ObjectMeta: metav1.ObjectMeta{
			Namespace: gw.GetNamespace(), Name: gw.GetName() + "-" + build.GatewayClass,
			Labels:          map[string]string{build.ProxyNameLabel: build.GatewayProxy},
			OwnerReferences: []metav1.OwnerReference{reconcile.ControllerRef(gw, gw.GroupVersionKind())},
		},
		Spec: corev1.ServiceSpec{Ports: ports},
	}
	other := reconcile.Get[*corev1.Service](v, build.Services, svc.Namespace, svc.Name)
	// If a deleted Gateway of this name still owns the Service, creation is retried until that has been collected.
	nameTaken := other != nil &&
		(other.Labels[build.ProxyNameLabel] != build.GatewayProxy || len(other.OwnerReferences) == 0)
	if nameTaken || len(validation.IsDNS1035Label(svc.Name)) > 0 {
		svc.Name = ""
		svc.GenerateName = build.GatewayProxy + "-"
	}
	return svc
}
