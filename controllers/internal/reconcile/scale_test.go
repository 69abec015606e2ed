package reconcile_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"kuberow/controllers/controllertest"
	"kuberow/controllers/internal/fixture"
	"kuberow/controllers/internal/reconcile"
	"kuberow/sqlstore"
)

func configMapWith(name, group string) *corev1.ConfigMap {
	return &corev1.ConfigMap{
		ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: name}, Data: map[string]string{"group": group},
	}
}

// changeConfigMap creates, regroups or deletes one of twenty ConfigMaps.
func changeConfigMap(e *controllertest.Env, random *rand.Rand) {
	name := strconv.Itoa(random.IntN(20))
	group := strconv.Itoa(random.IntN(5))
	switch {
	case controllertest.Get[*corev1.ConfigMap](e, reconcile.ConfigMaps, "default", name) == nil:
		e.Create(reconcile.ConfigMaps, configMapWith(name, group))
	case random.IntN(2) == 0:
		e.Delete(reconcile.ConfigMaps, "default", name, "")
	default:
		e.Mutate(reconcile.ConfigMaps, "default", name, "", func(obj runtime.Object) {
			obj.(*corev1.ConfigMap).Data["group"] = group
		})
	}
}

func compactAll(t *testing.T, e *controllertest.Env) {
	t.Helper()
	_, err := e.REST.Proposer.Propose(t.Context(), &sqlstore.Command{
		Compact: &sqlstore.Compact{Revision: e.Store.Revision()},
	})
	for left := -1; err == nil && left != sqlstore.SweepDone; {
		left, err = e.Store.StepCompaction(t.Context(), 100)
	}
	if err != nil {
		t.Fatal(err)
	}
}

func TestIndexMatchesAListAndReadsOnlyChanges(t *testing.T) {
	e := controllertest.New(t)
	extracted := 0
	index := &reconcile.Index[string, []string]{
		Resource: reconcile.ConfigMaps,
		Extract: func(obj runtime.Object) (string, string) {
			extracted++
			m := obj.(*corev1.ConfigMap)
			return m.Data["group"], m.Name + "@" + m.ResourceVersion
		},
		Summarize: slices.Clone[[]string],
	}
	var got map[string][]string
	r := e.Runner(1, reconcile.Controller{
		Name: "reader",
		Step: func(v reconcile.View, _ []reconcile.Key) reconcile.Outcome {
			got = index.Read(v)
			return reconcile.Outcome{}
		},
	})
	random := rand.New(rand.NewPCG(1, 2))
	for round := range 40 {
		const changes = 3
		for range changes {
			changeConfigMap(e, random)
		}
		if round%5 == 4 { // removes the tombstones that the index has not seen
			compactAll(t, e)
		}
		extracted = 0
		r.Wake("reader", reconcile.Key{})
		fixture.Run(t, r)
		want := map[string][]string{}
		for _, m := range controllertest.List[*corev1.ConfigMap](e, reconcile.ConfigMaps, "") {
			want[m.Data["group"]] = append(want[m.Data["group"]], m.Name+"@"+m.ResourceVersion)
		}
		if diff := cmp.Diff(want, got); diff != "" || round > 0 && extracted > changes {
			t.Fatalf("round %d extracted %d objects (-want +got):\n%s", round, extracted, diff)
		}
	}
}

func TestLoopsThatListTogetherKeepTheirCauses(t *testing.T) {
	e := controllertest.New(t)
	e.Create(reconcile.ConfigMaps, configMapWith("source", "old"))
	e.Mutate(reconcile.ConfigMaps, "default", "source", "", func(obj runtime.Object) {
		obj.(*corev1.ConfigMap).Data["group"] = "new"
	})
	update := e.Store.Revision()
	copier := func(name string) reconcile.Controller {
		return reconcile.Controller{
			Name: name, User: reconcile.ServerUser,
			Keys: reconcile.Watches{reconcile.ConfigMaps: reconcile.Itself},
			Step: reconcile.EachKey(func(s *reconcile.Step) {
				secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: name + s.Key.Name}}
				s.Add(reconcile.Creation(s.Key, reconcile.Secrets, secret))
			}),
		}
	}
	r := e.Runner(8, copier("first"), copier("second"))
	ctx, stop := context.WithCancel(t.Context())
	var running sync.WaitGroup
	running.Go(func() { _ = r.Run(ctx) })
	err := r.Settled(ctx, update)
	stop()
	running.Wait()
	var agents []string
	if err == nil {
		err = e.Store.Reader().Select(&agents, `SELECT agent FROM request WHERE cause_revision = ? ORDER BY 1`, update)
	}
	if err != nil || !slices.Equal(agents, []string{"first", "second"}) {
		t.Errorf("the update caused writes of %q, error: %v", agents, err)
	}
}

func TestCreationStaysTheCauseOfTheFirstStep(t *testing.T) {
	e := controllertest.New(t)
	key := reconcile.Key{Namespace: "default", Name: "new"}
	busy := make(chan struct{})
	causes := make(chan int64, 10)
	r := e.Runner(8, reconcile.Controller{
		Name: "slow", For: reconcile.ConfigMaps,
		Keys: reconcile.Watches{
			reconcile.ConfigMaps: reconcile.Itself,
			reconcile.Secrets:    func(reconcile.View, reconcile.Object) []reconcile.Key { return []reconcile.Key{key} },
		},
		Step: reconcile.EachKey(func(s *reconcile.Step) {
			switch s.Key {
			case reconcile.Key{}:
				busy <- struct{}{}
				<-busy
			case key:
				causes <- s.Cause(key).Revision
			}
		}),
	})
	createSecret := func(name string) {
		e.Create(reconcile.Secrets, &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: name}})
	}
	var running sync.WaitGroup
	t.Cleanup(running.Wait)
	running.Go(func() { _ = r.Run(t.Context()) })
	r.Wake("slow", reconcile.Key{})
	<-busy
	e.Create(reconcile.ConfigMaps, configMapWith(key.Name, ""))
	creation := e.Store.Revision()
	createSecret("before-the-step")
	close(busy)
	if got := <-causes; got != creation {
		t.Errorf("the first step has the cause %d, want %d", got, creation)
	}
	createSecret("after-the-step")
	if got := <-causes; got != e.Store.Revision() {
		t.Errorf("the second step has the cause %d, want %d", got, e.Store.Revision())
	}
}

func TestLargePlansAreSplitAndSettleTogether(t *testing.T) {
	const secrets = 400
	e := controllertest.New(t)
	largest := 0
	plan := reconcile.EachKey(func(s *reconcile.Step) {
		secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: s.Key.Name}}
		s.Add(reconcile.Creation(s.Key, reconcile.Secrets, secret))
	})
	r := e.Runner(8, reconcile.Controller{
		Name: "fan-out", User: reconcile.ServerUser,
		Keys: reconcile.Watches{reconcile.ConfigMaps: func(_ reconcile.View, o reconcile.Object) (keys []reconcile.Key) {
			for i := 0; i < secrets && reconcile.Meta(o.Now).GetName() == "trigger"; i++ {
				keys = append(keys, reconcile.Key{Name: fmt.Sprint("secret-", i)})
			}
			return keys
		}},
		Step: func(v reconcile.View, keys []reconcile.Key) reconcile.Outcome {
			out := plan(v, keys)
			largest = max(largest, len(out.Writes))
			return out
		},
	})
	e.Create(reconcile.ConfigMaps, configMapWith("trigger", ""))
	trigger := e.Store.Revision()
	ctx, stop := context.WithCancel(t.Context())
	var running sync.WaitGroup
	running.Go(func() { _ = r.Run(ctx) })
	err := r.Settled(ctx, trigger)
	stop()
	running.Wait()
	var caused int
	if err == nil {
		err = e.Store.Reader().Get(&caused, `SELECT count(*) FROM request WHERE cause_revision = ?`, trigger)
	}
	if err != nil || caused != secrets || largest > secrets/2 {
		t.Errorf("%d writes have the cause, the largest plan had %d, error: %v", caused, largest, err)
	}
}
