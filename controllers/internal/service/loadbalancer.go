package service

import (
	corev1 "k8s.io/api/core/v1"

	"kuberow/controllers/internal/reconcile"
	"kuberow/internal/model/netmodel/build"
)

// LoadBalancer returns the controller that publishes the address of a LoadBalancer Service. The address is the
// cluster IP, so there is nothing to allocate or release. The API server clears the status when the type changes.
func LoadBalancer() reconcile.Controller {
	return reconcile.Controller{
		Name: "service-lb-controller", Account: "service-controller", For: reconcile.Services,
		Keys: reconcile.Watches{
			reconcile.Services: func(v reconcile.View, c reconcile.Object) []reconcile.Key {
				if svc, ok := c.Now.(*corev1.Service); ok && awaitsAddress(svc) {
					return reconcile.Itself(v, c)
				}
				return nil
			},
		},
		Step: reconcile.Each(reconcile.Services, publishAddress),
	}
}

// awaitsAddress is false once any controller has published an address.
func awaitsAddress(svc *corev1.Service) bool {
	return build.Balanced(svc) && svc.DeletionTimestamp == nil && len(svc.Status.LoadBalancer.Ingress) == 0
}

func publishAddress(s *reconcile.Step, svc *corev1.Service) {
	if !awaitsAddress(svc) {
		return
	}
	status := svc.Status
	status.LoadBalancer.Ingress = []corev1.LoadBalancerIngress{
		{IP: svc.Spec.ClusterIP, IPMode: new(corev1.LoadBalancerIPModeVIP)},
	}
	s.Add(s.ConditionalStatusWrite(status))
	s.EventSource("service-controller", corev1.SchemeGroupVersion.WithKind("Service"))
	s.Record(corev1.EventTypeNormal, "EnsuredLoadBalancer",
		"Ensured load balancer; for its URL, run kuberow url service/"+svc.Name+" -n "+svc.Namespace)
	if ip := svc.Spec.LoadBalancerIP; ip != "" && ip != svc.Spec.ClusterIP {
		s.Record(corev1.EventTypeWarning, "Unsupported", "spec.loadBalancerIP is ignored; the cluster IP is used")
	}
}
