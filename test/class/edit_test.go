//go:build linux && class

package class

import (
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
)

// awaitCorrection waits for the new text on the page, which must then lack the old one.
func (s *student) awaitCorrection(from, to string) {
	s.t.Helper()
	s.awaitView(to)
	if strings.Contains(s.views.String(), from) {
		s.t.Errorf("the page still shows %q", from)
	}
}

func TestCorrectingProseKeepsWork(t *testing.T) {
	h := newHub(t, "./week", "./mine")
	h.kuberow("lesson", "new", "week")
	h.kuberow("lab", "new", "mine")
	ada := h.start().join("Ada")
	ada.step()
	grace := h.join("Grace")
	grace.step()
	edsger := h.join("Edsger")
	edsger.open(3)
	everyone := []*student{ada, grace, edsger}
	for _, s := range everyone {
		s.expect("echo kept >notes; kubectl create configmap mine", "created")
	}
	// Grace's attempt becomes one of d4a9d98, which recorded only the checksum of the whole text.
	docker(t, "exec", h.containerOf(2), "sh", "-ec", `f=$(find /home/student -name attempt.json)
		grep -q '"identity"' "$f"; sed -i 's/"identity":"[^"]*",//' "$f"`)
	h.stop(syscall.SIGTERM)

	h.edit("week/README.md", "has a mistake", "has an error")
	h.edit("mine/task.md", "Both objects come from", "Both are defined in")
	h.start()
	for _, s := range everyone {
		s.connect().expect("cat notes; kubectl get configmap mine -o name", "^kept\nconfigmap/mine")
	}
	ada.awaitCorrection("has a mistake", "has an error")
	grace.awaitCorrection("has a mistake", "has an error")
	edsger.awaitCorrection("Both objects come from", "Both are defined in")
	if r := h.row("Ada"); r.Step != 1 {
		t.Errorf("the teacher sees %+v", r)
	}
	h.stop(syscall.SIGTERM)

	// Other steps make another lesson.
	h.edit("week/README.md", "$ kubectl apply", "$ kubectl create")
	h.start()
	ada.connect().expect("kubectl get configmap mine", "NotFound")
}

func TestHubAndGraderShareNames(t *testing.T) {
	h := newHub(t, "lesson-2", "drill-32-faults-1").start()
	ada := h.join("Ada")
	grade := func(assignment, name string) {
		t.Helper()
		submissions := h.teacher.must("teacher/assignments/"+assignment+"/submissions.zip", nil)
		check(t, os.WriteFile(filepath.Join(h.dir, "all.zip"), []byte(submissions), 0o600))
		if got := h.kuberow("lab", "grade", "--timeout=5m", name, "all.zip"); !strings.Contains(got, "Ada: 0 of 1") {
			t.Errorf("lab grade %s prints:\n%s", name, got)
		}
	}
	ada.run("kuberow lesson submit")
	h.awaitScore("Ada", 2, "0/1")
	grade("2", "2")

	ada.open(3)
	ada.await(`seed 32\.`)
	ada.run("kuberow drill submit")
	h.awaitScore("Ada", 3, "0/1")
	grade("3", "drill-32-faults-1")
}
