package gateway

import (
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	gatewayv1 "sigs.k8s.io/gateway-api/apis/v1"

	"kuberow/controllers/internal/reconcile"
	"kuberow/internal/model/netmodel/build"
)

func setStatus[T any](s *reconcile.Step, u *unstructured.Unstructured, old, status T) {
	s.Add(statusWrites(s, u, old, status)...)
}

// statusWrites returns nothing if the status is unchanged. The write is conditional, because controllers share the
// status of a route.
func statusWrites[T any](s *reconcile.Step, u *unstructured.Unstructured, old, status T) []reconcile.Write {
	if equality.Semantic.DeepEqual(old, status) {
		return nil
	}
	key := s.Key
	w := reconcile.Mutation(key, key.Resource, "status", u, func(now *unstructured.Unstructured) (err error) {
		if now.GetResourceVersion() != u.GetResourceVersion() {
			return reconcile.Conflict(key.Resource, key.Name, "the object changed after its status was computed")
		}
		now.Object["status"], err = runtime.DefaultUnstructuredConverter.ToUnstructured(&status)
		return err
	})
	w.Ignore = reconcile.Gone
	return []reconcile.Write{w}
}

// dated adds transition times to conditions. It keeps those of other controllers, whose types have a domain.
func dated(v reconcile.View, old []metav1.Condition, conditions ...metav1.Condition) (all []metav1.Condition) {
	for _, c := range conditions {
		c.LastTransitionTime = metav1.NewTime(v.Now()).Rfc3339Copy()
		if before := meta.FindStatusCondition(old, c.Type); before != nil && before.Status == c.Status {
			c.LastTransitionTime = before.LastTransitionTime
		}
		all = append(all, c)
	}
	own := func(c metav1.Condition) bool { return !strings.Contains(c.Type, "/") }
	return append(all, slices.DeleteFunc(slices.Clone(old), own)...)
}

func gatewayStatus(v reconcile.View, gw *gatewayv1.Gateway, status gatewayv1.GatewayStatus) gatewayv1.GatewayStatus {
	status.Conditions = dated(v, gw.Status.Conditions, status.Conditions...)
	for i, l := range status.Listeners {
		var old []metav1.Condition
		for _, before := range gw.Status.Listeners {
			if before.Name == l.Name {
				old = before.Conditions
			}
		}
		status.Listeners[i].Conditions = dated(v, old, l.Conditions...)
	}
	return status
}

// pendingStatus is the status of a new Gateway.
func pendingStatus(v reconcile.View, gw *gatewayv1.Gateway) gatewayv1.GatewayStatus {
	accepted := metav1.Condition{
		Type: "Accepted", Status: metav1.ConditionUnknown, Reason: "Pending", Message: "Waiting for controller",
	}
	programmed := accepted
	programmed.Type = "Programmed"
	return gatewayv1.GatewayStatus{Conditions: dated(v, gw.Status.Conditions, accepted, programmed)}
}

// routeStatus replaces this controller's entries in place, so that two controllers never fight over the order.
func routeStatus(v reconcile.View, old, own []gatewayv1.RouteParentStatus) gatewayv1.RouteStatus {
	parents := []gatewayv1.RouteParentStatus{}
	for _, p := range old {
		if p.ControllerName != build.GatewayController {
			parents = append(parents, p)
		} else if i := slices.IndexFunc(own, func(o gatewayv1.RouteParentStatus) bool {
			return equality.Semantic.DeepEqual(o.ParentRef, p.ParentRef)
		}); i >= 0 {
			p.Conditions = dated(v, p.Conditions, own[i].Conditions...)
			parents = append(parents, p)
			own = slices.Delete(own, i, i+1)
		}
	}
	for _, p := range own {
		p.Conditions = dated(v, nil, p.Conditions...)
		parents = append(parents, p)
	}
	return gatewayv1.RouteStatus{Parents: parents}
}
