package kubelet

import (
	"testing"

	"kuberow/controllers/internal/reconcile"
)

func TestWorkerQueuesItsPodBeforeItLooksIdle(t *testing.T) {
	k := &Kubelet{}
	w := &worker{busy: true}
	wakes := 0
	k.driver = blocking{k}
	k.Wake = func(reconcile.Key) {
		wakes++
		if w.mu.TryLock() {
			w.mu.Unlock()
			t.Error("the runner can see busy change separately from the wake-up")
		}
	}
	k.work(w)
	if wakes != 1 || w.busy {
		t.Errorf("got %d wake-ups and busy = %t; want 1 and false", wakes, w.busy)
	}
}

func TestHousekeepingDoesNotRestartAnOrphansGracePeriod(t *testing.T) {
	interruptions := 0
	w := &worker{cancel: func() { interruptions++ }}
	w.lost()
	w.lost()
	if interruptions != 1 {
		t.Errorf("the worker was interrupted %d times, want 1", interruptions)
	}
}

func TestOutdatedListDoesNotReplaceWhatASyncSaw(t *testing.T) {
	for name, w := range map[string]*worker{"after a sync": {sandbox: box("c1 running")}, "during one": {busy: true}} {
		listed := box("c0 running")
		w.learn(listed)
		if w.sandbox == listed || !w.stale {
			t.Errorf("%s: the worker trusts the list instead of asking the engine again", name)
		}
	}
}
