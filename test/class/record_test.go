//go:build linux && class

package class

import (
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/gorilla/websocket"
)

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
