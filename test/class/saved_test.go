//go:build linux

package class

import (
	"archive/zip"
	"io/fs"
	"os/exec"
	"strings"
	"testing"
)

// unzip returns one file of a download.
func (h *hub) unzip(packed, name string) string {
	h.t.Helper()
	files, err := zip.NewReader(strings.NewReader(packed), int64(len(packed)))
	check(h.t, err)
	file, err := fs.ReadFile(files, name)
	check(h.t, err)
	return string(file)
}

func TestLeavingLetsTimersRun(t *testing.T) {
	h := newHub(t, "./probes")
	h.writeLab("probes", `SELECT column1 AS criterion, column2 AS points, ready = '1/1' AS passed
		FROM (VALUES ('right', 5), ('wrong', 1)) LEFT JOIN deployments ON name = column1`)
	ada := h.start().join("Ada")
	for name, port := range map[string]string{"right": "80", "wrong": "81"} {
		probe := "readinessProbe: {httpGet: {port: " + port + "}, initialDelaySeconds: 60}"
		ada.run("kubectl create deploy " + name + " --image nginx --dry-run=client -o yaml >app.yaml")
		ada.expect("sed 's/resources: {}/"+probe+"/' app.yaml | kubectl apply -f -", "created")
	}

	var output text
	program := exec.Command("docker", "exec", h.containerOf(1), "sh", "-c",
		`trap 'echo signaled; exit' TERM; echo waiting; sleep 600 & wait; sleep 600`)
	program.Stdout = &output
	check(t, program.Start())
	eventually(t, "the program to start", func() (bool, any) { return output.String() != "", nil })
	ada.must("open", map[string]int{"assignment": 1})
	_ = program.Wait() // its output tells how it ended
	if !strings.Contains(output.String(), "signaled") {
		t.Errorf("the container was removed without a stop signal: %s", &output)
	}

	h.teacher.must("teacher/assignments/2/open", false)
	h.awaitScore("Ada", 2, "5/6")
}

func TestAdvancingTheClockSpoilsNothing(t *testing.T) {
	h := newHub(t, "./homework", "--exam", "./exam")
	for _, lab := range []string{"homework", "exam"} {
		h.writeLab(lab, `SELECT 'job' AS criterion, 5 AS points, count(*) > 0 AS passed FROM jobs`)
	}
	finishJob := func(s *student) {
		s.run("kubectl create job once --image busybox -- true; kubectl wait job/once --for condition=Complete")
		s.expect(`kubectl patch job once -p '{"spec": {"ttlSecondsAfterFinished": 115}}'`, "patched")
	}
	ada := h.start().join("Ada")
	finishJob(ada)
	ada.open(1)
	ada.open(2)
	ada.expect("kubectl get jobs -o name", "job.batch/once")
	ada.open(1)
	h.teacher.must("teacher/assignments/2/open", false)
	h.awaitScore("Ada", 2, "5/5")

	ada.must("start", map[string]int{"assignment": 3})
	ada.awaitClose()
	finishJob(ada.connect())
	h.teacher.must("teacher/assignments/3/open", false)
	h.awaitScore("Ada", 3, "5/5")
}

func TestUnsavedWorkIsNotConfirmed(t *testing.T) {
	h := newHub(t, "./quiz")
	h.writeQuiz("quiz", "1")
	ada := h.start().join("Ada")
	ada.run("kubectl create configmap answer-1; truncate -s 1G unsavable; kuberow lab submit")
	ada.awaitView("the submission is not confirmed, because the work could not be saved")
	h.awaitScore("Ada", 2, "1/8")
	ada.awaitView(`"submitted":{}`)
	ada.run("rm unsavable; kuberow lab submit")
	ada.awaitView(`"submitted":{"2":`)
}

func TestFilesOfAClosedExam(t *testing.T) {
	h := newHub(t, "--exam", "./quiz")
	h.writeQuiz("quiz", "1")
	ada := h.start().sitExam("Ada")
	ada.run("echo mine >answer.yaml")
	h.teacher.must("teacher/assignments/2/open", false)
	h.awaitScore("Ada", 2, "0/8")
	ada.refused("assignments/2/files.zip", nil, "only the staff")
	hers := h.unzip(h.teacher.must("teacher/assignments/2/files.zip", nil), "Ada-1.zip")
	if got := h.unzip(hers, "answer.yaml"); got != "mine\n" {
		t.Errorf("her file has %q", got)
	}
	if left := h.containerOf(1); left != "" {
		t.Errorf("the download left the containers %s", left)
	}
}
