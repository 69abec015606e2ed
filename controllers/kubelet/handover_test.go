package kubelet_test

import (
	"context"
	"errors"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"kuberow/controllers/kubelet"
)

// sharingRuntime has the pod "old" on a volume until the test releases it.
type sharingRuntime struct {
	*fakeRuntime
	handle   string
	err      error
	released atomic.Bool
}

func (r *sharingRuntime) VolumeUsers(_ context.Context, m kubelet.Mount) ([]types.UID, error) {
	if r.released.Load() || m.Persistent != r.handle {
		return nil, r.err
	}
	return []types.UID{"old-uid"}, r.err
}

// newHandover runs the pod "old", and stores the pod p with a claim on the volume h.
func newHandover(t *testing.T, r *sharingRuntime) *world {
	w := newWorld(t)
	r.fakeRuntime = newFake(w.clock)
	w.start(r)
	w.put(pods, newPod("old"))
	w.rest("old")
	w.putPodWithClaim("", "")
	return w
}

func TestAContainerWaitsForADeletedPodOnItsVolume(t *testing.T) {
	for name, stops := range map[string]bool{"until it stops": true, "until the limit": false} {
		t.Run(name, func(t *testing.T) {
			r := &sharingRuntime{handle: "h"}
			w := newHandover(t, r)
			w.drop(pods, "default", "old")
			w.rest("p")
			w.pass("p", 2*time.Minute)
			got := w.pod("p").Status.ContainerStatuses[0].State.Waiting
			if got == nil || got.Reason != "VolumeInUse" || !strings.Contains(got.Message, "default/old") {
				t.Fatalf("got the waiting state %+v", got)
			}

			r.released.Store(stops)
			w.pass("p", time.Second)
			if w.ready("p") != stops {
				t.Errorf("want ready: %t; got %q", stops, w.events)
			}
			w.pass("p", 29*time.Second)
			events := strings.Join(w.events, "\n")
			warned := strings.Contains(events, "Warning VolumeInUse")
			if !w.ready("p") || warned == stops || strings.Count(events, "Normal VolumeInUse") != 1 {
				t.Errorf("got the events %q", w.events)
			}
		})
	}
}

func TestOtherContainersDoNotWaitForAVolume(t *testing.T) {
	for _, c := range []struct {
		name, handle string
		change       func(*world)
	}{
		{"shared with a running pod", "h", func(*world) {}},
		{"shared with a terminating pod", "h", func(w *world) { w.remove("old", 30) }},
		{"another volume", "other", func(w *world) { w.drop(pods, "default", "old") }},
		{"not mounted", "h", func(w *world) {
			w.drop(pods, "default", "old")
			w.edit("p", func(p *corev1.Pod) { p.Spec.Containers[0].VolumeMounts = nil })
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := newHandover(t, &sharingRuntime{handle: c.handle})
			c.change(w)
			w.rest("p")
			if !w.ready("p") {
				t.Errorf("got the events %q", w.events)
			}
		})
	}
}

func TestAVolumeWithUnknownUsersIsNotFree(t *testing.T) {
	w := newHandover(t, &sharingRuntime{err: errors.New("engine timeout")})
	w.awaitEvent("engine timeout")
	w.rest("p")
	if w.ready("p") || !w.ready("old") {
		t.Errorf("want only the pod without a claim to run; got %q", w.events)
	}
}
