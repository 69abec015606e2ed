//go:build linux

package class

import (
	"fmt"
	"os"
	"path/filepath"
	"syscall"
	"testing"
)

const twoWeeks = `weeks:
- title: Basics
  reading: {Keys and values: 1-keys}
  exercises: [./week, 2]
- title: The exam
  exercises: [{name: ./final, examMinutes: 30}]
`

func TestScheduledCourse(t *testing.T) {
	h := newHub(t, "--clock-file", "clock", "--schedule", "plan.yaml", "--start", "2030-03-04", "--time-zone", "UTC")
	h.setClock("2030-03-04T09:00:00Z")
	h.kuberow("lesson", "new", "week")
	h.writeQuiz("final", "1")
	check(t, os.WriteFile(filepath.Join(h.dir, "plan.yaml"), []byte(twoWeeks), 0o600))
	ada := h.start().join("Ada")
	ada.press("kuberow lesson 2\r")
	ada.await("choose Course at the top")
	laptop := openTab(t, h.columns(h.teacher.must("teacher/links.csv", nil), "link")[0])
	laptop.see("#this-week", "Reading: Keys and values")
	h.expectExport("[not started||0 not started||0 not started||0]")
	laptop.click("#this-week", "Start")
	ada.awaitClose()
	ada.connect().step() // a lesson resumes only after its first step
	ada.run("echo graded >notes")

	h.setClock("2030-03-11T09:00:00Z")
	h.awaitScore("Ada", 2, "0/1")
	practice(ada, laptop)
	retakeExam(ada)
}

func (h *hub) expectExport(want string) {
	h.t.Helper()
	eventually(h.t, "the export "+want, func() (bool, any) {
		status, file := h.teacher.send("api/teacher/grades.csv", nil)
		return status == 200 && fmt.Sprint(h.columns(file, "status", "points", "hints")) == want, file
	})
}

// practice solves the closed lesson. An extension then returns Ada to her unsolved attempt.
func practice(ada *student, laptop *tab) {
	laptop.see("#record-notice", "has closed")
	laptop.see("#overlay", "Continue")
	laptop.click("#overlay", "Continue")
	laptop.see("#this-week", "Week 2")
	laptop.eval(`document.querySelector('#week-1').open = true`)
	laptop.click("#week-1", "Practice")
	laptop.see("#record-notice", "This is practice")
	ada.connect().run("echo practice >notes")
	ada.step()
	ada.step()
	ada.must("action", map[string]string{"action": "hint"})
	ada.run(`sed -i s/typo/1.29/ web.yaml; kubectl apply -f web.yaml; kubectl rollout status -f web.yaml`)
	laptop.see("#position", "Solved")
	laptop.inspect("student-practice")
	laptop.eval(`room.screen.disconnect()`)
	ada.stop(syscall.SIGTERM)
	ada.start()
	ada.connect().expect("cat notes", "^practice$")

	ada.teacher.must("teacher/students/1/extension", map[string]string{"until": "2030-03-12T09:00", "timeZone": "UTC"})
	ada.open(2)
	ada.expect("cat notes", "^graded$")
	ada.setClock("2030-03-12T09:00:00Z")
	ada.awaitClose()
	ada.expectExport("[collected|0|0 not started||0 not started||0]")
}

func retakeExam(ada *student) {
	const attempt = "teacher/assignments/4/students/1/attempt"
	exam := map[string]int{"assignment": 4}
	ada.teacher.refused(attempt, struct{}{}, "has started")
	ada.must("start", exam)
	ada.connect().expect("kubectl create cm answer-1", "created")
	ada.refused("practice", map[string]int{"assignment": 2}, "during an exam")
	ada.teacher.must(attempt, struct{}{})
	ada.awaitScore("Ada", 4, "1/8")
	ada.must("start", exam)

	ada.setClock("2030-04-01T09:00:00Z")
	later := map[string]string{"until": "2030-04-02T09:00", "timeZone": "UTC"}
	ada.teacher.must("teacher/students/1/extension", later)
	ada.refused("start", exam, "not open")
	ada.refused("practice", exam, "only a lesson")
	ada.teacher.refused(attempt, struct{}{}, "closes too early")
	ada.teacher.must(attempt, later)
	ada.must("start", exam)
	ada.connect().expect("kubectl create cm answer-1 && kubectl create cm answer-2", "answer-2 created")
	ada.setClock("2030-04-01T09:30:00Z")
	ada.awaitScore("Ada", 4, "2/8")
}
