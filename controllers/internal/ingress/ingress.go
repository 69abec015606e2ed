// Package ingress maintains the built-in IngressClass and the status of its Ingresses. Package gateway carries their
// traffic.
package ingress

import (
	"maps"
	"net/netip"
	"time"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"kuberow/controllers/internal/reconcile"
	"kuberow/internal/model/netmodel"
	"kuberow/internal/model/netmodel/build"
)

const (
	name      = "ingress-controller"
	className = "kuberow"
	// classDelay is how long an Ingress may wait for its class without a warning. A manifest can list it later.
	classDelay = 10 * time.Second
)

// New returns the controller. Its keys are Ingresses, the pods of kube-webhook-certgen, and the empty key for classes.
func New() reconcile.Controller {
	return reconcile.Controller{
		Name: name, User: reconcile.ServerUser, Manager: name, Every: time.Hour,
		Keys: reconcile.Watches{
			build.Ingresses: ingressKeys, build.IngressClasses: allKeys,
			build.Pods: addonKeys, build.Services: nginxKeys, webhooks: nginxKeys,
		},
		Step: reconcile.EachKey(func(s *reconcile.Step) {
			switch {
			case s.Key == reconcile.Key{}:
				ensureClass(s)
				substituteNginx(s)
			case s.Key.Resource == build.Pods:
				reconcile.With(s, build.Pods, createSecret)
			default:
				reconcile.With(s, build.Ingresses, syncIngress)
			}
		}),
	}
}

// ingressKeys skips a change that only publishes an address, which would repeat the events.
func ingressKeys(v reconcile.View, c reconcile.Object) []reconcile.Key {
	now, exists := c.Now.(*networkingv1.Ingress)
	prev, existed := c.Prev.(*networkingv1.Ingress)
	if exists && existed && len(now.Status.LoadBalancer.Ingress) > 0 &&
		now.Generation == prev.Generation && maps.Equal(now.Annotations, prev.Annotations) {
		return nil
	}
	return reconcile.Itself(v, c)
}

func allKeys(v reconcile.View, _ reconcile.Object) []reconcile.Key {
	keys := []reconcile.Key{{}}
	for _, ing := range v.List(build.Ingresses, "", nil) {
		keys = append(keys, reconcile.NameKey(ing))
	}
	return keys
}

// ensureClass does not mark the class as the default. Admission would then write its name into each classless
// Ingress, and a controller installed later could not take those over.
func ensureClass(s *reconcile.Step) {
	if s.Get(build.IngressClasses, "", className) != nil {
		return
	}
	s.Add(reconcile.UnlessThere(reconcile.Creation(s.Key, build.IngressClasses, &networkingv1.IngressClass{
		TypeMeta:   metav1.TypeMeta{APIVersion: networkingv1.SchemeGroupVersion.String(), Kind: "IngressClass"},
		ObjectMeta: metav1.ObjectMeta{Name: className},
		Spec:       networkingv1.IngressClassSpec{Controller: build.IngressController},
	})))
}

// syncIngress fills in an empty status, and withdraws only its own address.
func syncIngress(s *reconcile.Step, ing *networkingv1.Ingress) {
	services := netip.MustParsePrefix(s.Cluster().ServiceCIDRs[0]) // validated at start-up
	address := netmodel.NewAddresses("", services, netip.Addr{}).Ingress.String()
	published := ing.Status.LoadBalancer.Ingress
	classes := reconcile.Typed[*networkingv1.IngressClass](s.List(build.IngressClasses, "", nil))
	s.EventSource(name, networkingv1.SchemeGroupVersion.WithKind("Ingress"))
	if !build.Serves(ing, classes) {
		if len(published) == 1 && published[0].IP == address {
			s.Add(s.ConditionalStatusWrite(networkingv1.IngressStatus{}))
		} else if problem := build.MissingClass(ing, classes); problem != "" && len(published) == 0 {
			if due := ing.CreationTimestamp.Add(classDelay); s.Now().Before(due) {
				s.RequeueAt(due)
			} else {
				s.Record(corev1.EventTypeWarning, "NotServed", "Nothing serves this Ingress: "+problem)
			}
		}
		return
	}
	if len(published) == 0 {
		var status networkingv1.IngressStatus
		status.LoadBalancer.Ingress = []networkingv1.IngressLoadBalancerIngress{{IP: address}}
		s.Add(s.ConditionalStatusWrite(status))
		s.Record(corev1.EventTypeNormal, "Sync",
			"Serving the Ingress; for its URL, run kuberow url ingress/"+ing.Name+" -n "+ing.Namespace)
	}
	if refusal := build.Refusal(ing); refusal != "" {
		s.Record(corev1.EventTypeWarning, "Refused", "Every request gets status 500, because "+refusal)
	}
	if ignored := build.IgnoredAnnotations(ing); ignored != "" {
		s.Record(corev1.EventTypeWarning, "Unsupported", "Ignoring annotations of other Ingress controllers: "+ignored)
	}
}
