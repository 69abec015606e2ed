// Package pods tests that simulated pods and Docker pods behave alike, by running the same scripts on both.
//
// Each runtime has one cluster, and each script in testdata has its own namespace, $NS. Scripts name their images as
// $BUSYBOX, $NGINX and $AGNHOST, and use the commands in commands_test.go in addition to testscript's own.
// The conditions [docker], [separate] and [ability:NAME] select lines. The scripts in testdata/docker run only on
// Docker, and those in testdata/separate need three separate nodes. make nodes runs the scripts about a pod's
// lifecycle on a stock kubelet too, which shows that they expect the right results.
package pods

import (
	"flag"
	"path/filepath"
	"runtime"
	"slices"
	"testing"

	"kuberow/docker/dockertest"
	"kuberow/test/e2e"
)

var all = flag.Bool("all", false, "run every script on Docker too, instead of a sample")

var sample = []string{
	"testdata/diagnose-causes.txtar",
	"testdata/exec-streams-and-status.txtar",
	"testdata/files-follow-configmap.txtar",
	"testdata/outside-node-port.txtar",
	"testdata/policy-pod-label.txtar",
}

func TestSimulated(t *testing.T) {
	files := scripts(t, !testing.Short())
	c := startCluster(t, "--container-runtime=simulated", "--pod-simulation=full")
	c.run(t, files, map[string]string{
		"BUSYBOX":       "busybox:1.37",
		"NGINX":         "nginx:1.27.3",
		"NGINX_VERSION": `1\.27\.3`,
		"AGNHOST":       "registry.k8s.io/e2e-test-images/agnhost:2.53",
	})
}

func TestDocker(t *testing.T) {
	runOnDocker(t, slices.Concat(scripts(t, *all), scriptsIn(t, "testdata/docker")))
}

func TestDockerOnSharedMachine(t *testing.T) {
	files := []string{"testdata/outside-node-port.txtar"}
	runOnDocker(t, append(files, scriptsIn(t, "testdata/docker")...), sharedMachine)
}

func TestSeparateNodes(t *testing.T) {
	runOnDocker(t, scriptsIn(t, "testdata/separate"), "--nodes=3")
}

func runOnDocker(t *testing.T, files []string, flags ...string) {
	if !dockertest.Answers(t) || runtime.GOOS != "linux" {
		t.Skip("needs a Docker engine, and Linux programs for the images")
	}
	env := standIns(t)
	startCluster(t, append(flags, onDocker)...).run(t, files, env)
}

func scripts(t *testing.T, every bool) []string {
	files := scriptsIn(t, "testdata")
	if every {
		return files
	}
	return sample
}

func scriptsIn(t *testing.T, dir string) []string {
	e2e.Kuberow(t) // skips the test before it builds images
	files, err := filepath.Glob(dir + "/*.txtar")
	if err != nil || len(files) == 0 {
		t.Fatalf("found no scripts in %s: %v", dir, err)
	}
	return files
}
