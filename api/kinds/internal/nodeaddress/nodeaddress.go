// Package nodeaddress lets hostNetwork pods be endpoints although their nodes have loopback addresses.
package nodeaddress

import (
	"net/netip"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"kuberow/api/kinds"
	"kuberow/internal/model/netmodel"
)

// Loopback is the detail of the error for an endpoint in the loopback range.
const Loopback = "may not be in the loopback range (127.0.0.0/8, ::1/128)"

// Allow removes that error for the address of an existing node in netmodel.NodeRange.
func Allow(c *kinds.Context, errs field.ErrorList) field.ErrorList {
	return slices.DeleteFunc(errs, func(e *field.Error) bool {
		text, _ := e.BadValue.(string)
		if addr, _ := netip.ParseAddr(text); e.Detail != Loopback || !netmodel.NodeRange.Contains(addr) {
			return false
		}
		nodes, _ := c.Reader.List(c.Ctx, corev1.Resource("nodes"), "", nil) // without them, the error stays
		return slices.ContainsFunc(nodes, func(node runtime.Object) bool {
			own := corev1.NodeAddress{Type: corev1.NodeInternalIP, Address: text}
			return slices.Contains(node.(*corev1.Node).Status.Addresses, own)
		})
	})
}
