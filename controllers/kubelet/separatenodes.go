package kubelet

import (
	"context"
	"net"

	corev1 "k8s.io/api/core/v1"
)

// reasonSharedNode is the reason of the event for a pod that gets the engine's machine in place of its node.
const reasonSharedNode = "SharedNode"

// reasonSeparateNode is that for the opposite surprise.
const reasonSeparateNode = "SeparateNode"

// nodeSeparator is a Runtime whose nodes may each have their own disk and network. Its methods take the place of those
// of Host and NodeDialer, which name no node.
type nodeSeparator interface {
	CheckHostPathOnNode(ctx context.Context, node, path string, kind corev1.HostPathType) error
	DialOnNode(ctx context.Context, node, network, address string) (net.Conn, error)
	// SharedNodeWarnings returns nothing if the nodes are separate, or if that would make no difference to the pod.
	SharedNodeWarnings(pod *corev1.Pod, volumes []Mount) []string
	SeparateNodeWarnings(volumes []Mount) []string
}

// warnOfSharedNode needs the resolved volumes, because a claim may lead to a path of the node.
func (k *Kubelet) warnOfSharedNode(w *worker, pod *corev1.Pod) {
	nodes, ok := k.Runtime.(nodeSeparator)
	if !ok {
		return
	}
	var mounted []Mount
	w.mu.Lock()
	for _, v := range pod.Spec.Volumes {
		if m, found := w.volumes.find(v.Name); found && isMounted(pod, v.Name) {
			mounted = append(mounted, m)
		}
	}
	w.mu.Unlock()
	for _, message := range nodes.SharedNodeWarnings(pod, mounted) {
		k.event(pod, "", corev1.EventTypeWarning, reasonSharedNode, message)
	}
	for _, message := range nodes.SeparateNodeWarnings(mounted) {
		k.event(pod, "", corev1.EventTypeWarning, reasonSeparateNode, message)
	}
}
