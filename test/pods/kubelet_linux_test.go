//go:build nodes

package pods

import (
	"flag"
	"log"
	"os"
	"regexp"
	"slices"
	"testing"

	"kuberow/test/e2e"
	"kuberow/test/images"
	"kuberow/test/testbed"
)

const repository = "../.."

var (
	nodeTools = flag.String("node-tools", repository+"/bin", "directory of upstream's programs")

	aboutLifecycle = regexp.MustCompile(`^testdata/(start|run|probe|stop|job|logs)-`)
)

func TestMain(m *testing.M) {
	if err := testbed.Isolate(); err != nil {
		log.Fatal(err)
	}
	os.Exit(m.Run())
}

func TestStockKubelet(t *testing.T) {
	files := slices.DeleteFunc(scripts(t, true), func(file string) bool { return !aboutLifecycle.MatchString(file) })
	machines := &testbed.Cluster{Bed: newBed(t)}
	c := newCluster(t, machines.Dir)
	c.stock = true
	e2e.Must(t, machines.Serve(t.Context(), c.data))
	e2e.Must(t, machines.Join(t.Context(), "w1"))
	e2e.Must(t, machines.ConnectPods(t.Context()))

	// The scripts run outside the machines, so they cannot use the server's loopback address.
	_, err := machines.Run(t.Context(),
		`kubectl config set-cluster "$(kubectl config view -o jsonpath='{.clusters[0].name}')" --server "$1"`,
		"https://"+testbed.Addresses["cp"]+":6443")
	e2e.Must(t, err)
	c.run(t, files, map[string]string{"BUSYBOX": "busybox:1.37", "NGINX": "nginx:1"})
}

// newBed returns a network without machines. If the test fails, their logs stay in bin/nodes.
func newBed(t *testing.T) *testbed.Bed {
	const logs = repository + "/bin/nodes"
	e2e.Must(t, os.MkdirAll(logs, 0o755))
	dir, err := os.MkdirTemp(logs, t.Name()+"-")
	e2e.Must(t, err)
	bed, err := testbed.New(testbed.Config{
		Dir: dir, Kuberow: e2e.Kuberow(t), Kubectl: e2e.Kubectl(t), Etcd: *nodeTools + "/etcd",
		Tools: *nodeTools, Examples: repository + "/examples", Images: images.Nodes(*nodeTools),
	})
	e2e.Must(t, err)
	t.Cleanup(func() {
		e2e.Must(t, bed.Close())
		if t.Failed() {
			t.Log("The logs are in", bed.Dir)
		} else {
			e2e.Must(t, os.RemoveAll(dir))
		}
	})
	return bed
}
