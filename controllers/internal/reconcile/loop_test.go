package reconcile_test

import (
	"context"
	"errors"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	clocktesting "k8s.io/utils/clock/testing"

	"kuberow/api/kinds"
	"kuberow/controllers/controllertest"
	"kuberow/controllers/internal/fixture"
	"kuberow/controllers/internal/reconcile"
)

// watching is a controller of config maps whose Step a test gives.
func watching(step func(v reconcile.View, keys []reconcile.Key) reconcile.Outcome) reconcile.Controller {
	return reconcile.Controller{
		Name: "test",
		Keys: map[reconcile.Resource]reconcile.KeysFunc{
			reconcile.ConfigMaps: func(_ reconcile.View, c reconcile.Object) []reconcile.Key {
				return []reconcile.Key{reconcile.NameKey(c.Current())}
			},
		},
		Step: step,
	}
}

// mutate is a write that changes a config map.
func mutate(k reconcile.Key, change func(*corev1.ConfigMap) error) reconcile.Write {
	return reconcile.Write{Verb: reconcile.Mutate, Key: k, Write: kinds.Write{
		Resource: reconcile.ConfigMaps, Namespace: k.Namespace, Name: k.Name,
		Mutate: func(obj runtime.Object) error { return change(obj.(*corev1.ConfigMap)) },
	}}
}

func TestAViewShowsTheControllersOwnWrites(t *testing.T) {
	e := controllertest.New(t)
	steps := 0
	r := e.Runner(8, watching(func(v reconcile.View, keys []reconcile.Key) (out reconcile.Outcome) {
		for _, k := range keys {
			cm, ok := v.Get(reconcile.ConfigMaps, k.Namespace, k.Name).(*corev1.ConfigMap)
			if !ok || len(cm.Data) >= 5 {
				continue
			}
			if len(cm.Data) != steps {
				t.Errorf("step %d sees %d of its writes", steps, len(cm.Data))
			}
			steps++
			out.Writes = append(out.Writes, mutate(k, func(now *corev1.ConfigMap) error {
				if now.Data == nil {
					now.Data = map[string]string{}
				}
				now.Data[time.Duration(len(now.Data)).String()] = ""
				return nil
			}))
		}
		return out
	}))
	e.Create(reconcile.ConfigMaps, fixture.ConfigMap("c"))
	fixture.Run(t, r)
	if steps != 5 {
		t.Errorf("%d steps, want 5", steps)
	}
}

func TestAFailedWriteIsRepeatedLaterAndLater(t *testing.T) {
	e := controllertest.New(t)
	clock := clocktesting.NewFakeClock(time.Now())
	tries := 0
	c := watching(func(_ reconcile.View, keys []reconcile.Key) (out reconcile.Outcome) {
		for _, k := range keys {
			tries++
			out.Writes = append(out.Writes, mutate(k, func(*corev1.ConfigMap) error { return errors.New("not yet") }))
		}
		return out
	})
	r, err := reconcile.NewRunner(reconcile.Config{Store: e.Store, Client: e.REST.Client(), Registry: e.Registry, Cluster: e.Cluster,
		Controllers: []reconcile.Controller{c}, Clock: clock, Logger: controllertest.Quiet(), Parallel: 1})
	if err != nil {
		t.Fatal(err)
	}
	e.Create(reconcile.ConfigMaps, fixture.ConfigMap("c"))
	for i, wait := range []time.Duration{0, 5 * time.Millisecond, 10 * time.Millisecond, 20 * time.Millisecond} {
		if wait > 0 {
			clock.Step(wait - time.Millisecond)
			fixture.Run(t, r)
			if tries != i {
				t.Fatalf("%d tries before the back-off of %v is over, want %d", tries, wait, i)
			}
			clock.Step(time.Millisecond)
		}
		fixture.Run(t, r)
		if tries != i+1 {
			t.Fatalf("%d tries after waiting %v, want %d", tries, wait, i+1)
		}
	}
}

func TestAStepOrAMutationMayPanic(t *testing.T) {
	e := controllertest.New(t)
	calm := 0
	r := e.Runner(1,
		watching(func(_ reconcile.View, keys []reconcile.Key) (out reconcile.Outcome) {
			for _, k := range keys {
				out.Writes = append(out.Writes, mutate(k, func(*corev1.ConfigMap) error { panic("in a mutation") }))
			}
			return out
		}),
		reconcile.Controller{
			Name: "calm",
			Keys: map[reconcile.Resource]reconcile.KeysFunc{reconcile.ConfigMaps: func(_ reconcile.View, c reconcile.Object) []reconcile.Key {
				if c.Now != nil && reconcile.NameKey(c.Now).Name == "bad" {
					panic("over a change")
				}
				return []reconcile.Key{reconcile.NameKey(c.Current())}
			}},
			Step: func(_ reconcile.View, keys []reconcile.Key) reconcile.Outcome {
				calm += len(keys)
				return reconcile.Outcome{}
			},
		})
	e.Create(reconcile.ConfigMaps, fixture.ConfigMap("bad"))
	e.Create(reconcile.ConfigMaps, fixture.ConfigMap("good"))
	_ = r.RunUntilQuiet(t.Context()) // the failing key keeps coming back
	if calm != 1 {
		t.Errorf("the other controller saw %d keys, want the good one", calm)
	}
}

// Every write of a controller says what it reacted to, back to what a person did.
func TestCausesLeadBackToTheUser(t *testing.T) {
	e := controllertest.New(t)
	r := e.Runner(1, fixture.Controllers(1)...)
	fixture.Run(t, r)
	e.Create(reconcile.Deployments, fixture.Deployment("web", 1))
	fixture.Run(t, r)
	var chain []string
	err := e.Store.Reader().Select(&chain, `
		WITH RECURSIVE back(revision, cause, user, step) AS (
			SELECT r.revision, r.cause_revision, r.user, 0 FROM live l JOIN request r ON r.id = l.create_request_id
				WHERE l.resource = 'pods' AND l.namespace = 'default'
			UNION ALL
			SELECT r.revision, r.cause_revision, r.user, b.step + 1 FROM back b JOIN request r ON r.revision = b.cause)
		SELECT user FROM back ORDER BY step`)
	if err != nil {
		t.Fatal(err)
	}
	want := []string{"system:serviceaccount:kube-system:replicaset-controller", "system:serviceaccount:kube-system:deployment-controller", "admin"}
	if len(chain) != 3 || chain[0] != want[0] || chain[1] != want[1] || chain[2] != want[2] {
		t.Errorf("the pod was created by %q, want %q", chain, want)
	}
}

// One key that makes Step panic does not keep its neighbours waiting.
func TestAPanicCostsItsOwnKeyOnly(t *testing.T) {
	e := controllertest.New(t)
	served := map[string]int{}
	r := e.Runner(1, watching(func(_ reconcile.View, keys []reconcile.Key) reconcile.Outcome {
		for _, k := range keys {
			if k.Name == "bad" {
				panic("over a key")
			}
		}
		for _, k := range keys {
			served[k.Name]++
		}
		return reconcile.Outcome{}
	}))
	for _, name := range []string{"a", "b", "bad", "c", "d"} {
		e.Create(reconcile.ConfigMaps, fixture.ConfigMap(name))
	}
	if err := r.RunUntilQuiet(t.Context()); err == nil {
		t.Error("the panic is not told")
	}
	for _, name := range []string{"a", "b", "c", "d"} {
		if served[name] != 1 {
			t.Errorf("%s was served %d times, want once", name, served[name])
		}
	}
}

// TestAHangingWriteHoldsNoOtherController: a webhook that does not answer keeps all writes of one controller waiting.
func TestAHangingWriteHoldsNoOtherController(t *testing.T) {
	e := controllertest.New(t)
	hang, done := make(chan struct{}), make(chan struct{})
	stuck := watching(func(_ reconcile.View, keys []reconcile.Key) (out reconcile.Outcome) {
		for _, k := range keys {
			out.Writes = append(out.Writes, mutate(k, func(*corev1.ConfigMap) error {
				<-hang
				return errors.New("nobody answered")
			}))
		}
		return out
	})
	free := watching(func(_ reconcile.View, keys []reconcile.Key) (out reconcile.Outcome) {
		for _, k := range keys {
			out.Writes = append(out.Writes, mutate(k, func(*corev1.ConfigMap) error {
				done <- struct{}{}
				return errors.New("seen")
			}))
		}
		return out
	})
	free.Name = "free"
	r := e.Runner(2, stuck, free)
	for _, name := range []string{"a", "b", "c"} {
		e.Create(reconcile.ConfigMaps, fixture.ConfigMap(name))
	}
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() { ended <- r.Run(ctx) }()
	for range 3 {
		select {
		case <-done:
		case <-time.After(fixture.Timeout):
			t.Fatal("the other controller waits, too")
		}
	}
	close(hang)
	cancel()
	for {
		select {
		case <-done:
		case <-ended:
			return
		}
	}
}
