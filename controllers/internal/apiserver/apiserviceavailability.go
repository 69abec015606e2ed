package apiserver

import (
	"context"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	apiregistrationv1 "k8s.io/kube-aggregator/pkg/apis/apiregistration/v1"
	"k8s.io/kube-aggregator/pkg/apis/apiregistration/v1/helper"

	"kuberow/controllers/internal/reconcile"
	"kuberow/internal/model/addons"
)

// The condition Available of an APIService says whether its group and version
// can be asked. Key: an APIService. Woken by it, its Service and the endpoints
// behind that, and by the clock, since a server can end without a row that changes. A group that this server serves itself is always
// available. Of another server the store says whether it can be reached; when it can, it is asked, outside of the Step, whose View would wait.

// CheckAPIServer asks the server behind an APIService whether it answers; the error says why it is not available.
type CheckAPIServer func(ctx context.Context, name string) error

// How often a server is asked: soon after it was lost, less and less often while it stays away.
const (
	firstCheck = time.Second
	lastCheck  = 30 * time.Second
)

// APIServiceAvailability sets the condition Available.
func APIServiceAvailability(check CheckAPIServer) reconcile.Controller {
	return reconcile.Controller{
		Name: "apiservice-availability-controller", User: reconcile.ServerUser,
		Keys: reconcile.Watches{
			reconcile.APIServices: reconcile.Itself,
			reconcile.Services: func(v reconcile.View, c reconcile.Object) []reconcile.Key {
				m := reconcile.Meta(c.Current())
				return apiServicesOf(v, m.GetNamespace(), m.GetName())
			},
			reconcile.EndpointSlices: func(v reconcile.View, c reconcile.Object) []reconcile.Key {
				m := reconcile.Meta(c.Current())
				return apiServicesOf(v, m.GetNamespace(), m.GetLabels()[discoveryv1.LabelServiceName])
			},
			reconcile.Endpoints: func(v reconcile.View, c reconcile.Object) []reconcile.Key {
				m := reconcile.Meta(c.Current())
				return apiServicesOf(v, m.GetNamespace(), m.GetName())
			},
		},
		Step: reconcile.Each(reconcile.APIServices, func(s *reconcile.Step, svc *apiregistrationv1.APIService) {
			judgeAPIService(s, svc, check)
		}),
	}
}

// judgeAPIService writes the condition when it is not what it should be.
func judgeAPIService(s *reconcile.Step, svc *apiregistrationv1.APIService, check CheckAPIServer) {
	want := availability(s, svc)
	have := helper.GetAPIServiceConditionByType(svc, apiregistrationv1.Available)
	ask := want.Reason == ""
	if !ask && have != nil && have.Status == want.Status && have.Reason == want.Reason && have.Message == want.Message {
		return
	}
	if ask {
		wait := lastCheck
		if have != nil && have.Status != apiregistrationv1.ConditionTrue {
			wait = min(max(s.Now().Sub(have.LastTransitionTime.Time), firstCheck), lastCheck)
		}
		s.RequeueAt(s.Now().Add(wait))
	}
	ctx, now := s.Context(), metav1.NewTime(s.Now())
	w := reconcile.Mutation(s.Key, reconcile.APIServices, "status", svc, func(svc *apiregistrationv1.APIService) error {
		c := want
		if ask {
			c.Status, c.Reason, c.Message = apiregistrationv1.ConditionTrue, "Passed", "all checks passed"
			if err := check(ctx, svc.Name); err != nil {
				c.Status, c.Reason, c.Message = apiregistrationv1.ConditionFalse, "FailedDiscoveryCheck", err.Error()
			}
		}
		c.LastTransitionTime = now
		helper.SetAPIServiceCondition(svc, c) // which keeps the time of a status that stays
		return ctx.Err()
	})
	w.Agent, w.Ignore = serverManager, reconcile.Gone
	s.Add(w)
}

// apiServicesOf gives those that a Service stands behind.
func apiServicesOf(v reconcile.View, namespace, name string) []reconcile.Key {
	var keys []reconcile.Key
	for _, s := range reconcile.Typed[*apiregistrationv1.APIService](v.List(reconcile.APIServices, "", nil)) {
		if ref := s.Spec.Service; ref != nil && ref.Namespace == namespace && ref.Name == name {
			keys = append(keys, reconcile.NameKey(s))
		}
	}
	return keys
}

// availability finds out what the store says; the reason is "" when the server must be asked.
func availability(v reconcile.View, s *apiregistrationv1.APIService) apiregistrationv1.APIServiceCondition {
	c := apiregistrationv1.APIServiceCondition{Type: apiregistrationv1.Available, Status: apiregistrationv1.ConditionFalse}
	ref := s.Spec.Service
	if ref == nil {
		c.Status, c.Reason, c.Message = apiregistrationv1.ConditionTrue, "Local", "Local APIServices are always available"
		return c
	}
	if addons.Substituted(s) {
		c.Status, c.Reason, c.Message = apiregistrationv1.ConditionTrue, addons.Reason, s.Annotations[addons.Annotation]
		return c
	}
	service := reconcile.Get[*corev1.Service](v, reconcile.Services, ref.Namespace, ref.Name)
	if service == nil {
		c.Reason, c.Message = "ServiceNotFound", fmt.Sprintf("service/%s in %q is not present", ref.Name, ref.Namespace)
		return c
	}
	if service.Spec.Type == corev1.ServiceTypeClusterIP && ref.Port != nil {
		i := slices.IndexFunc(service.Spec.Ports, func(p corev1.ServicePort) bool { return p.Port == *ref.Port })
		if i < 0 {
			c.Reason, c.Message = "ServicePortError", fmt.Sprintf("service/%s in %q is not listening on port %d", ref.Name, ref.Namespace, *ref.Port)
			return c
		}
		if c.Reason, c.Message = endpointsFor(v, ref, service.Spec.Ports[i].Name); c.Reason != "" {
			return c
		}
	}
	return c
}

// endpointsFor looks for an endpoint behind the port; the reason is "" when there is one.
func endpointsFor(v reconcile.View, ref *apiregistrationv1.ServiceReference, port string) (reason, message string) {
	found := reconcile.Typed[*discoveryv1.EndpointSlice](v.List(reconcile.EndpointSlices, ref.Namespace,
		labels.SelectorFromSet(labels.Set{discoveryv1.LabelServiceName: ref.Name})))
	if len(found) == 0 {
		if reconcile.Get[*corev1.Endpoints](v, reconcile.Endpoints, ref.Namespace, ref.Name) != nil {
			return "", "" // whose copy is on its way, or the controller that makes it is off
		}
		return "EndpointsNotFound", fmt.Sprintf("cannot find endpointslices for service/%s in %q", ref.Name, ref.Namespace)
	}
	for _, s := range found {
		ready := slices.ContainsFunc(s.Endpoints, func(e discoveryv1.Endpoint) bool { return e.Conditions.Ready == nil || *e.Conditions.Ready })
		named := slices.ContainsFunc(s.Ports, func(p discoveryv1.EndpointPort) bool { return p.Name != nil && *p.Name == port && p.Port != nil })
		if ready && named {
			return "", ""
		}
	}
	return "MissingEndpoints", fmt.Sprintf("endpointslices for service/%s in %q have no addresses with port name %q", ref.Name, ref.Namespace, port)
}
