//go:build linux

package class

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// walkthrough/classroom/hub/released_test.go describes the class.
func TestReleasedClassResumes(t *testing.T) {
	h := newHub(t)
	h.useReleasedClass("d4a9d98")
	h.start()
	h.awaitScore("Ada", 2, "20/20")

	ada := &student{client: h.newClient()}
	ada.must("login", map[string]string{"role": "student", "key": "Z34O24DBRU56AXKVD4A5LKDXPZ"})
	ada.connect().expect("cat notes; kubectl get cm mine -o name", "^stored note\nconfigmap/mine$")
}

const releasedFiles = "../../walkthrough/classroom/hub/testdata/"

func (h *hub) useReleasedClass(release string) {
	file, err := exec.Command("gzip", "-dc", releasedFiles+"class-"+release+".db.gz").Output()
	check(h.t, err)
	check(h.t, os.WriteFile(filepath.Join(h.dir, "class.db"), file, 0o600))
	h.args = append(h.args, "--user-header=") // these releases stored no flags
}

// walkthrough/classroom/hub/released_exam_test.go describes the classes.
func TestReleasedExamResumes(t *testing.T) {
	for _, release := range []string{"c5f1393", "5bcec07", "768a19b"} {
		t.Run(release, func(t *testing.T) { resumeReleasedExam(t, release) })
	}
}

func resumeReleasedExam(t *testing.T, release string) {
	h := newHub(t, "--clock-file", "clock", "./store", "--exam", "./midterm", "--time-limit", "90m")
	h.useReleasedClass(release)
	check(t, os.CopyFS(h.dir, os.DirFS(releasedFiles+"class-c5f1393")))
	h.setClock("2030-03-01T10:30:00Z")
	h.start()

	ada := h.follow(h.columns(h.teacher.must("teacher/links.csv", nil), "link")[0])
	ada.connect().expect("cat notes; kubectl get cm first -o name", "^exam note\nconfigmap/first$")
	ada.expect("kubectl create cm second", "created")
	ada.refused("assignments/2/files.zip", nil, "during an exam")
	h.setClock("2030-03-01T11:30:00Z")
	h.awaitScore("Ada", 3, "10/10")
	h.awaitScore("Ada", 2, "7/10")
	if notes := h.unzip(ada.must("assignments/2/files.zip", nil), "notes"); !strings.Contains(notes, "homework note") {
		t.Errorf("Ada's notes are %q", notes)
	}
}
