//go:build linux

package class

import (
	"fmt"
	"strings"
	"syscall"
	"testing"

	"github.com/chromedp/chromedp"
)

// write replaces the text of a field as a user does: it keeps the focus, and has not reported a change yet.
func (b *tab) write(selector, text string) {
	b.t.Helper()
	b.await(fmt.Sprintf(`(e => (e.focus(), e.select(), document.activeElement === e))(document.querySelector(%q))`,
		selector), "true")
	check(b.t, chromedp.FromContext(b.ctx).Target.Call(b.ctx, "Input.insertText", map[string]string{"text": text}, nil))
}

func (b *tab) askForHelp(question string) {
	b.t.Helper()
	b.click("header", "Ask for help")
	b.write("#question", question)
	b.finish("Send")
	b.see("#help", "Waiting for help")
}

func TestReplyReachesTheStudentAsText(t *testing.T) {
	const question = "Is <i>this</i> right?"
	const reply = "<img src=x onerror=\"window.ran = true\"><b>No</b> &amp;\n  kubectl get pods"
	h := newHub(t, "2").start()
	h.teacher.must("teacher/roster", []byte("Name\nAda\nGrace\n"))
	links := h.columns(h.teacher.must("teacher/links.csv", nil), "link")
	laptop := openTab(t, links[0])
	laptop.see("#this-week", "Start")
	laptop.click("header", "Ask for help")
	laptop.write("#question", strings.Repeat("?", 201))
	laptop.click("#asking", "Send")
	laptop.see("#asking", "has 201 characters")
	laptop.finish("Cancel")
	laptop.askForHelp(question)
	desk := openTab(t, h.url+"teacher#"+h.key)
	desk.click("#students-1", "Reply…")
	desk.see("#question", question)
	desk.write("#reply-text", strings.Repeat("x", 2001))
	desk.click("#replying", "Send")
	desk.see("#replying", "has 2001 characters")
	desk.write("#reply-text", reply)
	desk.finish("Cancel")
	desk.click("#students-1", "Reply…")
	desk.see("#question", question)
	desk.await(`document.querySelector('#reply-text').value`, reply)
	desk.inspect("teacher-reply")
	desk.finish("Send")
	desk.see("#students-1", "Reply not read yet")
	expectAsText := func(b *tab, parent string) {
		t.Helper()
		b.see(parent, question)
		b.see(parent, reply)
		b.await(fmt.Sprintf(`document.querySelectorAll('%s :is(img, i, p *)').length + ' ' + window.ran`, parent),
			"0 undefined")
	}
	expectAsText(laptop, "#replies") // under Course, where the page has no socket
	laptop.see("#help", "Ask for help")

	laptop.click("#this-week", "Start")
	laptop.await(screenOf("room.screen"), " $ ")
	desk.click("#students-1", "Reply…")
	expectAsText(desk, "#earlier-replies")
	desk.write("#reply-text", "Then describe the pod.")
	desk.inspect("teacher-second-reply")
	desk.finish("Send")
	laptop.see("#replies", "Then describe the pod.")
	laptop.see("#replies", "2 unread replies")
	laptop.inspect("student-replies")
	laptop.click("#reply-2", "Mark as read")
	laptop.await(`document.querySelectorAll('.reply').length`, "1")
	laptop.click("header", "Ask for help")
	laptop.see("#earlier-replies", "Then describe the pod.")
	expectAsText(laptop, "#earlier-replies")
	laptop.inspect("student-question")

	h.stop(syscall.SIGKILL)
	h.start()
	laptop.do(chromedp.Reload())
	expectAsText(laptop, "#replies")
	laptop.await(`document.querySelectorAll('.reply').length`, "1")

	laptop.do(chromedp.Navigate("about:blank"), chromedp.Navigate(links[1]))
	laptop.see("#account", "Grace")
	laptop.await(`document.querySelectorAll('.reply').length`, "0")
}

func TestTeacherChoosesColumnsAndExportsForExcel(t *testing.T) {
	h := newHub(t, "2").start()
	desk := openTab(t, h.url+"teacher#"+h.key)
	const shown = `[...document.querySelectorAll('#column-menus select')].map(menu => menu.selectedOptions[0]?.text)`
	desk.see("#overview", "Nobody has joined")
	desk.click("nav", "Roster")
	desk.click("#overview", "Import a roster…")
	desk.attach("#roster-file", "a.csv", "Name,Surname,Email,Student ID,ID\nAda,Lovelace,a@example.org,7,1\nBo,Li,,,2\n")
	desk.see("#plan", "Ada Lovelace · a@example.org · 7")
	desk.await(shown, "Name,Surname,Email,None,Student ID, or else ID")
	desk.choose("column-number", "5")
	desk.see("#plan", "Ada Lovelace · a@example.org · 1")
	desk.inspect("teacher-columns")

	desk.attach("#roster-file", "form.csv", "Timestamp,What is your full name?,Contact\n9:00,Zoë Müller,z@example.org\n")
	desk.see("#plan", "Choose the column that has the names")
	desk.await(shown, "None,None,None,None,None")
	desk.inspect("teacher-unknown-columns")
	desk.choose("column-name", "2")
	desk.choose("column-email", "3")
	desk.see("#plan", "Choose what the file starts with")
	desk.choose("first-row", "headings")
	desk.see("#plan", "Zoë Müller · z@example.org")
	desk.finish("Import")
	desk.see("#members-1", "Zoë Müller\tz@example.org")

	h.teacher.must("teacher/assignments/2/students/1/override", map[string]int{"points": 1, "maximum": 1})
	for _, export := range []struct{ tab, button, file, route string }{
		{"Roster", "Export the links", "links.csv", "links.csv"},
		{"Scores", "Export all grades", "grades.csv", "grades.csv"},
		{"Assignments", "CSV", "lesson-2-grades.csv", "assignments/2/grades.csv"},
	} {
		desk.click("nav", export.tab)
		saved := desk.downloaded("#overview", export.button, export.file)
		sent := h.teacher.must("teacher/"+export.route, nil)
		if saved != byteOrderMark+sent || strings.HasPrefix(sent, byteOrderMark) || !strings.Contains(sent, "Zoë Müller") {
			t.Errorf("%s saved %q, and the route sent %q", export.button, saved, sent)
		}
	}
}

func TestFirstClickLoadsAnEditedSchedule(t *testing.T) {
	h := newHub(t).start()
	desk := openTab(t, h.url+"teacher#"+h.key)
	edit := func(text string) {
		t.Helper()
		desk.click("#overview", "Load a schedule…")
		desk.fill("schedule-start", "2090-09-04")
		desk.see("#schedule-summary", "assignment")
		desk.eval(`document.querySelector('#loading details').open = true`)
		desk.write("#schedule-text", text)
	}
	// A script's click would not take the focus from the editor.
	load := func() {
		t.Helper()
		desk.do(chromedp.Click(chromedp.CSS("#loading .primary")))
	}
	desk.see("#overview", "Nobody has joined")
	desk.click("nav", "Assignments")
	edit("weeks:\n- {title: Quick, exercises: [1]}\n")
	load()
	desk.see("#report", "The schedule is loaded.")
	desk.see("#assignments-2", "Due Sun, Sep 10")

	edit("weeks:\n- titel: Wrong\n")
	load()
	desk.see("#loading", `unknown field "titel"`)
	desk.write("#schedule-text", "weeks:\n- {title: Patient, exercises: [1, 2]}\n")
	desk.see("#changes", "Patient") // while the editor still has the focus
	desk.inspect("teacher-edited-schedule")
	load()
	desk.see("#assignments-3", "Due Sun, Sep 10")
}
