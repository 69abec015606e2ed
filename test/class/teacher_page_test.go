//go:build linux

package class

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
)

const ownLabAndLessons = `weeks:
- {title: Basics, exercises: [1, ./quiz]}
- {title: Later, exercises: [2]}
`

// The assignments are lesson 1, the quiz and lesson 2, with the IDs 2, 3 and 4.
func TestTeachersGrades(t *testing.T) {
	h := newHub(t, "--clock-file", "clock", "--schedule", "plan.yaml", "--start", "2090-09-04", "--time-zone", "UTC")
	h.setClock("2090-09-05T09:00:00Z")
	h.writeQuiz("quiz", "2.5")
	check(t, os.WriteFile(filepath.Join(h.dir, "plan.yaml"), []byte(ownLabAndLessons), 0o600))
	desk := openTab(t, h.start().url+"teacher#"+h.key)
	desk.see("#overview", "Nobody has joined")
	desk.answer(true)
	importCorrectedList(desk)
	overrideOutOfAHundred(desk)
	correctExtensions(h, desk)
	assignEarlyAndReturnToTheSchedule(desk)

	link := strings.Trim(strings.TrimSpace(h.teacher.must("teacher/assistants", map[string]string{"name": "Tess"})), `"`)
	desk.eval(fmt.Sprintf(`location.href = %q`, link))
	desk.see("#warning", "still signed in as the teacher")
	desk.see("nav", "Roster")
}

func importCorrectedList(desk *tab) {
	list := ""
	for i := range 40 {
		list += fmt.Sprintf("Student %02d\n", i+1)
	}
	path := filepath.Join(desk.t.TempDir(), "list.csv")
	choose := func() {
		desk.do(chromedp.SetUploadFiles(chromedp.CSS("#roster-file"), []string{path}))
		desk.see("#plan", "Choose the column")
		desk.choose("column-name", "1")
		desk.see("#plan", "Choose what the file starts with")
		desk.choose("first-row", "student")
	}
	check(desk.t, os.WriteFile(path, []byte(list+"Student 01\n"), 0o600))
	desk.click("nav", "Roster")
	desk.click("#overview", "Import a roster…")
	choose()
	desk.see("#importing", "rows 1 and 41 are both named")
	check(desk.t, os.WriteFile(path, []byte(list), 0o600))
	check(desk.t, os.Chtimes(path, time.Time{}, time.Now().Add(time.Minute)))
	desk.click("#importing:not([aria-busy])", "Import")
	desk.see("#importing", "“list.csv” has changed")
	choose()
	desk.see("#plan", "Will be added: 40")
	desk.inspect("teacher-list")
	desk.finish("Import")
}

func overrideOutOfAHundred(desk *tab) {
	desk.click("nav", "Scores")
	desk.see("#columns", "Week 1\nof 21") // before anyone has a score
	desk.click("#columns", "Week 1")
	desk.see("#columns", "Lesson 1: ") // as in the exports
	desk.openGrade(1, 3, "Not started")
	desk.await(`document.querySelector('#maximum').value`, "20")
	desk.write("#points", "90")
	desk.write("#maximum", "100")
	desk.see("#converted", "This counts as 18 of 20.")
	desk.fill("until", "2090-09-12T12:00")
	desk.finish("Save")
	desk.see("#scores-1", "overridden, extended")
	desk.see("#columns", "of 21")

	desk.openGrade(1, 3, "18 of 20")
	desk.click("#grading", "Withdraw the extension")
	desk.inspect("teacher-override")
	desk.finish("Save")
	desk.await(`document.querySelector('#scores-1').innerText.includes('extended')`, "false")

	desk.eval(`document.querySelector('#scores-40').scrollIntoView()`)
	desk.await(`(r => r.top >= 0 && document.elementFromPoint(r.x + 5, r.y + 5).tagName)(
		document.querySelector('#columns th:nth-child(2)').getBoundingClientRect())`, "TH")
	desk.inspect("teacher-scrolled-scores")

	desk.eval(`history.back()`)
	desk.see("#columns", "Week 2")
	desk.eval(`history.back()`)
	desk.see("#members", "Student 01")
}

func correctExtensions(h *hub, desk *tab) {
	open := func(student, present string) {
		desk.click("#scores-"+student, "Extend all…")
		desk.see("#all-present", present)
	}
	desk.click("nav", "Scores")
	open("1", "Student 01 has no extension")
	desk.fill("all-until", "2091-09-20T12:00")
	desk.finish("Extend")
	desk.see("#report", "3 assignments extended until Thu, Sep 20, 2091")
	open("2", "Student 02 has no extension")
	desk.await(`document.querySelector('#all-until').value === ''`, "true")
	desk.finish("Cancel")
	open("1", "2091")
	desk.fill("all-until", "2090-09-20T12:00")
	desk.inspect("teacher-extend-all")
	desk.finish("Extend")

	laptop := openTab(desk.t, h.columns(h.teacher.must("teacher/links.csv", nil), "link")[0])
	laptop.see("#week-2", "Later")
	laptop.eval(`document.querySelector('#week-2').open = true`)
	laptop.see("#week-2 li", "Due Wed, Sep 20, 2090")
	laptop.see("#week-2 li", "(extended)")
	laptop.inspect("student-later-week")

	open("1", "Sep 20, 2090")
	desk.finish("Withdraw")
	desk.see("#report", "has no extension")
	laptop.await(`/Due .*2090/.test(document.querySelector('#week-2 li').innerText) &&
		!document.querySelector('#week-2 li').innerText.includes('extended')`, "true")
}

func assignEarlyAndReturnToTheSchedule(desk *tab) {
	desk.click("nav", "Assignments")
	desk.choose("catalog", "2")
	desk.click("#overview", "Assign")
	desk.see("#report", "is assigned, and open.")
	desk.await(`asked`, "Open it now?")
	desk.see("#assignments-4", "Differs from the schedule")
	desk.click("#assignments-4", "Settings…")
	desk.see("#planned", "no longer follow")
	desk.inspect("teacher-own-dates")
	desk.click("#scheduling", "Use the schedule's dates")
	desk.finish("Save")
	desk.see("#assignments-4", "Scheduled")
	desk.await(`document.querySelector('#assignments-4').innerText.includes('Differs')`, "false")
}

func TestPostponedLabHasNotClosed(t *testing.T) {
	h := newHub(t, "--clock-file", "clock", "--schedule", "plan.yaml", "--start", "2090-09-04", "--time-zone", "UTC")
	h.setClock("2090-09-05T09:00:00Z")
	h.writeQuiz("quiz", "1")
	check(t, os.WriteFile(filepath.Join(h.dir, "plan.yaml"), []byte(ownLabAndLessons), 0o600))
	h.start().join("Ada")
	laptop := openTab(t, h.columns(h.teacher.must("teacher/links.csv", nil), "link")[0])
	laptop.click("#this-week li:nth-child(2)", "Start")
	laptop.await(screenOf("room.screen"), "quiz $")

	desk := openTab(t, h.url+"teacher#"+h.key)
	desk.see("#students-1", "Lab: ")
	desk.click("nav", "Assignments")
	desk.eval(`document.querySelector('#load').click()`)
	desk.fill("schedule-start", "2090-09-18")
	desk.see("#changes", "1 student is working on it")
	desk.inspect("teacher-postponing")
	desk.finish("Load")
	laptop.see("#connection", "was postponed, and opens")
	laptop.inspect("student-postponed")
	h.setClock("2090-09-19T09:00:00Z")
	laptop.see("#connection", "is open again")
}
