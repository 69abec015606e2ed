//go:build linux && class

package class

import (
	"os"
	"path/filepath"
	"syscall"
	"testing"
)

func TestScenarioIsAssignedResumedAndGraded(t *testing.T) {
	h := newHub(t, "./kiosk")
	check(t, os.CopyFS(filepath.Join(h.dir, "kiosk"), os.DirFS("../../examples/scenario")))
	ada := h.start().join("Ada")
	ada.awaitView("Open the kiosk")
	ada.run("kuberow lesson next")
	ada.awaitView("Step 1 of 2")
	ada.expect("kubectl set selector service/kiosk app=kiosk; ssh node01 touch visited", "selector updated")
	ada.must("action", map[string]string{"action": "check"})
	ada.awaitView("Step 2 of 2")
	h.stop(syscall.SIGTERM)

	h.start()
	ada.connect().expect("hostname", "controlplane")
	ada.must("action", map[string]string{"action": "check"})
	h.awaitScore("Ada", 2, "1/1")
}
