package reconcile_test

import (
	"context"
	"fmt"
	"testing"

	"kuberow/controllers/controllertest"
	"kuberow/controllers/internal/fixture"
	"kuberow/controllers/internal/reconcile"
)

// kuberow controllers start writes no revision, so it waits for one that has settled long ago, or does not exist.
func TestSettledWaitsForAResumedController(t *testing.T) {
	e := controllertest.New(t)
	r := e.Runner(64, fixture.Controllers(2)...)
	ctx, cancel := context.WithTimeout(t.Context(), fixture.Timeout)
	done := make(chan error, 1)
	go func() { done <- r.Run(ctx) }()
	defer func() {
		cancel()
		<-done
	}()
	settle := func(revision int64) {
		t.Helper()
		if err := r.Settled(ctx, revision); err != nil {
			t.Fatal(err)
		}
	}
	old := e.Store.Revision()
	for i, revision := range []int64{old, 0} {
		settle(e.Store.Revision())
		r.Stop([]string{"deployment-controller"})
		name := fmt.Sprint("web", i)
		settle(revisionOf(t, e.Create(reconcile.Deployments, fixture.Deployment(name, 0))))
		r.Stop(nil)
		settle(revision)
		const sets = `SELECT count(*) FROM live WHERE resource = 'replicasets' AND name GLOB ?`
		if n := countOf(t, e, sets, name+"-*"); n != 1 {
			t.Errorf("revision %d settled with %d ReplicaSets for %s, want 1", revision, n, name)
		}
	}
}
