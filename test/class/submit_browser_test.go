//go:build linux

package class

import (
	"math/rand/v2"
	"strings"
	"syscall"
	"testing"

	"github.com/chromedp/chromedp"
)

func (b *tab) reloadWorkbench() {
	b.t.Helper()
	b.do(chromedp.Reload())
	b.await(screenOf("room.screen"), " $")
	b.await(`document.querySelector('#overlay').hidden`, "true")
}

func TestSubmittedMeansThatTheHubHasTheWork(t *testing.T) {
	h := newHub(t, "./quiz")
	h.writeQuiz("quiz", "1")
	ada := h.start().join("Ada")
	n := newNetwork(t, h)
	b := ada.openThrough(t, n, "Continue")
	entries := b.eval(`history.length`)
	submit := func() {
		b.await(`String(document.querySelector('#actions').ariaBusy)`, "null")
		b.click("#actions", "Submit")
	}
	submit()
	b.see("#submitted", "Submitted")
	random := rand.New(rand.NewPCG(*dropSeed, 0))
	for range *dropRounds {
		n.plan(true)
		for range 1 + random.IntN(2) {
			submit()
			b.see("#warning", "unreachable")
			b.see("#submitted", "Not sent")
		}
		n.plan(false)
		b.reloadWorkbench()
		b.see("#submitted", "Not sent")
		submit()
		b.see("#submitted", "Submitted")
	}
	n.plan(true)
	submit()
	b.see("#submitted", "Not sent")
	eventually(t, "a submission from the terminal to replace the mark", func() (bool, any) {
		ada.run("kubectl create cm answer-$RANDOM; kuberow lab submit") // the hub's times are whole seconds
		badge := b.eval(`document.querySelector('#submitted').innerText`)
		return strings.HasPrefix(badge, "Submitted"), badge
	})
	b.await(`history.length`, entries) // the frames have added none
}

func TestSavedTextSurvivesACrashAndAReload(t *testing.T) {
	w := newWriter(t)
	w.ada.run("truncate -s 1G unsavable")
	w.append("kept: true")
	w.expectSaved()
	w.ada.stop(syscall.SIGKILL)
	if name := w.ada.containerOf(1); name != "" { // on Podman, it has exited
		docker(t, "kill", name)
	}
	w.ada.start()
	w.see("#unsaved", "restored from an earlier save")
	w.eval(`addEventListener('beforeunload', event => event.stopImmediatePropagation(), true)`)
	w.reloadWorkbench()
	w.see("#warning", "They are in notes.yaml.1.bak.")
	w.ada.connect().expect("cat notes.yaml.1.bak", "kept: true")

	w.create("private.yaml")
	w.append("mine: true")
	w.await(`JSON.stringify(sessionStorage)`, "mine: true")
	w.eval(`document.querySelector('#leave').click()`)
	w.await(`document.querySelector('#entrance').hidden`, "false")
	w.await(`sessionStorage.length`, "0")
}
