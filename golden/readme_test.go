package golden

import (
	"context"
	"strings"
	"testing"

	"kuberow/docker/dockertest"
	"kuberow/golden/cluster"
)

const readmePage = "../README.md"

// The ready line waits only 15 seconds for the nodes, which a busy test machine can exceed. If a pod has to wait
// for one, the node's update is the cause of its start, which is then missing from the command's ripple.
const schedulableNodes = `SELECT 'schedulable=' || count(*) AS nodes FROM live JOIN kv USING (id)
	WHERE live.resource = 'nodes' AND json_extract(value, '$.spec.taints[0]') IS NULL
	AND live.name IN (SELECT name FROM nodes WHERE status = 'Ready')`

// TestReadme follows the README as a user who has only the binary.
func TestReadme(t *testing.T) {
	needBinary(t)
	text := readPage(t, readmePage)
	t.Run("simulated", func(t *testing.T) {
		updatePage(t, readmePage, followReadme(newReader(t), text, "--container-runtime=simulated"))
	})
	t.Run("docker", func(t *testing.T) {
		if !dockertest.Answers(t) || dockertest.BusyboxPath() == "" {
			t.Skip("needs a Docker engine and a static busybox")
		}
		// Tests pull nothing, and must not replace the user's own busybox image.
		const image = "kuberow.test/readme:1"
		if err := dockertest.Busybox(t.Context(), image); err != nil {
			t.Fatal(err)
		}
		r := newReader(t)
		t.Cleanup(func() { // runs after the server has stopped
			label, err := cluster.DockerLabel(r.dataDir())
			if err == nil {
				err = dockertest.RemoveAll(context.Background(), label)
			}
			if err != nil {
				t.Error(err)
			}
		})
		// The default subnet may belong to a cluster that make run started.
		followReadme(r, strings.ReplaceAll(text, "busybox:1.37", image), "--container-runtime=docker",
			"--cluster-subnet=10.64.0.0/11", "--cluster-cidr=10.80.0.0/16", "--cluster-gateway=10.80.0.1",
			"--service-cluster-ip-range=10.64.0.0/16")
	})
}

// followReadme runs every code block, adding flags to kuberow serve, and returns the page with the actual output.
func followReadme(r *reader, text string, flags ...string) string {
	actual := r.follow(text, func(language, code string) {
		if language != "sh" {
			r.block(language, code)
			return
		}
		for line := range strings.SplitSeq(code, "\n") {
			words := strings.Fields(line)
			switch {
			case len(words) == 0:
			case strings.HasPrefix(line, "kuberow serve"):
				r.serve(append(words[2:], flags...)...)
				r.mustRun(`until case $(kuberow sql "$1") in *=3*) ;; *) false; esac; do :; done`, schedulableNodes)
			case strings.HasPrefix(line, "export KUBECONFIG="):
				r.mustRun(line + "\n" + `kuberow kubectl --kubeconfig "$KUBECONFIG" get deployment web`)
			case r.mustRun(line) == "":
				r.t.Errorf("%s\nprinted nothing", line)
			}
		}
	})
	// The quick start must wait for the pods before it shows them.
	if !strings.Contains(actual, "2 of 2 ready") || strings.Count(actual, "│ 1/1   │ Running │") != 2 {
		r.t.Errorf("the quick start does not show two ready pods:\n%s", actual)
	}
	return actual
}
