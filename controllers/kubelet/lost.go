package kubelet

import (
	corev1 "k8s.io/api/core/v1"
)

// A runtime loses its containers when it is wiped, as by a prune. The pod's status is then the only record of
// what has run, and the restart policy applies to that record.

// lostExitCode is reported for a container that was running when it was lost.
const lostExitCode = 137

// recordedAttempt returns a container's last attempt according to the pod's status, or nil if it has never run.
// It is meant for a container that the runtime does not have, so the attempt has exited.
func recordedAttempt(pod *corev1.Pod, name string) *Container {
	status := oldContainerStatus(pod, name)
	if status == nil {
		return nil
	}
	last := &Container{Name: name, Attempt: int(status.RestartCount), State: StateExited, ExitCode: lostExitCode}
	if status.State.Running != nil {
		return last
	}
	end := lastEnd(status)
	if end == nil {
		return nil
	}
	last.ExitCode = end.ExitCode
	if status.State.Waiting != nil && end.Reason == reasonUnlocated && end.ContainerID == "" {
		last.Attempt = max(last.Attempt-1, 0) // missingStatus has already counted the next attempt
	}
	return last
}

// lastAttempt returns a container's newest attempt, even if the runtime has lost it.
func lastAttempt(pod *corev1.Pod, s *Sandbox, name string) *Container {
	if last := s.latest(name); last != nil {
		return last
	}
	return recordedAttempt(pod, name)
}
