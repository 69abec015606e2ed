package admission

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/sets"
)

// denyServiceExternalIPs rejects new external IPs, with which a Service could intercept traffic to any address.
func denyServiceExternalIPs() Plugin {
	return Plugin{Name: "DenyServiceExternalIPs", Validate: func(a *Attributes) error {
		service, ok := a.Object.(*corev1.Service)
		if !ok || a.Subresource != "" {
			return nil
		}
		existing := sets.New[string]()
		if old, ok := a.Old.(*corev1.Service); ok {
			existing.Insert(old.Spec.ExternalIPs...)
		}
		if !existing.HasAll(service.Spec.ExternalIPs...) {
			return forbidden(a, "Use of external IPs is denied by admission control")
		}
		return nil
	}}
}
