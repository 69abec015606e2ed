package reconcile_test

import (
	"context"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/clock"
	clocktesting "k8s.io/utils/clock/testing"

	"kuberow/controllers/controllertest"
	"kuberow/controllers/internal/fixture"
	"kuberow/controllers/internal/reconcile"
)

// However fast the clock is moved, what was due is done first: a heartbeat each ten seconds is never missed by who looks each three.
func TestTimeGoesOnWhenNothingIsLeftToDo(t *testing.T) {
	e := controllertest.New(t)
	began := time.Date(2028, 2, 29, 23, 0, 0, 0, time.UTC)
	clock := clocktesting.NewFakeClock(began)
	heart := fixture.ConfigMap("heart")
	e.Create(reconcile.ConfigMaps, heart)
	beats, looks := 0, 0
	runner, err := reconcile.NewRunner(reconcile.Config{Store: e.Store, Client: e.REST.Client(), Registry: e.Registry, Cluster: e.Cluster,
		Clock: clock, Logger: controllertest.Quiet(), Controllers: []reconcile.Controller{
			{Name: "heart", Every: 10 * time.Second, Step: func(v reconcile.View, _ []reconcile.Key) (out reconcile.Outcome) {
				beats++
				out.Writes = append(out.Writes, mutate(reconcile.NameKey(heart), func(now *corev1.ConfigMap) error {
					now.Data = map[string]string{"at": v.Now().Format(time.RFC3339)}
					return nil
				}))
				return out
			}},
			{Name: "doctor", Every: 3 * time.Second, Step: func(v reconcile.View, _ []reconcile.Key) (out reconcile.Outcome) {
				looks++
				at, err := time.Parse(time.RFC3339, v.Get(reconcile.ConfigMaps, "default", "heart").(*corev1.ConfigMap).Data["at"])
				if silence := v.Now().Sub(at); looks > 1 && (err != nil || silence > 10*time.Second) {
					t.Errorf("no heartbeat for %s at %s", silence, v.Now())
				}
				return out
			}},
		}})
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan error)
	go func() { ended <- runner.Run(ctx) }()
	for clock.Since(began) < 10*time.Minute {
		next, err := runner.Quiet(ctx, time.Minute)
		if err != nil || !next.After(clock.Now()) {
			t.Fatalf("quiet until %s at %s: %v", next, clock.Now(), err)
		}
		clock.SetTime(next)
	}
	if _, err := runner.Quiet(ctx, time.Minute); err != nil {
		t.Fatal(err)
	}
	cancel()
	<-ended
	if beats != 61 || looks != 201 {
		t.Errorf("%d beats and %d looks in ten minutes, want 61 and 201", beats, looks)
	}
}

// jumpingClock advances once, between a loop's computation of its wait and the start of its timer.
type jumpingClock struct {
	*clocktesting.FakeClock
	armed atomic.Bool
}

func (c *jumpingClock) NewTimer(d time.Duration) clock.Timer {
	if d == 10*time.Second && c.armed.Swap(false) {
		c.Step(3 * time.Second)
	}
	return c.FakeClock.NewTimer(d)
}

func TestAJumpOfTheClockDelaysNoController(t *testing.T) {
	e := controllertest.New(t)
	began := time.Date(2028, 2, 29, 23, 0, 0, 0, time.UTC)
	jumping := &jumpingClock{FakeClock: clocktesting.NewFakeClock(began)}
	idle := func(reconcile.View, []reconcile.Key) (out reconcile.Outcome) { return out }
	runner, err := reconcile.NewRunner(reconcile.Config{
		Store: e.Store, Client: e.REST.Client(), Registry: e.Registry, Cluster: e.Cluster,
		Clock: jumping, Logger: controllertest.Quiet(),
		Controllers: []reconcile.Controller{{Name: "heart", Every: 10 * time.Second, Step: idle}},
	})
	if err != nil {
		t.Fatal(err)
	}
	var running sync.WaitGroup
	running.Go(func() { _ = runner.Run(t.Context()) })
	t.Cleanup(running.Wait)
	if _, err := runner.Quiet(t.Context(), time.Minute); err != nil {
		t.Fatal(err)
	}
	jumping.armed.Store(true)
	jumping.Step(10 * time.Second)
	next, err := runner.Quiet(t.Context(), time.Minute)
	if got := next.Sub(began); err != nil || got != 20*time.Second {
		t.Errorf("the next step is due after %s, want 20s: %v", got, err)
	}
}
