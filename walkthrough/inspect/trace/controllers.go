package trace

import (
	"slices"

	networkingv1 "k8s.io/api/networking/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	gatewayv1 "sigs.k8s.io/gateway-api/apis/v1"

	"kuberow/internal/model/netmodel"
	"kuberow/internal/model/netmodel/build"
)

const otherRules = "it is left to %s, whose rules are unknown; trace from that controller's pod to the Service"

// otherController names the controller of an Ingress, unless that is the built-in one or there is no sign of any.
func (t *tracer) otherController(ref netmodel.Ref) string {
	ing, exists := t.row(ingressKind, ref).object.(*networkingv1.Ingress)
	if !exists || build.Serves(ing, t.objects.IngressClasses) {
		return ""
	}
	name := build.ClassOf(ing)
	for _, class := range t.objects.IngressClasses {
		isDefault := class.Annotations[networkingv1.AnnotationIsDefaultIngressClass] == "true"
		if class.Name == name || name == "" && isDefault {
			return class.Spec.Controller
		}
	}
	if len(ing.Status.LoadBalancer.Ingress) > 0 {
		return "the controller that has published its address"
	}
	return ""
}

// otherGatewayController names the controller that has accepted a Gateway or route, unless it is the built-in one.
func (t *tracer) otherGatewayController(k *kind, ref netmodel.Ref) string {
	for _, class := range t.objects.GatewayClasses {
		controller := class.Spec.ControllerName
		hasGateway := func(g *gatewayv1.Gateway) bool {
			return k == gatewayKind && build.Ref(g) == ref && string(g.Spec.GatewayClassName) == class.Name &&
				meta.IsStatusConditionTrue(g.Status.Conditions, "Accepted")
		}
		accepts := func(p gatewayv1.RouteParentStatus) bool {
			return p.ControllerName == controller && meta.IsStatusConditionTrue(p.Conditions, "Accepted")
		}
		hasRoute := func(r *gatewayv1.HTTPRoute) bool {
			return k == httpRouteKind && build.Ref(r) == ref && slices.ContainsFunc(r.Status.Parents, accepts)
		}
		isAccepted := slices.ContainsFunc(t.objects.Gateways, hasGateway) ||
			slices.ContainsFunc(t.objects.Routes, hasRoute)
		if isAccepted && controller != build.GatewayController {
			return string(controller)
		}
	}
	return ""
}
