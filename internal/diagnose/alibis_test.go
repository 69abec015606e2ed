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
		grace int64
		life  time.Duration
		want  bool
	}{
		"a busy node stops it late":  {grace: 1, life: 9 * time.Second},
		"it uses its grace period":   {grace: 120, life: 2 * time.Minute},
		"it fails after two minutes": {grace: 1, life: 2 * time.Minute, want: true},
	} {
		t.Run(name, func(t *testing.T) {
			probe := &corev1.Probe{PeriodSeconds: 1, TimeoutSeconds: 1, FailureThreshold: 1}
			state := corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: metav1.NewTime(start)}}
			r := run{
				pod:    &corev1.Pod{Spec: corev1.PodSpec{TerminationGracePeriodSeconds: &c.grace}},
				spec:   corev1.Container{LivenessProbe: probe},
				status: corev1.ContainerStatus{State: state},
				until:  start.Add(c.life),
			}
			if got := r.contradicts("livenessProbe", r); got != c.want {
				t.Errorf("got %t, want %t", got, c.want)
			}
		})
	}
}
