package manifestgrade

import (
	"slices"

	corev1 "k8s.io/api/core/v1"

	"kuberow/server"
	"kuberow/walkthrough/classroom/play"
)

// isAtRest reports whether looking ahead would find nothing, because no container has failed, and nothing is scheduled
// that could start or stop one. That holds for most right answers, and saves a second cluster.
func isAtRest(d *play.Desk, pods []*corev1.Pod) bool {
	return server.RestsFor(d.Cluster(), minUptime) && !slices.ContainsFunc(pods, isUnsteady)
}

// isUnsteady also holds for a pod without a node, which the scheduler retries without a timer of its own.
func isUnsteady(pod *corev1.Pod) bool {
	hasRestarted := func(s corev1.ContainerStatus) bool { return s.LastTerminationState.Terminated != nil }
	hasExited := func(s corev1.ContainerStatus) bool { return s.State.Terminated != nil }
	status := pod.Status
	return pod.Spec.NodeName == "" || crashesOf(pod) != nil ||
		slices.ContainsFunc(slices.Concat(status.InitContainerStatuses, status.ContainerStatuses), hasRestarted) ||
		status.Phase == corev1.PodRunning && slices.ContainsFunc(status.ContainerStatuses, hasExited)
}
