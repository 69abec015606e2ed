package webui

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// objectStatus has the fields that report failures, across all kinds.
type objectStatus struct {
	Phase, Reason         string
	Conditions            []metav1.Condition
	InitContainerStatuses []corev1.ContainerStatus
	ContainerStatuses     []corev1.ContainerStatus
}

// failureOf returns the error that a status reports, or "". It follows the API conventions, so it also works for most
// custom resources. Being unready is no error, except for a node; diagnose decides when it has lasted too long.
func failureOf(kind string, status []byte) string {
	var s objectStatus
	_ = json.Unmarshal(status, &s) // a custom resource may use these names with other types
	if s.Phase == "Succeeded" {
		return ""
	}
	if reason := containerFailure(slices.Concat(s.InitContainerStatuses, s.ContainerStatuses)); reason != "" {
		return reason
	}
	if s.Phase == "Failed" || s.Phase == "Lost" || s.Phase == "Unknown" {
		return cmp.Or(s.Reason, s.Phase)
	}
	var unready string
	for _, c := range s.Conditions {
		switch fmt.Sprintf("%s=%s", c.Type, c.Status) {
		case "Failed=True", "ReplicaFailure=True", "Degraded=True", "Stalled=True", "Denied=True",
			"MemoryPressure=True", "DiskPressure=True", "PIDPressure=True":
			return cmp.Or(c.Reason, c.Type)
		case "PodScheduled=False", "Progressing=False":
			if c.Reason == corev1.PodReasonUnschedulable || c.Reason == "ProgressDeadlineExceeded" {
				return c.Reason
			}
		case "Ready=False", "Ready=Unknown":
			if kind == "Node" {
				unready = "NotReady"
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
