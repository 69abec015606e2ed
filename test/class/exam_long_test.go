//go:build linux && class

package class

import (
	"strings"
	"syscall"
	"testing"
)

func TestExamHistoryOutlivesTheShell(t *testing.T) {
	h := newExam(t, map[string]string{"setup.txt": examBinding}).start()
	ada := h.sitExam("Ada")
	ada.run("echo saved >notes")
	h.stop(syscall.SIGTERM)
	if left := h.containerOf(1); left != "" {
		t.Errorf("the containers %s are left", left)
	}
	h.start()

	ada.connect().expect("kubectl create configmap first", "created")
	_, shell := h.examContainers()
	docker(t, "kill", shell)
	<-ada.closed
	ada.connect().expect("cat notes; kubectl get configmap first -o name", "^saved\nconfigmap/first$")

	ada.expect("truncate -s 1G unsavable; kubectl create configmap second", "created")
	ada.must("restart", map[string]bool{"erase": false})
	ada.connect().expect("cat notes; kubectl get configmap second -o name", "^saved\nconfigmap/second$")
	ada.awaitView("but your files are not")

	// The cluster's process starts again with all its rows.
	cluster, _ := h.examContainers()
	ada.expect("kubectl create configmap third", "created")
	docker(t, "exec", cluster, "sh", "-c", "kill -9 -1")
	ada.expect("until kubectl get configmap third -o name; do :; done", "configmap/third$")
}

func TestUnsuitableExamIsRejected(t *testing.T) {
	for want, additions := range map[string]map[string]string{
		"grants the user student no permissions": nil,
		"could forge a result":                   {"setup.txt": strings.Replace(examBinding, "edit", "cluster-admin", 1)},
		"kubectl get nothing":                    {"setup.txt": "kubectl get nothing"},
		"cannot have systemPods":                 {"lab.yaml": "systemPods: true"},
		"single member":                          {"lab.yaml": "members: 3"},
	} {
		t.Run(want, func(t *testing.T) {
			h := newExam(t, additions)
			if h.launch() || !strings.Contains(h.log.String(), want) {
				t.Errorf("the hub did not reject the exam for that reason")
			}
		})
	}
}
