package test

import (
	"context"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"kuberow/docker/dockertest"
	"kuberow/server/datadir"
)

const readmePage = "../README.md"

// TestReadme follows the README from the point where make run has built the binary.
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
		const image = "kuberow.test/readme:"
		for _, tag := range []string{"1.36", "1.37"} {
			if err := dockertest.Busybox(t.Context(), image+tag); err != nil {
				t.Fatal(err)
			}
		}
		r := newReader(t)
		t.Cleanup(func() { // runs after the server has stopped
			label, err := datadir.DockerLabel(r.dataDir())
			if err == nil {
				err = dockertest.RemoveAll(context.Background(), label)
			}
			if err != nil {
				t.Error(err)
			}
		})
		text := strings.ReplaceAll(text, "--timeout=1m", "--timeout=5m") // the machine may be busy
		// The default subnet may belong to a cluster that make run started.
		followReadme(r, strings.ReplaceAll(text, "busybox:", image), "--container-runtime=docker",
			"--cluster-subnet=10.64.0.0/11", "--cluster-cidr=10.80.0.0/16", "--cluster-gateway=10.80.0.1",
			"--service-cluster-ip-range=10.64.0.0/16")
	})
}

// The README repeats a drawing of the tutorial, which TestTutorial compares with the real output.
func TestReadmeShowsTheTutorialsRipple(t *testing.T) {
	_, drawing, _ := strings.Cut(readPage(t, readmePage), "```text\n")
	drawing, _, _ = strings.Cut(drawing, "```")
	tutorial := strings.ReplaceAll(readPage(t, tutorialPage), "    0 ms  ", "")
	if !strings.Contains(drawing, "●") || !strings.Contains(tutorial, drawing) {
		t.Errorf("the tutorial does not have this ripple:\n%s", drawing)
	}
}

// followReadme starts the server of make run with flags, runs every code block, and returns the page with the
// actual output.
func followReadme(r *reader, text string, flags ...string) string {
	r.varies = true
	r.serve(flags...)
	if err := os.Symlink(r.bin, filepath.Join(r.dir, "bin")); err != nil {
		r.t.Fatal(err)
	}
	r.mustRun("PATH=\n" + regexp.MustCompile(`export PATH=.*`).FindString(text) + "\nkuberow version")
	other := func(language, code string) {
		if language != "sh" {
			r.block(language, code)
			return
		}
		for line := range strings.SplitSeq(code, "\n") {
			words := strings.Fields(line)
			switch {
			case len(words) == 0:
			case strings.HasPrefix(line, "export KUBECONFIG="):
				r.mustRun(line + "\n" + `kuberow kubectl --kubeconfig "$KUBECONFIG" get deployment web`)
			case r.mustRun(line) == "":
				r.t.Errorf("%s\nprinted nothing", line)
			}
		}
	}
	const later = "A moment later"
	before, after, _ := strings.Cut(text, later)
	actual := r.follow(before, other)
	awaitReplacedPods(r)
	actual += later + r.follow(after, other)
	if out := r.mustRun("kuberow ripple"); !regexp.MustCompile(`^One UPDATE all_objects(?s:.*)scheduler`).MatchString(out) {
		r.t.Errorf("the ripple does not show the edit and the new pods:\n%s", out)
	}
	out, passed := r.run("echo color=green >app.env; kuberow replay app.txt")
	if passed || !strings.Contains(out, "+ data.color: green") {
		r.t.Errorf("replay must fail after a change, but it printed:\n%s", out)
	}
	// The text draws its conclusions from these rows.
	for _, rows := range []string{`(│ web-\S+ +│ Running .*\n){2}└`, `admin .*:1\.36 +│\n.*admin .*:1\.37 +│\n└`} {
		if !regexp.MustCompile(rows).MatchString(actual) {
			r.t.Errorf("sqlite3 shows no rows that match %s:\n%s", rows, actual)
		}
	}
	return actual
}

// awaitReplacedPods waits until the first two pods are gone, and the Deployment reports two others as ready.
func awaitReplacedPods(r *reader) {
	const query = `SELECT 'replaced' FROM deployments WHERE ready = '2/2' AND (SELECT count(*) FROM pods) = 2
		AND (SELECT count(*) FROM pods WHERE status = 'Running') = 2
		AND (SELECT count(DISTINCT key) FROM kv WHERE key GLOB '/registry/pods/*') >= 4`
	poll := time.Tick(100 * time.Millisecond)
	deadline := time.Now().Add(patience)
	for !strings.Contains(r.mustRun(`kuberow sql -o csv -- "$1"`, query), "\nreplaced") {
		if (<-poll).After(deadline) {
			r.t.Fatalf("the pods were not replaced:\n%s", r.mustRun("kuberow kubectl get pods"))
		}
	}
}
