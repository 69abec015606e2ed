package server

import (
	"io"
	"testing"
	"time"

	"kuberow/server/datadir"
)

// A StatefulSet starts its pods one after another. That needs no timer, and takes longer than busyPatience.
func TestTheClockWaitsForPendingWork(t *testing.T) {
	c := startWith(t, t.TempDir(), "--nodes=2 --controllers=* --container-runtime=simulated")
	rawAPIOf(t, c).create("/apis/apps/v1/namespaces/default/statefulsets", `{"metadata": {"name": "web"},
		"spec": {"replicas": 60, "selector": {"matchLabels": {"app": "web"}}, "template": {
			"metadata": {"labels": {"app": "web"}}, "spec": {"containers": [{"name": "web", "image": "nginx"}]}}}}`)
	must(t, datadir.Clock(t.Context(), c.DataDir(), time.Second, io.Discard))
	var running int
	must(t, c.Database().Get(&running, `SELECT count(*) FROM pods WHERE status = 'Running'`))
	if running != 60 {
		t.Errorf("the clock advanced while %d of 60 pods were running", running)
	}
}
