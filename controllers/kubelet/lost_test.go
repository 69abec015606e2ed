package kubelet_test

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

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

// overnight stops the kubelet, lets the first container of pod a exit, stops its sandbox, and restarts hours later.
func (w *world) overnight(f *fakeRuntime, code int32) {
	w.k.Stop()
	f.mu.Lock()
	box := f.boxes["a-uid"]
	box.Ready = false
	box.Containers[0].State = kubelet.StateExited
	box.Containers[0].ExitCode = code
	box.Containers[0].Finished = w.clock.Now()
	f.mu.Unlock()
	f.did()
	w.clock.Step(8 * time.Hour)
	w.start(f)
}

func TestAPodThatFinishedUnseenKeepsItsResult(t *testing.T) {
	withInit := func(p *corev1.Pod) { p.Spec.InitContainers = []corev1.Container{{Name: "i", Image: "busybox"}} }
	withDeadline := func(p *corev1.Pod) { p.Spec.ActiveDeadlineSeconds = new(int64(3600)) }
	never := func(p *corev1.Pod) { p.Spec.RestartPolicy = corev1.RestartPolicyNever }
	for name, test := range map[string]struct {
		edit func(*corev1.Pod)
		code int32
		want corev1.PodPhase
	}{
		"failed init container": {withInit, 3, corev1.PodFailed},
		"deadline passed since": {withDeadline, 0, corev1.PodSucceeded},
	} {
		t.Run(name, func(t *testing.T) {
			w, f := withFake(t)
			w.put(pods, newPod("a", never, test.edit))
			w.until("a", "a start", func() bool { return strings.Contains(w.pod("a").Status.String(), "fake://a-") })

			w.overnight(f, test.code)
			w.until("a", "the result", func() bool { return w.phase("a") == test.want })
			w.rest("a")
			if calls := f.did(); len(calls) > 0 || strings.Contains(fmt.Sprint(w.events), "DeadlineExceeded") {
				t.Errorf("calls: %q, events: %q", calls, w.events)
			}
		})
	}
}
