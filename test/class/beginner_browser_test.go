//go:build linux && class

package class

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/chromedp/chromedp"
)

// retype replaces the first occurrence of a text in the editor, as typing would.
func (b *tab) retype(from, to string) {
	b.t.Helper()
	b.await(fmt.Sprintf(`(() => {
		const view = CodeMirror.EditorView.findFromDOM(document.querySelector('.cm-editor'));
		const from = view.state.doc.toString().indexOf(%q);
		if (from >= 0) view.dispatch({ changes: { from, to: from + %d, insert: %q } });
		return from >= 0;
	})()`, from, len(from), to), "true")
	b.await(`/^(Draft s|S)aved$/.test(document.querySelector('#saved').innerText)`, "true")
}

func (b *tab) beginLesson(number, steps int) {
	b.t.Helper()
	b.awaitShell(fmt.Sprint("lesson ", number))
	b.click("#guessing", "Continue")
	b.see("#text", "Then press Enter")
	b.followSteps(1, steps)
}

func TestBeginnerNeedsOnlyThePage(t *testing.T) {
	h := newHub(t, "--clock-file", "clock", "--schedule", "plan.yaml", "--start", "2030-09-02", "--time-zone", "UTC")
	const plan = "due: Sunday 11:59 PM\nweeks:\n- {title: Pods, exercises: [8, rollout, 2]}\n" +
		"- break: Holidays, 2 weeks\n- {title: Manifests, exercises: [55]}\n"
	check(t, os.WriteFile(filepath.Join(h.dir, "plan.yaml"), []byte(plan), 0o600))
	h.setClock("2030-09-03T12:00:00Z")
	h.start()
	b := openWorkbench(t, h.url, h.code, "lesson 8")
	b.beginLesson(8, 8)
	b.beginExercise()
	b.see("#checks", "guaranteed 4 ready pods")
	b.see("#text", "Save and close")
	b.inspect("checks")

	b.eval(`room.terminals.paste('kubectl edit ' + /deployment \w+/.exec([...document.querySelectorAll('#text code')]
		.findLast(code => code.textContent.startsWith('kubectl edit')).textContent)[0] + '\n')`)
	b.await(`document.activeElement.className`, "cm-content")
	b.retype("type: Recreate", "type: Rolling")
	b.eval(`document.querySelector('.cm-scroller').scrollTop = 500`)
	b.click("#drafting", "Save and close")
	b.await(`document.querySelector('.cm-scroller').scrollTop < 10`, "true")
	b.see("#editor", "Unsupported value")
	b.inspect("rejected-edit")
	b.retype("    type: Rolling\n", "    type: RollingUpdate\n    rollingUpdate:\n      maxUnavailable: 0\n")
	b.do(chromedp.Reload())
	b.see("#saved", "Draft saved")
	b.retype("image: nginx:1.28", "image: nginx:1.29")
	b.click("#drafting", "Save and close")
	b.see("#position", "Solved")
	b.await(`document.querySelector('#checked').textContent`, "Done: ")
	b.await(`[document.querySelector('#editor').hidden, document.querySelector('#drafting').hidden]`, "true,true")
	b.await(`/not yet|now true/.test(document.querySelector('#text').innerText)`, "false")
	b.inspect("next")

	b.click("#actions", "Next")
	b.awaitShell("rollout")
	for range 2 {
		b.click("#actions", "Check")
		b.see("#checked", "to go")
		b.await(`document.querySelector('#actions').ariaBusy === null`, "true")
	}
	b.await(`document.querySelectorAll('#text article').length === 1`, "true")
	b.eval(`document.querySelector('#checks summary').click()`)
	b.inspect("lab-checks")
	b.click("#actions", "Submit")
	b.see("#record", "Score: ")
	b.eval(`window.confirm = () => true`)
	b.click("#actions", "Start over")
	b.await(`document.querySelector('#checks').hidden`, "true")
	b.awaitShell("rollout")

	desk := openTab(t, h.url+"teacher#"+h.key)
	desk.see("#invitation", h.code)
	desk.click("nav", "Scores")
	desk.click("#columns", "Week 1")
	desk.click("#scores-1", "Not started")
	desk.see("#grading", "Excuse the student")
	desk.eval(`document.querySelector('#excused').click()`)
	desk.inspect("excusing")
	desk.finish("Save")
	desk.see("#scores-1", "of 21 (1 excused)")
	desk.inspect("excused")

	b.click("header", "Course")
	b.see("#this-week", "Excused")
	b.see("#home", "Break: Holidays")
	b.see("#record", "Scores")
	b.inspect("course")
	h.setClock("2030-09-24T12:00:00Z")
	b.see("#this-week", "Manifests")
	b.click("#this-week", "Start")
	writeFirstManifest(b)
}

func writeFirstManifest(b *tab) {
	b.beginLesson(55, 3)
	b.see("#position", "Step 4")
	b.run("kubectl exec -it deployment/web -- sh </dev/null")
	b.followSteps(5, 6)
	b.beginExercise()
	b.see("#text", "in the File menu")
	name := b.eval(`/Deployment (\w+)/.exec(document.querySelector('#checks').innerText)[1]`)
	const draft = " --dry-run=client -o yaml"
	b.run("(kubectl create deployment " + name + " --image=hashicorp/http-echo" + draft + "; echo ---; " +
		"kubectl create service clusterip " + name + " --tcp=80:5678" + draft + ") >app.yaml")
	b.choose("files", "app.yaml")
	b.retype("resources: {}", "args: [-text=Hello]")
	b.run("kubectl apply -f app.yaml")
	b.see("#position", "3 of 4 checks")
	b.click("#actions", "Hint")
	b.see("#text", "Choose Load there")
	b.click("#side", "Application")
	b.see("#applications", name)
	b.inspect("first-manifest")
	eventually(b.t, "the visit to count", func() (bool, any) {
		b.click("#actions", "Check")
		return b.eval(`document.querySelector('#position').innerText`) == "Solved", nil
	})
}
