//go:build unix

package lifecycle

import (
	"strings"
	"testing"
)

// The test follows the advice at each step, from Docker without a registry to the simulator and back.
func TestRemediesWork(t *testing.T) {
	setUp(t)
	const unavailable = "127.0.0.1:1/app:1" // nothing listens there
	c := newCluster(t).serve()
	c.await("serviceaccount/default", "get serviceaccounts -o name")
	want(t, c.kubectl("create deployment web --replicas=2 --image="+unavailable), "created")
	c.await("--container-runtime=simulated", "get events")
	eventually(t, "--container-runtime=simulated", func() string { return c.kuberow("diagnose") })
	if log := c.stop(); strings.Count(log, "Docker cannot pull") != 1 {
		t.Errorf("want one warning in:\n%s", log)
	}

	c.serve("--container-runtime=simulated")
	c.await("2/2", "get deployment web")
	want(t, c.kubectl("delete deployment web"), "deleted")
	createJob := "create job schema --image=" + image + " -- busybox echo migrated"
	want(t, c.kubectl(createJob), "created")
	c.await("Complete", "get job schema")
	c.stop()

	eventually(t, "jobs=default/schema", c.serve().Output)
	c.await("never ran on Docker", "logs job/schema")
	want(t, c.kubectl("delete job schema"), "deleted")
	want(t, c.kubectl(createJob), "created")
	c.await("migrated", "logs job/schema")
}
