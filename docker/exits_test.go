package docker

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"kuberow/controllers/kubelet"
	"kuberow/docker/dockerhost"
)

func TestARecordStandsInForItsContainer(t *testing.T) {
	r := engine(t)
	ctx := t.Context()
	p := pod("echo why >/dev/termination-log; exit 3")
	id := start(t, r, p)
	want := []kubelet.Container{exited(t, r, p.UID)}
	noError(t, r.StopSandbox(ctx, p.UID))
	check := func(when string) *Runtime {
		t.Helper()
		next := New(r.engine, r.Config)
		pods, err := next.List(ctx)
		noError(t, err)
		if diff := cmp.Diff(want, pods[0].Containers); diff != "" {
			t.Errorf("%s (-want +got):\n%s", when, diff)
		}
		return next
	}
	for range 2 {
		noError(t, KeepExits(ctx, r.engine, r.Cluster))
		check("after an interrupted removal")
	}
	noError(t, dockerhost.RemoveContainer(ctx, r.engine, engineID(id)))
	next := check("after the removal")

	noError(t, next.RemoveContainer(ctx, id))
	want = nil
	check("after the kubelet has removed it")
}
