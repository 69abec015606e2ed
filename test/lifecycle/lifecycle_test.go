//go:build unix

package lifecycle

import (
	"os"
	"testing"

	"kuberow/test/e2e"
)

func TestClustersShareAnEngine(t *testing.T) {
	setUp(t)
	t.Log("two clusters start at once, without range flags")
	first := newCluster(t).serve()
	second := newCluster(t).serve()
	first.deploy()
	second.deploy()
	first.awaitStarts("1")
	second.awaitStarts("1")
	stored := second.serviceRange()
	if first.serviceRange() == stored {
		t.Fatalf("both clusters use %s", stored)
	}

	t.Log("down needs a stopped server and keeps data")
	want(t, second.kuberow("down"), "stop it first")
	want(t, second.stop(), "1 pod is still running")
	want(t, second.Output(), "kuberow down --data-dir "+second.dir)
	want(t, second.kuberow("down"), "Kept persistent volumes: 2") // the claim and the node's disk

	t.Log("down --volumes keeps the data of a cluster that was moved")
	e2e.Must(t, os.Rename(second.dir, second.dir+"-moved"))
	want(t, second.kuberow("down", "--volumes"), "If it was moved")
	e2e.Must(t, os.Rename(second.dir+"-moved", second.dir))
	second.serve().awaitStarts("2")
	want(t, second.serviceRange(), stored)

	t.Log("a fork runs with the Service range that its original holds")
	fork := newCluster(t)
	t.Log(second.kuberow("fork", fork.dir))
	fork.serve().awaitStarts("1")
	want(t, fork.serviceRange(), stored)
	eventually(t, "starts=1", func() string { return fork.fetch("service/web") })

	t.Log("a deleted data directory can be reused")
	first.stop()
	e2e.Must(t, os.RemoveAll(first.dir))
	first.serve().deploy()
	first.awaitStarts("1")
	eventually(t, "an earlier cluster in this data directory", first.Output)

	t.Log("down removes both, but keeps the earlier one's data until it is selected by ID")
	first.stop()
	want(t, first.kuberow("down", "--volumes"), "Kept persistent volumes: 2")
	e2e.Must(t, os.RemoveAll(first.dir))
	want(t, first.purge(), "(containers: 0, networks: 0, volumes: 2)")
	want(t, first.kuberow("down"), "Nothing to remove")
	second.awaitStarts("2")
}
