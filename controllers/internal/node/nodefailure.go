package node

import (
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"kuberow/api/simulate"
)

// Nodes of the fleet are played, so they can be ill on purpose: the annotation simulate.NodeFailure says how. What follows from it is not
// played: node lifecycle taints the node, pods are evicted, the scheduler goes elsewhere.

// complaints are what a node says of itself that has another failure.
var complaints = map[string]corev1.NodeCondition{
	simulate.NotReady:       {Type: corev1.NodeReady, Status: corev1.ConditionFalse, Reason: "KubeletNotReady", Message: "simulated: container runtime is down"},
	simulate.MemoryPressure: {Type: corev1.NodeMemoryPressure, Status: corev1.ConditionTrue, Reason: "KubeletHasInsufficientMemory", Message: "simulated: kubelet has insufficient memory available"},
	simulate.DiskPressure:   {Type: corev1.NodeDiskPressure, Status: corev1.ConditionTrue, Reason: "KubeletHasDiskPressure", Message: "simulated: kubelet has disk pressure"},
	simulate.PIDPressure:    {Type: corev1.NodePIDPressure, Status: corev1.ConditionTrue, Reason: "KubeletHasInsufficientPID", Message: "simulated: kubelet has insufficient PID available"},
}

// complain puts a node's failure into the conditions that it is about to report.
func complain(how string, conditions []corev1.NodeCondition, now metav1.Time) {
	c, ill := complaints[how]
	for i := range conditions {
		if ill && conditions[i].Type == c.Type {
			c.LastHeartbeatTime, c.LastTransitionTime = now, now
			conditions[i] = c
		}
	}
}
