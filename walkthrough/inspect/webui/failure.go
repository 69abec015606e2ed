package webui

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// startupGrace is how many seconds an object may be unready before it counts as failing.
const startupGrace = 30

// failure is what an object's status reports as wrong. The zero value means healthy.
type failure struct {
	reason string
	from   int64 // the Unix time from which it counts
}

func (f failure) at(now int64) string {
	if now < f.from {
		return ""
	}
	return f.reason
}

// objectStatus has the fields that report failures, across all kinds.
type objectStatus struct {
	Phase, Reason         string
	Conditions            []metav1.Condition
	InitContainerStatuses []corev1.ContainerStatus
	ContainerStatuses     []corev1.ContainerStatus
}

// failureOf interprets a status by the API conventions, so it also works for most custom resources.
func failureOf(kind string, status []byte) failure {
	var s objectStatus
	_ = json.Unmarshal(status, &s) // a custom resource may use these names with other types
	if s.Phase == "Succeeded" {
		return failure{}
	}
	if reason := containerFailure(slices.Concat(s.InitContainerStatuses, s.ContainerStatuses)); reason != "" {
		return failure{reason: reason}
	}
	if s.Phase == "Failed" || s.Phase == "Lost" || s.Phase == "Unknown" {
		return failure{reason: cmp.Or(s.Reason, s.Phase)}
	}
	var unready failure
	for _, c := range s.Conditions {
		switch fmt.Sprintf("%s=%s", c.Type, c.Status) {
		case "Failed=True", "ReplicaFailure=True", "Degraded=True", "Stalled=True", "Denied=True",
			"MemoryPressure=True", "DiskPressure=True", "PIDPressure=True":
			return failure{reason: cmp.Or(c.Reason, c.Type)}
		case "PodScheduled=False", "Progressing=False":
			if c.Reason == corev1.PodReasonUnschedulable || c.Reason == "ProgressDeadlineExceeded" {
				return failure{reason: c.Reason}
			}
		case "Ready=False", "Ready=Unknown", "Available=False", "AbleToScale=False", "Established=False":
			unready = failure{reason: "Not" + c.Type}
			if kind != "Node" {
				unready.from = c.LastTransitionTime.Unix() + startupGrace
			}
		}
	}
	return unready
}

func containerFailure(containers []corev1.ContainerStatus) string {
	for _, c := range containers {
		waiting := c.State.Waiting
		terminated := c.State.Terminated
		if waiting != nil && !slices.Contains([]string{"", "ContainerCreating", "PodInitializing"}, waiting.Reason) {
			return waiting.Reason
		}
		if terminated != nil && terminated.ExitCode != 0 {
			return cmp.Or(terminated.Reason, "Error")
		}
	}
	return ""
}
