package node

import (
	corev1 "k8s.io/api/core/v1"

	"kuberow/controllers/internal/reconcile"
)

// cordons holds the last spec.unschedulable that each node's kubelet saw.
type cordons map[string]bool

// record emits the kubelet's event if a node was cordoned or uncordoned. node is nil until it is registered.
// The first look emits none, so that a restart of the server does not repeat the event.
func (c cordons) record(name string, node *corev1.Node, out *reconcile.Outcome) {
	was, known := c[name]
	c[name] = node != nil && node.Spec.Unschedulable
	if !known || node == nil || was == c[name] {
		return
	}
	reason := "NodeSchedulable"
	if c[name] {
		reason = "NodeNotSchedulable"
	}
	out.Writes = append(out.Writes, nodeEvent(name, reason, "Node "+name+" status is now: "+reason))
}
