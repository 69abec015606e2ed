//go:build nodes && linux

package nodes

import (
	"flag"
	"log"
	"os"
	"path/filepath"
	"regexp"
	"testing"

	"kuberow/test/e2e"
	"kuberow/test/images"
	"kuberow/test/testbed"
)

const repository = "../.."

var (
	tools = flag.String("node-tools", repository+"/bin", "directory of upstream's programs")
	logs  = flag.String("logs", repository+"/bin/nodes", "directory that keeps the machines' logs if a test fails")
)

func TestMain(m *testing.M) {
	if err := testbed.Isolate(); err != nil {
		log.Fatal(err)
	}
	os.Exit(m.Run())
}

// cluster is a testbed.Cluster whose methods fail the test.
type cluster struct {
	*testbed.Cluster
	t *testing.T
}

// newCluster returns a network without machines. They boot on first use.
func newCluster(t *testing.T, more ...images.Image) cluster {
	e2e.Must(t, os.MkdirAll(*logs, 0o755))
	dir, err := os.MkdirTemp(*logs, t.Name()+"-")
	e2e.Must(t, err)
	bed, err := testbed.New(testbed.Config{
		Dir: dir, Kuberow: e2e.Kuberow(t), Kubectl: e2e.Kubectl(t), Etcd: *tools + "/etcd",
		Tools: *tools, Examples: repository + "/examples", Images: append(images.Nodes(*tools), more...),
	})
	e2e.Must(t, err)
	c := cluster{&testbed.Cluster{Bed: bed, Kubeconfig: "/root/.kuberow/kubeconfig"}, t}
	t.Cleanup(func() {
		e2e.Must(t, bed.Close())
		if t.Failed() {
			t.Log("The logs are in", bed.Dir)
		} else {
			e2e.Must(t, os.RemoveAll(dir))
		}
	})
	return c
}

// startCluster starts kuberow and joins two workers with the command that it prints.
func startCluster(t *testing.T, more ...images.Image) cluster {
	c := newCluster(t, more...)
	e2e.Must(t, c.Serve(t.Context(), "/root/.kuberow"))
	e2e.Must(t, c.Join(t.Context(), "w1", "w2"))
	return c
}

func (c cluster) machine(name string) *testbed.Machine {
	c.t.Helper()
	m, err := c.Machine(c.t.Context(), name)
	e2e.Must(c.t, err)
	return m
}

// run runs a script on cp, with an administrator's KUBECONFIG.
func (c cluster) run(script string, args ...string) string {
	c.t.Helper()
	out, err := c.Run(c.t.Context(), script, args...)
	e2e.Must(c.t, err)
	return out
}

// await repeats a script on cp until it succeeds and its output matches a regular expression.
func (c cluster) await(script, pattern string) {
	c.t.Helper()
	e2e.Must(c.t, testbed.Await(c.t.Context(), func() error {
		out, err := c.Run(c.t.Context(), script)
		if err == nil && !regexp.MustCompile(pattern).MatchString(out) {
			err = mismatch(script, out, pattern)
		}
		return err
	}))
}

// allReady waits for the pods of checks.yaml and volumes.yaml.
const allReady = `kubectl rollout status deployment web --timeout 5m
	kubectl wait --for condition=Ready pods --all --timeout 5m`

func (c cluster) apply(file string) {
	c.t.Helper()
	c.await("kubectl get serviceaccount default", "default")
	c.run(`kubectl apply -f - <<<"$1"`, readFile(c.t, filepath.Join("testdata", file)))
}

func readFile(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	e2e.Must(t, err)
	return string(text)
}

// containers describes the default namespace's containers. The result changes if one restarts or its pod is replaced.
func (c cluster) containers() string {
	c.t.Helper()
	return c.run(`kubectl get pods -o jsonpath="$1"`, `{range .items[*]}{.metadata.name} {.metadata.uid} `+
		`{.metadata.deletionTimestamp} {.status.containerStatuses[*].containerID}{"\n"}{end}`)
}

// wantContainers checks that the containers are those from an earlier call of containers. Creating and deleting a
// pod on each worker first proves that its kubelet has reconnected, and has reported what it did meanwhile.
func (c cluster) wantContainers(before string) {
	c.t.Helper()
	c.run(`for node in w1 w2; do
			kubectl run probe-$node --image busybox:1.37 --restart Never \
				--overrides '{"spec": {"nodeName": "'$node'"}}' -- true
		done
		kubectl wait --for jsonpath={.status.phase}=Succeeded pod/probe-w1 pod/probe-w2 --timeout 5m
		kubectl delete pod probe-w1 probe-w2`)
	if after := c.containers(); after != before {
		c.t.Errorf("the containers were:\n%s\nand are now:\n%s", before, after)
	}
}
