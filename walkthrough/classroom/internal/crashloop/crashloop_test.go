package crashloop

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func TestMayCrashAgain(t *testing.T) {
	at := func(seconds int64) metav1.Time { return metav1.Unix(1e9+seconds, 0) }
	for name, c := range map[string]struct {
		restarts, exitCode int32
		lastRun, thisRun   int64
		want               bool
	}{
		"an error":                 {1, 1, 100, 50, true},
		"slightly longer":          {5, 1, 100, 110, true},
		"repaired":                 {5, 1, 2, 10, false},
		"killed once":              {1, 137, 100, 50, false},
		"killed by a probe":        {2, 137, 30, 20, true},
		"finishes again and again": {2, 0, 30, 20, true},
		"after a long run":         {2, 1, 3600, 20, false},
	} {
		status := corev1.ContainerStatus{RestartCount: c.restarts}
		status.State.Running = &corev1.ContainerStateRunning{StartedAt: at(0)}
		status.LastTerminationState.Terminated = &corev1.ContainerStateTerminated{
			ExitCode: c.exitCode, StartedAt: at(-c.lastRun), FinishedAt: at(0),
		}
		if got := mayCrashAgain(status, at(0).Add(time.Duration(c.thisRun)*time.Second)); got != c.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}
