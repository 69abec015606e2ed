//go:build linux

package class

import (
	"os/exec"
	"path/filepath"
	"testing"

	"kuberow/test/e2e"
)

func TestFirefoxShowsTheStudentsPage(t *testing.T) {
	h := newHub(t, "./quiz")
	h.writeQuiz("quiz", "1")
	f := openFirefox(t, h.start().url)
	f.await(`document.activeElement.id`, "code")
	f.press(h.code)
	f.activate("#name")
	f.press("Ada" + enterKey)
	f.activate("#home li button")
	f.await(screenOf("room.screen"), "quiz $")
	f.await(`document.querySelector('#overlay').hidden`, "true")

	f.await(`window.prompt = () => 'name.txt'`, "name.txt")
	f.activate("#create")
	f.await(`document.activeElement.className`, "cm-content")
	f.press("answer-1" + f6Key)
	f.await(`document.activeElement === room.screen.terminal.textarea`, "true")
	f.await(`document.querySelector('#saved').innerText + '.'`, "Saved.")
	f.press("k create cm $(cat name.txt)" + enterKey)
	f.await(screenOf("room.screen"), "configmap/answer-1 created")
	f.firstFrame().see("#title", "kubectl create configmap")

	f.press("kuberow lab submit" + enterKey)
	f.see("#submitted", "Submitted")
	h.awaitScore("Ada", 2, "1/8")
}

func TestFirefoxShowsTheWebUI(t *testing.T) {
	dir := t.TempDir()
	e2e.Serve(t, exec.Command(e2e.Kuberow(t), "serve", "--data-dir", dir, "--secure-port", "0",
		"--container-runtime", "simulated"))
	ui, err := e2e.Start(exec.Command(e2e.Kuberow(t), "ui", "--no-browser", "--port", "0", dir))
	check(t, err)
	t.Cleanup(ui.Kill)
	link, err := ui.Await(`(http://\S+)\n`)
	check(t, err)
	f := openFirefox(t, link[1])
	f.see("#live", "Live")

	create := exec.Command(e2e.Kubectl(t), "--kubeconfig", filepath.Join(dir, "kubeconfig"), "--cache-dir", t.TempDir(),
		"create", "deployment", "web", "--image", "nginx", "--replicas", "2")
	if out, err := create.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	f.see("#title", "kubectl create deployment")
	f.await(`document.querySelectorAll('.pod.ready').length === 2`, "true")
	f.activate("#question")
	f.press("SELECT upper(name) FROM deployments")
	f.activate("#ask")
	f.see("#answer", "WEB")
	f.activate("#lanes .chip")
	f.see("#row", "created by")
	f.await(`document.documentElement.scrollWidth <= innerWidth`, "true")
}
