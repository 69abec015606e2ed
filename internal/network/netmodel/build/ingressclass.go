package build

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	networkingv1 "k8s.io/api/networking/v1"
)

// MissingClass returns advice if an Ingress names a class that does not exist, and otherwise "".
func MissingClass(ing *networkingv1.Ingress, classes []*networkingv1.IngressClass) string {
	name := ClassOf(ing)
	if name == "" || slices.ContainsFunc(classes, func(c *networkingv1.IngressClass) bool { return c.Name == name }) {
		return ""
	}
	return fmt.Sprintf("there is no IngressClass %q; install its controller, or set spec.ingressClassName to kuberow", name)
}

// IgnoredAnnotations lists the annotations for other controllers that have no effect on a served Ingress.
func IgnoredAnnotations(ing *networkingv1.Ingress, classes []*networkingv1.IngressClass) string {
	return strings.Join(slices.DeleteFunc(slices.Sorted(maps.Keys(ing.Annotations)), func(key string) bool {
		return !strings.Contains(key, "ingress.kubernetes.io/")
	}), ", ")
}
