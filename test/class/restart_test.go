//go:build linux

package class

import (
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"syscall"
	"testing"
)

// label returns the value that marks the class's containers.
func (h *hub) label() string {
	return fmt.Sprintf("%.5x", sha256.Sum256([]byte(h.key+filepath.Join(h.dir, "class.db"))))
}

// containerOf returns the name of a student's container, or "".
func (h *hub) containerOf(student int) string {
	return docker(h.t, "ps", "--filter", fmt.Sprintf("name=kuberow-class-%s-%d-", h.label(), student), "--format",
		"{{.Names}}")
}

// As for a real class, the hub must add kuberow to the image here.
func TestClassSurvivesTheHub(t *testing.T) {
	h := newHubOn(t, image, "rollout").start()
	ada := h.join("Ada")
	grace := h.join("Grace")
	for _, line := range rolloutSolution {
		ada.run(line)
	}
	ada.run("kuberow lab submit")
	ada.awaitView(`"submitted":{"2":`)
	grace.run("echo unsaved >notes; kubectl create cm mine; variable=kept")
	// This one is submitted while no hub runs.
	grace.run("(until [ -e /tmp/go ]; do sleep .1; done; kuberow lab submit; touch /tmp/done) >/dev/null & true")
	h.stop(syscall.SIGKILL)
	name := h.containerOf(2)
	docker(t, "exec", name, "sh", "-c", "touch /tmp/go; until [ -e /tmp/done ]; do sleep .1; done")

	h.start()
	h.awaitScore("Ada", 2, "20/20")
	h.awaitScore("Grace", 2, "0/20")
	ada.connect().expect("echo $d", "^deployment")
	grace.connect().expect("cat notes; echo $variable", "^unsaved\nkept$")

	// A clean stop removes the class's containers and image, and nothing else.
	own := docker(t, "inspect", "-f", "{{.Config.Image}}", name)
	label := "label=kuberow.dev/class=" + h.label()
	docker(t, "tag", own, "kuberow.test/teachers-copy")
	bystander := docker(t, "create", "kuberow.test/teachers-copy", "version") // inherits the label
	defer docker(t, "rmi", "kuberow.test/teachers-copy")
	defer docker(t, "rm", bystander)
	h.stop(syscall.SIGTERM)
	if left := docker(t, "ps", "-aq", "--no-trunc", "--filter", label); left != bystander {
		t.Errorf("the containers with the class's label are %q, want only %s", left, bystander)
	}
	if left := docker(t, "images", "-q", own); left != "" {
		t.Errorf("the image %s is left", own)
	}

	h.start()
	grace.connect().expect("cat notes; kubectl get cm mine", "^unsaved\nNAME")
	h.awaitScore("Ada", 2, "20/20")
}

func TestBackupLeavesNewerContainersAlone(t *testing.T) {
	aside := t.TempDir() // first, so that it outlasts the hub
	h := newHub(t).start()
	ada := h.join("Ada")
	backup := h.teacher.must("teacher/backup", nil)

	// The backup names Ada's first container. It does not know her second, which the first restored class starts.
	for i := range 2 {
		ada.run(fmt.Sprint("variable=", i))
		h.stop(syscall.SIGKILL)
		check(t, os.Rename(h.dir, filepath.Join(aside, fmt.Sprint(i))))
		check(t, os.Mkdir(h.dir, 0o700))
		check(t, os.WriteFile(filepath.Join(h.dir, "class.db"), []byte(backup), 0o600))
		h.start()
		ada.connect().expect("echo ${variable-unset}", "^unset$")
	}
	for i := range 2 {
		h.stop(syscall.SIGTERM)
		h.dir = filepath.Join(aside, fmt.Sprint(i))
		h.start()
		ada.connect().expect("echo $variable", fmt.Sprintf("^%d$", i))
	}
}
