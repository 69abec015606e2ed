//go:build linux

package class

import (
	"fmt"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
)

func TestTimeLimitOfAnExam(t *testing.T) {
	h := newHub(t, "--clock-file", "clock")
	h.setClock("2030-03-01T09:00:00Z")
	h.kuberow("lab", "new", "final")
	h.edit("final/setup.txt", "kubectl apply", examBinding+"\nkubectl apply")
	desk := openTab(t, h.start().url+"teacher#"+h.key)
	desk.see("#invitation", h.code)
	desk.uploadFolder(filepath.Join(h.dir, "final"))
	desk.see("#scheduling", "Exam")
	desk.eval(`document.querySelector('#exam').click()`)
	desk.fill("zone", "UTC", "minutes", "30")
	desk.inspect("teacher-settings")
	desk.finish("Save")

	ada := h.join("Ada")
	ada.refused("open", map[string]int{"assignment": 2}, "not open")
	h.setClock("2030-03-01T10:00:00Z")
	laptop := openTab(t, h.columns(h.teacher.must("teacher/links.csv", nil), "link")[0])
	laptop.see("#record-notice", "You have 30 minutes")
	laptop.inspect("student-notices")
	laptop.answer(true)
	laptop.click("#record-notice", "Start the exam…")
	laptop.see("#text", "Fix a Service")
	laptop.see("#record", " left")
	laptop.inspect("student-exam")
	h.teacher.refused("teacher/assignments/2/settings", map[string]any{"exam": false, "minutes": 0}, "cannot change")
	desk.answer(false)
	desk.click("#assignments-2", "Settings…")
	desk.fill("minutes", "9")
	desk.click("dialog[open]", "Save")
	desk.await("window.asked", "Shorten this running exam to 9 minutes for 1 student?")
	desk.finish("Cancel")
	desk.click("#assignments-2", "Release scores")
	desk.await("window.asked", "It is still open for 1 student.")
	ada.connect().run("d=$(kubectl get deploy -o name); kubectl scale $d --replicas 2; kubectl rollout status $d")

	h.stop(syscall.SIGKILL)
	h.setClock("2030-03-01T10:29:00Z")
	h.args = append(h.args, "--exam", "./final", "--time-limit", "5m") // this must not replace the page's limit
	h.start()
	ada.connect().must("start", map[string]int{"assignment": 2}) // this must not restart the time
	laptop.see("#record-notice", "Less than five minutes")
	h.setClock("2030-03-01T10:30:00Z")
	h.awaitScore("Ada", 2, "1.5/4")
	ada.refused("start", map[string]int{"assignment": 2}, "not open")
	if own := ada.must("grades", nil); strings.Contains(own, "1.5") {
		t.Errorf("the student sees the score: %s", own)
	}

	h.setClock("2030-03-01T10:40:00Z")
	h.teacher.refused("teacher/assignments/2/students/1/extension", map[string]int{"minutes": 5}, "must exceed 10")
	laptop.see("#record-notice", "has closed")
	desk.openGrade(1, 2, "1.5 of 4")
	desk.fill("extra", "15")
	desk.finish("Save")
	laptop.see("#record", " left")
	ada.must("open", map[string]int{"assignment": 2})
	ada.connect().expect("kubectl get deploy", "/2")
	got := h.columns(h.teacher.must("teacher/grades.csv", nil), "started at", "due at")
	if fmt.Sprint(got) != "[2030-03-01T10:00:00Z|2030-03-01T10:45:00Z]" {
		t.Errorf("the exam's times are %v", got)
	}
}
