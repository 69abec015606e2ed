package reconcile_test

import (
	"context"
	"strconv"
	"testing"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	clocktesting "k8s.io/utils/clock/testing"

	"kuberow/controllers/controllertest"
	"kuberow/controllers/internal/fixture"
	"kuberow/controllers/internal/reconcile"
)

// When a Deployment has settled, all that it began is there: no write with its origin comes after, though the
// controllers go on with other things.
func TestSettledMeansThatNothingIsLeft(t *testing.T) {
	e := controllertest.New(t)
	r := e.Runner(64, fixture.Controllers(3)...)
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan error, 1)
	go func() { done <- r.Run(ctx) }()
	defer func() { cancel(); <-done }()
	for _, name := range []string{"a", "b", "c", "d"} {
		revision := revisionOf(t, e.Create(reconcile.Deployments, fixture.Deployment(name, 10)))
		e.Create(reconcile.Deployments, fixture.Deployment(name+"-other", 20))
		wait, stop := context.WithTimeout(ctx, fixture.Timeout)
		if err := r.Settled(wait, revision); err != nil {
			t.Fatalf("wait for %s: %v", name, err)
		}
		stop()
		newest := `SELECT max(revision) FROM request WHERE origin = (SELECT origin FROM request WHERE revision = ?)`
		var before, after int64
		if err := e.Store.Reader().Get(&before, newest, revision); err != nil {
			t.Fatal(err)
		}
		if err := r.Settled(ctx, e.Store.Revision()); err != nil { // and the other one, meanwhile
			t.Fatal(err)
		}
		if err := e.Store.Reader().Get(&after, newest, revision); err != nil {
			t.Fatal(err)
		}
		if after != before {
			t.Errorf("%s had settled at revision %d, and then came %d", name, before, after)
		}
		if n := countOf(t, e, `SELECT count(*) FROM live JOIN request q ON q.id = create_request_id WHERE resource = 'pods' AND origin = ?`, revision); n != 10 {
			t.Errorf("%s has %d pods when it has settled, want 10", name, n)
		}
	}
}

func TestSettledWaitsForAWokenStep(t *testing.T) {
	e := controllertest.New(t)
	revision := revisionOf(t, e.Create(reconcile.ConfigMaps, fixture.ConfigMap("c")))
	var r *reconcile.Runner
	var duringStep error
	r = e.Runner(1, watching(func(reconcile.View, []reconcile.Key) (out reconcile.Outcome) {
		ctx, cancel := context.WithTimeout(t.Context(), 100*time.Millisecond)
		defer cancel()
		duringStep = r.Settled(ctx, revision)
		return out
	}))
	fixture.Run(t, r)
	r.Wake("test", reconcile.Key{Namespace: "default", Name: "c"})
	fixture.Run(t, r)
	if duringStep == nil {
		t.Error("Settled returned while the step was running")
	}
	ctx, cancel := context.WithTimeout(t.Context(), fixture.Timeout)
	defer cancel()
	if err := r.Settled(ctx, revision); err != nil {
		t.Errorf("after the step: %v", err)
	}
}

// A deletion in the foreground goes down from owner to dependent and comes back up: all of it goes back to who asked, and has
// settled when the owner is gone.
func TestForegroundDeletionIsOneRipple(t *testing.T) {
	e := controllertest.New(t)
	r := e.Runner(64, fixture.Controllers(3)...)
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan error, 1)
	go func() { done <- r.Run(ctx) }()
	defer func() { cancel(); <-done }()
	settle := func(revision int64) {
		wait, stop := context.WithTimeout(ctx, fixture.Timeout)
		defer stop()
		if err := r.Settled(wait, revision); err != nil {
			t.Fatalf("wait for revision %d: %v", revision, err)
		}
	}
	// A pod that waited for a node would go back to that node.
	for {
		seen := e.Store.Revision()
		if countOf(t, e, `SELECT count(*) FROM live JOIN kv USING (id) WHERE resource = 'nodes' AND value -> '$.status.conditions' IS NOT NULL AND value -> '$.spec.taints' IS NULL`) == 3 {
			break
		}
		if err := e.Store.Wait(ctx, seen); err != nil {
			t.Fatal(err)
		}
	}
	var nodes []int64
	if err := e.Store.Reader().Select(&nodes, `SELECT DISTINCT origin FROM request WHERE key LIKE '/registry/minions/%'`); err != nil {
		t.Fatal(err)
	}
	for _, origin := range nodes {
		settle(origin)
	}
	settle(revisionOf(t, e.Create(reconcile.Deployments, fixture.Deployment("web", 3))))
	e.Delete(reconcile.Deployments, "default", "web", "Foreground")
	asked := countOf(t, e, `SELECT min(revision) FROM request WHERE key = '/registry/deployments/default/web' AND verb = 'delete'`)
	settle(asked)
	if n := countOf(t, e, `SELECT count(*) FROM live WHERE resource IN ('deployments', 'replicasets', 'pods')`); n != 0 {
		t.Errorf("%d objects are left when the deletion has settled", n)
	}
	if n := countOf(t, e, `SELECT count(*) FROM request WHERE revision > ? AND key LIKE '/registry/pods/%' AND origin <> ?`, asked, asked); n != 0 {
		t.Errorf("%d changes of pods after the deletion at %d have another origin", n, asked)
	}
}

// However long a CronJob runs, its newest Job was caused by whoever made the CronJob. A sparser schedule causes none.
func TestTimersGoBackToTheirObject(t *testing.T) {
	e := controllertest.New(t)
	clock := clocktesting.NewFakeClock(time.Now())
	r, err := reconcile.NewRunner(reconcile.Config{Store: e.Store, Client: e.REST.Client(), Registry: e.Registry, Cluster: e.Cluster,
		Objects: e.REST.Objects(), Controllers: fixture.Controllers(1), Logger: controllertest.Quiet(), Parallel: 1, Clock: clock})
	if err != nil {
		t.Fatal(err)
	}
	fixture.Run(t, r)
	began := revisionOf(t, e.Create(reconcile.CronJobs, &batchv1.CronJob{
		TypeMeta:   metav1.TypeMeta{APIVersion: "batch/v1", Kind: "CronJob"},
		ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: "tick"},
		Spec:       batchv1.CronJobSpec{Schedule: "* * * * *", JobTemplate: batchv1.JobTemplateSpec{Spec: fixture.Job("x", 1, 1).Spec}},
	}))
	newest := func() (cause, origin, step int64) {
		t.Helper()
		err := e.Store.Reader().QueryRowx(`SELECT q.cause_revision, q.origin, q.step FROM live JOIN request q ON q.id = create_request_id
			WHERE resource = 'jobs' ORDER BY q.revision DESC LIMIT 1`).Scan(&cause, &origin, &step)
		if err != nil {
			t.Fatal(err)
		}
		return cause, origin, step
	}
	for range 8 {
		clock.Step(time.Minute)
		fixture.Run(t, r)
	}
	if cause, origin, step := newest(); cause != began || origin != began || step != 1 {
		t.Errorf("after 8 minutes the newest Job has cause %d, origin %d and step %d, want %d, %d and 1", cause, origin, step, began, began)
	}
	e.Mutate(reconcile.CronJobs, "default", "tick", "", func(obj runtime.Object) {
		obj.(*batchv1.CronJob).Spec.Schedule = "*/2 * * * *"
	})
	for range 8 {
		clock.Step(time.Minute)
		fixture.Run(t, r)
	}
	if cause, _, step := newest(); cause != began || step != 1 {
		t.Errorf("after a change of the schedule the newest Job has cause %d and step %d, want %d and 1", cause, step, began)
	}
	if n := countOf(t, e, `SELECT max(step) FROM request`); n > 20 {
		t.Errorf("the longest chain has %d steps", n)
	}
}

// revisionOf is the revision that wrote an object.
func revisionOf(t *testing.T, obj runtime.Object) int64 {
	t.Helper()
	m, err := meta.Accessor(obj)
	if err != nil {
		t.Fatal(err)
	}
	revision, err := strconv.ParseInt(m.GetResourceVersion(), 10, 64)
	if err != nil {
		t.Fatal(err)
	}
	return revision
}

// countOf is the number that a query gives.
func countOf(t *testing.T, e *controllertest.Env, query string, args ...any) (n int64) {
	t.Helper()
	if err := e.Store.Reader().Get(&n, query, args...); err != nil {
		t.Fatal(err)
	}
	return n
}

// A stopped controller does nothing, and nobody waits for it; when it goes on it acts on what it missed.
func TestAStoppedControllerCatchesUp(t *testing.T) {
	e := controllertest.New(t)
	r := e.Runner(64, fixture.Controllers(2)...)
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan error, 1)
	go func() { done <- r.Run(ctx) }()
	defer func() { cancel(); <-done }()
	settle := func(revision int64) {
		t.Helper()
		wait, stop := context.WithTimeout(ctx, fixture.Timeout)
		defer stop()
		if err := r.Settled(wait, revision); err != nil {
			t.Fatal(err)
		}
	}
	settle(e.Store.Revision())
	placed := func() int64 {
		return countOf(t, e, `SELECT count(*) FROM field WHERE name = 'spec.nodeName' AND value <> '' AND key LIKE '/registry/pods/%'`)
	}
	r.Stop([]string{"default-scheduler"})
	revision := revisionOf(t, e.Create(reconcile.Deployments, fixture.Deployment("web", 3)))
	settle(revision)
	if n := placed(); n != 0 {
		t.Errorf("%d pods have a node without a scheduler", n)
	}
	r.Stop(nil)
	settle(revision)
	if n := placed(); n != 3 {
		t.Errorf("%d pods have a node after the scheduler went on, want 3", n)
	}
}
