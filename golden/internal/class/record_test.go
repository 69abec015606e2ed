//go:build linux && class

package class

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/gorilla/websocket"
)

func (c *client) refused(route string, body any, reason string) {
	c.t.Helper()
	if status, response := c.send("api/"+route, body); status == http.StatusOK || !strings.Contains(response, reason) {
		c.t.Errorf("%s: got %d %.200s, want %s", route, status, response, reason)
	}
}

func TestClosingAMovedClass(t *testing.T) {
	h := newHub(t, "rollout").start()
	ada := h.join("Ada")
	for _, line := range rolloutSolution {
		ada.run(line)
	}
	h.stop(syscall.SIGKILL)
	check(t, os.Rename(filepath.Join(h.dir, "class.db"), filepath.Join(h.dir, "moved.db")))
	h.args = append(h.args, "--file", "moved.db")
	h.start()
	ada.connect().expect("echo $d", "^deployment")
	ada.must("action", map[string]string{"action": "check"})
	h.awaitScore("Ada", 2, "20/20")

	h.teacher.must("teacher/assignments/2/open", false)
	_ = ada.socket.WriteMessage(websocket.BinaryMessage, []byte("touch late\r")) // the socket may be closed already
	ada.refused("action", map[string]string{"action": "submit"}, "")
	ada.awaitClose()
	if page := h.teacher.must("teacher/students/1/history", nil); !strings.Contains(page, "<title>kuberow") {
		t.Errorf("the history is %.200s", page)
	}
	if r := h.row("Ada"); r.Running || r.Assignment != 2 {
		t.Errorf("opening the history changed the student: %+v", r)
	}
	h.teacher.must("teacher/assignments/2/open", true)
	ada.connect().expect("ls late", "No such file")

	h.teacher.must("teacher/students/1/key", struct{}{})
	ada.awaitClose()
	ada.refused("me", nil, "join the class")
}

func TestReconnectingOpensNoOtherAssignment(t *testing.T) {
	h := newHub(t, "1", "2").start()
	ada := h.join("Ada")
	h.teacher.must("teacher/assignments/2/open", false)
	ada.awaitClose()
	ada.dial("socket?stay")
	if code := ada.awaitClose(); code != 4004 {
		t.Errorf("the socket closed with %d", code)
	}
	if r := h.row("Ada"); r.Running || r.Assignment != 2 {
		t.Errorf("reconnecting changed the student: %+v", r)
	}
	ada.connect()
	if r := h.row("Ada"); r.Assignment != 3 {
		t.Errorf("continuing did not open the next assignment: %+v", r)
	}
}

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
