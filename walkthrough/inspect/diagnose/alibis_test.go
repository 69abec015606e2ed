package diagnose

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func TestADelayedLivenessProbeHasNotPassed(t *testing.T) {
	start := time.Date(2026, time.January, 10, 12, 0, 0, 0, time.UTC)
	for name, c := range map[string]struct {
		failure, end time.Duration
		want         bool
	}{
		"a busy node probes late":    {failure: 8 * time.Second, end: 38 * time.Second},
		"a busy node stops it late":  {failure: time.Second, end: 9 * time.Second},
		"it fails after two minutes": {failure: 2 * time.Minute, end: 2 * time.Minute, want: true},
	} {
		t.Run(name, func(t *testing.T) {
			probe := &corev1.Probe{PeriodSeconds: 1, TimeoutSeconds: 1, FailureThreshold: 1}
			state := corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: metav1.NewTime(start)}}
			r := run{
				pod:    &corev1.Pod{Spec: corev1.PodSpec{TerminationGracePeriodSeconds: new(int64(1))}},
				spec:   corev1.Container{LivenessProbe: probe},
				status: corev1.ContainerStatus{State: state},
				until:  start.Add(c.end), firstFailure: start.Add(c.failure),
			}
			if got := r.passedLiveness(); got != c.want {
				t.Errorf("got %t, want %t", got, c.want)
			}
		})
	}
}
