package kubelet_test

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"kuberow/controllers/kubelet"
)

// wipe restarts the kubelet on an engine that has no containers.
func (w *world) wipe() *fakeRuntime {
	w.k.Stop()
	empty := newFake(w.clock)
	w.start(empty)
	return empty
}

func TestLostContainerIsNotRestartedAgainstItsPolicy(t *testing.T) {
	for name, edit := range map[string]func(*corev1.Pod){
		"main": func(*corev1.Pod) {},
		"init": func(p *corev1.Pod) { p.Spec.InitContainers = []corev1.Container{{Name: "i", Image: "busybox"}} },
	} {
		t.Run(name, func(t *testing.T) {
			w, _ := withFake(t)
			w.put(pods, newPod("a", edit, func(p *corev1.Pod) { p.Spec.RestartPolicy = corev1.RestartPolicyNever }))
			first := func() (status corev1.ContainerStatus) {
				s := w.pod("a").Status
				if all := slices.Concat(s.InitContainerStatuses, s.ContainerStatuses); len(all) > 0 {
					status = all[0]
				}
				return status
			}
			w.until("a", "a start", func() bool { return first().State.Running != nil })

			f := w.wipe()
			w.until("a", "failure", func() bool { return w.phase("a") == corev1.PodFailed })
			w.settle("a")
			if calls := f.did(); slices.ContainsFunc(calls, func(c string) bool { return strings.HasPrefix(c, "start") }) {
				t.Errorf("calls: %q", calls)
			}
			got := first()
			if end := got.State.Terminated; end == nil || end.Reason != "ContainerStatusUnknown" || got.RestartCount != 0 {
				t.Errorf("status: %+v", got)
			}
		})
	}
}

func TestRestartCountGrowsWithEachLoss(t *testing.T) {
	w, _ := withFake(t)
	w.put(pods, newPod("a"))
	w.until("a", "ready", func() bool { return w.ready("a") })
	for want := range 3 {
		want++
		// An engine that fails at first lets the status report the loss before the next attempt.
		w.k.Stop()
		f := newFake(w.clock)
		f.images = map[string]bool{}
		f.pullErr = errDown
		w.start(f)
		w.until("a", "the loss", func() bool { return !w.ready("a") })

		w.wipe()
		w.until("a", "ready", func() bool { return w.ready("a") })
		status := w.pod("a").Status.ContainerStatuses[0]
		if id := fmt.Sprint("fake://a-c-", want); int(status.RestartCount) != want || status.ContainerID != id {
			t.Fatalf("after loss %d: %+v", want, status)
		}
	}
}

func TestContainerIsNotTerminatedWhileItsEngineIsDown(t *testing.T) {
	w, f := withFake(t)
	w.put(pods, newPod("a"))
	w.until("a", "ready", func() bool { return w.ready("a") })
	w.k.Stop()

	f.mu.Lock()
	f.down = true
	f.mu.Unlock()
	w.k = kubelet.New(w.k.Config)
	if err := w.k.Start(t.Context()); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(w.k.Stop)
	w.settle("a")
	err := w.k.Logs(t.Context(), w.pod("a"), &corev1.PodLogOptions{Container: "c"}, io.Discard)
	if err != nil && strings.Contains(err.Error(), "terminated") {
		t.Error(err)
	}
}
