//go:build linux && class

package class

import (
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
)

// joinTab uses only the keyboard, up to the first step of lesson 2.
func joinTab(t *testing.T, h *hub, name string) *tab {
	b := openTab(t, h.url)
	b.await(`document.activeElement.id`, "code")
	b.press(strings.ToLower(h.code) + kb.Tab + name)
	b.inspect("join")
	b.press(kb.Enter)
	b.see("#home", "Lesson 2: ReplicaSets")
	b.reach("Tab", "#home li button")
	b.press(kb.Enter)
	b.see("#text", "You delete one of two pods")
	b.await(`document.activeElement.id`, "guess")
	b.await(screenOf("room.screen"), "lesson 2 $")
	b.shoot("guess")
	b.press("no" + kb.Enter)
	b.see("#position", "Step 1 of 7")
	return b
}

func TestClassInChromium(t *testing.T) {
	h := newHub(t, "2").start()
	teacher := openTab(t, h.url+"teacher#"+h.key)
	teacher.see("#invitation", h.code)
	const hostile = `Grace <img src=x> Hopper`
	ada := joinTab(t, h, "Ada Lovelace")
	grace := joinTab(t, h, hostile)
	if columns, _ := strconv.Atoi(ada.eval(`room.screen.terminal.cols`)); columns < 80 {
		t.Errorf("the terminal has %d columns", columns)
	}

	ada.followSteps(1, 3)
	teacher.see("#students-1", "Step 4 of 7")
	ada.do(chromedp.Reload())
	ada.await(screenOf("room.screen"), "deleted from default namespace")
	ada.await(`document.querySelector('#overlay').hidden`, "true")
	ada.followSteps(4, 7)
	ada.beginExercise()
	ada.see("#position", "2 of 4 checks")
	ada.shoot("exercise")
	grace.followSteps(1, 7)
	grace.beginExercise()
	grace.click("#actions", "Hint")
	grace.see("#text", "How does it find them?")
	grace.askForHelp("What is a <b>label</b>?")
	for _, want := range []string{hostile, "Needs help", "What is a <b>label</b>?", "belongs to no ReplicaSet\t1\t"} {
		teacher.await(`document.querySelector('#students tr').innerText.replaceAll('\n', '')`, want)
	}

	teacher.click("#students-2", "Watch")
	grace.see("#watched", "Your teacher is watching")
	teacher.await(screenOf("watchedScreen"), "kubectl delete pod")
	teacher.shoot("watch")
	grace.shoot("watched")
	teacher.press(kb.Escape)
	grace.await(`document.querySelector('#watched').checkVisibility()`, "false")

	teacher.click("nav", "Assignments")
	teacher.choose("catalog", "rollout")
	teacher.click("#overview", "Assign")
	for _, b := range []*tab{ada, grace} {
		b.run(`kubectl label $(kubectl get pods -o name | head -1) app-`)
		b.see("#text", "You can now explain reconciliation")
		b.see("#submitted", "Submitted")
		b.shoot("solved")
		b.click("header", "New: Lab: A rolling update without downtime")
		b.see("#text", "Release a new version")
		b.await(screenOf("room.screen"), "rollout $")
		b.await(`document.querySelector('#overlay').hidden`, "true")
		for _, line := range rolloutSolution {
			b.run(line)
		}
		if b == ada {
			editFile(b)
			b.click("#actions", "Check")
			b.see("#position", "Solved")
			teacher.shoot("teacher")
		}
		b.click("#actions", "Submit")
		b.see("#submitted", "Submitted")
	}
	ada.click("header", "Ada Lovelace")
	ada.shoot("settings")
	teacher.click("nav", "Scores")
	teacher.see("#scores-1", "Ada Lovelace\t1 of 1\t20 of 20")
	teacher.see("#scores-2", hostile+"\t1 of 1\t20 of 20")
	downloadGradebook(teacher, hostile)

	teacher.click("nav", "Scores")
	teacher.click("#scores-1", "20 of 20")
	teacher.see("#feedback", "History")
	teacher.do(chromedp.Navigate(teacher.eval(`document.querySelector('#feedback a').href`)))
	teacher.see("#title", "kubectl set image")
	teacher.shoot("history")
}

func editFile(b *tab) {
	b.t.Helper()
	b.choose("files", "client.yaml")
	b.see("#editor", "kind: Pod")
	b.eval(`document.querySelector('.cm-content').focus()`)
	b.press("# edited" + kb.Enter + kb.F6)
	b.await(`document.activeElement === room.screen.terminal.textarea`, "true")
	b.await(`document.querySelector('#saved').innerText + '.'`, "Saved.")
	b.run("head -1 client.yaml; echo '# appended' >>client.yaml")
	b.await(screenOf("room.screen"), "# edited")
	b.see("#editor", "# appended")
	b.shoot("lab")
}

func downloadGradebook(teacher *tab, secondName string) {
	t := teacher.t
	dir := teacher.t.TempDir()
	roster := "Full name,Email address,Grade\nAda Lovelace,ada@example.org,\n" + secondName + ",grace@example.org,\n"
	check(t, os.WriteFile(filepath.Join(dir, "roster.csv"), []byte(roster), 0o600))
	allowDownloads(teacher, dir)
	teacher.click("nav", "Assignments")
	teacher.click("#assignments-3", "Fill in a gradebook…")
	teacher.do(chromedp.SetUploadFiles("#roster", []string{filepath.Join(dir, "roster.csv")}))
	teacher.eval(`document.querySelector('#scale').value = 50`)
	teacher.shoot("gradebook")
	teacher.click("#filling", "Download")
	teacher.see("#report", "2 of 2 students")
	teacher.shoot("scores")
	eventually(t, "the filled gradebook", func() (bool, any) {
		filled, _ := os.ReadFile(filepath.Join(dir, "roster-graded.csv"))
		return string(filled) == strings.ReplaceAll(roster, ",\n", ",50\n"), string(filled)
	})
}

func (b *tab) run(line string) {
	b.t.Helper()
	b.eval(fmt.Sprintf(`(room.screen.terminal.focus(), room.screen.terminal.paste(%q))`, line))
	b.enter()
}

func (b *tab) press(keys string) { b.t.Helper(); b.do(chromedp.KeyEvent(keys)) }
