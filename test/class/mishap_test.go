//go:build linux && class

package class

import (
	"context"
	"net"
	"path/filepath"
	"strings"
	"testing"

	"kuberow/docker/dockerhost"
	"kuberow/walkthrough/classroom/hub/workspace"
)

// relayEngine makes the tests' engine reachable at a socket, until cut is called.
func relayEngine(t *testing.T, socket string) (cut func()) {
	engine, err := dockerhost.ConnectTo(t.Context(), "")
	check(t, err)
	listener, err := net.Listen("unix", socket)
	check(t, err)
	ctx, cancel := context.WithCancel(context.Background())
	go func() {
		for {
			near, err := listener.Accept()
			if err != nil {
				return
			}
			context.AfterFunc(ctx, func() { _ = near.Close() })
			if far, err := engine.Dialer()(ctx); err == nil {
				go workspace.Splice(near, far)
			}
		}
	}()
	return func() {
		check(t, listener.Close())
		cancel()
		check(t, engine.Close())
	}
}

func TestPagesExplainMishaps(t *testing.T) {
	h := newHub(t, "./store")
	socket := filepath.Join(h.dir, "engine")
	h.args = append(h.args, "--engine", "unix://"+socket)
	cut := relayEngine(t, socket)
	h.writeQuiz("store", "1")
	ada := h.start().join("Ada")
	link := h.columns(h.teacher.must("teacher/links.csv", nil), "link")[0]
	laptop := openTab(t, link)
	desk := openTab(t, h.url+"teacher#"+h.key)
	desk.see("#students", "Lab: The store")
	h.teacher.must("teacher/enrollment", false)
	desk.see("header", "Enrollment is closed")
	laptop.see("#record-notice", "Copy link")
	const shown = `document.body.innerText + [...document.querySelectorAll('input')].map(e => e.value)`
	if strings.Contains(laptop.eval(shown), link) || strings.Contains(desk.eval(shown), h.code) {
		t.Error("a page shows the personal link, or a code that admits nobody")
	}

	// An engine that is only unreachable still has the unsaved work. On Podman, a detached container exits.
	ada.run("kubectl create configmap answer-1; echo mine >notes; kuberow lab submit; variable=kept")
	h.awaitScore("Ada", 2, "1/8")
	cut()
	desk.see("#outage", "is unreachable")
	laptop.see("#connection", "keeps trying")
	desk.inspect("teacher-outage")
	survived := h.containerOf(1) != ""
	relayEngine(t, socket) // it must outlast the hub
	laptop.await(`document.querySelector('#overlay').hidden`, "true")
	desk.await(`document.querySelector('#outage').checkVisibility()`, "false")
	if survived {
		ada.connect().expect("echo $variable", "^kept$")
	}

	docker(t, "kill", h.containerOf(1))
	laptop.see("#record-notice", "The work was restored from the save of")
	laptop.await(`document.querySelector('#overlay').hidden`, "true")

	// A correction under another file name.
	desk.answer(true)
	desk.uploadFolder(h.writeQuiz("store 2", "2"))
	desk.see("#scheduling", "Replace “Lab: The store”")
	desk.finish("Save")
	desk.see("#assignments-2", "1 score changed")
	desk.click("#assignments-2", "Close")
	laptop.see("#connection", "has closed")

	h.teacher.must(`teacher/assignments?name=final.zip&settings={"exam":true}`, zipFolder(t, h.writeQuiz("final", "1")))
	laptop.see("#record-notice", "An exam is open")
	laptop.inspect("student-restored")
	desk.inspect("teacher-corrected")
	desk.openGrade(1, 2, "2 of 16")
	desk.see("#scores", "restored from a save")
	desk.see("#feedback", "1 of 8 → 2 of 16, by the teacher's correction")
	desk.inspect("teacher-changes")
	laptop.click("#record-notice", "Scores")
	for _, files := range []string{
		desk.downloaded("#grading", "Download the files", "store-Ada.zip"),
		laptop.downloaded("#record-scores", "Download my files", "store-files.zip"),
	} {
		if got := h.unzip(files, "notes"); got != "mine\n" {
			t.Errorf("the notes are %q", got)
		}
	}
	laptop.inspect("student-files")
	desk.finish("Cancel")

	desk.click("nav", "Assignments")
	desk.click("#assignments-2", "Delete")
	desk.await(`document.querySelector('#assignments-2')`, "null")
	ada.connect().awaitView(`"assignment":1,"submitted"`)
	desk.click("nav", "Roster")
	if file := desk.downloaded("#overview", "Back up the class", "class-backup.db"); !strings.HasPrefix(file, "SQLite") {
		t.Errorf("the backup begins with %.20q", file)
	}
}
