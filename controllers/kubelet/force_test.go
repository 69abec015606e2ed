package kubelet_test

import (
	"slices"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"kuberow/controllers/internal/reconcile"
)

// A forced deletion marks a pod and removes it at once, so no step may ever see the mark. A step may also find the pod
// gone before the controller has read the change that removed it.
func TestForcedDeletionShortensTheGracePeriod(t *testing.T) {
	for name, stepIsFirst := range map[string]bool{"the change comes first": false, "a step comes first": true} {
		t.Run(name, func(t *testing.T) {
			w, f := withFake(t)
			pod := newPod("p")
			pod.Spec.TerminationGracePeriodSeconds = new(int64(60))
			w.put(pods, pod)
			w.until("p", "ready", func() bool { return w.ready("p") })
			hold := make(chan struct{})
			defer close(hold)
			f.hold["c"] = hold
			await := func(call string) {
				w.until("p", call, func() bool {
					f.mu.Lock()
					defer f.mu.Unlock()
					return slices.Contains(f.calls, call)
				})
			}

			last := w.pod("p")
			last.DeletionTimestamp = new(metav1.NewTime(w.clock.Now()))
			last.DeletionGracePeriodSeconds = new(int64(0))
			w.drop(pods, last.Namespace, last.Name)
			if stepIsFirst {
				await("stop c within 1m0s") // for all that the kubelet knows, an older database was restored
			}
			w.k.Controller().Keys[pods](nil, reconcile.Object{Resource: pods, Prev: last})
			await("stop c within 2s")
		})
	}
}
