package kubelet_test

import (
	"context"
	"errors"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/intstr"
)

// tunnelRuntime fails every dial.
type tunnelRuntime struct {
	*fakeRuntime
	err    error
	breaks bool
}

func (r tunnelRuntime) AwaitTunnel(ctx context.Context, _ types.UID) (func() bool, error) {
	if _, limited := ctx.Deadline(); limited {
		return nil, errors.New("the wait counts against the probe's timeout")
	}
	return func() bool { return r.breaks }, r.err
}

func TestOnlyAProbeThatReachesThePodCanKillItsContainer(t *testing.T) {
	for event, c := range map[string]struct {
		runtime  tunnelRuntime
		restarts int32
	}{
		"Liveness probe failed":                    {restarts: 1},
		"unknown state: no agent":                  {runtime: tunnelRuntime{err: errors.New("no agent")}},
		"unknown state: the connection to the pod": {runtime: tunnelRuntime{breaks: true}},
	} {
		w := newWorld(t)
		c.runtime.fakeRuntime = newFake(w.clock)
		w.start(c.runtime)
		w.put(pods, newPod("p", func(p *corev1.Pod) {
			socket := &corev1.TCPSocketAction{Port: intstr.FromInt32(80)}
			p.Spec.Containers[0].LivenessProbe = &corev1.Probe{
				ProbeHandler:        corev1.ProbeHandler{TCPSocket: socket},
				InitialDelaySeconds: 5, FailureThreshold: 1,
			}
		}))
		w.rest("p")
		w.pass("p", 6*time.Second)
		w.awaitEvent(event)
		if got := w.pod("p").Status.ContainerStatuses[0].RestartCount; got != c.restarts {
			t.Errorf("%s: %d restarts, want %d", event, got, c.restarts)
		}
	}
}
