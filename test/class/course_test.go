//go:build linux && class

package class

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"kuberow/test/e2e"
)

// The IDs of the course's assignments.
const weekLesson, weekLab, weekDrill = 2, 3, 4

// canvasExport has a gap for each score of the lab. Edsger never comes.
const canvasExport = `Student,ID,SIS Login ID,rollout (7)
Points Possible,,,10
"Lovelace, Ada",1,ada@example.org,%s
"Hopper, Grace",2,grace@example.org,%s
<b>Edsger</b>,3,edsger@example.org,
`

type course struct {
	*hub
	desk, laptop *tab // the teacher's, and Ada's
	ada, grace   *student
}

func TestCourseOfThreeWeeks(t *testing.T) {
	h := newHub(t, "--clock-file", "clock")
	h.setClock("2030-03-01T12:00:00+01:00")
	h.start()
	c := &course{hub: h, desk: openTab(t, h.url+"teacher#"+h.key)}
	c.desk.see("#overview", "Nobody has joined")
	c.desk.answer(true)
	links := c.importRoster()
	c.schedule()
	c.ada = h.follow(links[0])
	c.grace = h.follow(links[1])
	h.setClock("2030-03-04T09:00:00+01:00")
	c.laptop = openTab(t, links[0])
	c.correctedLesson()
	c.labAcrossACrash()
	c.assistantGrades(t)
	c.drillWithSolution()
	c.exportGrades()
}

func (c *course) importRoster() (links []string) {
	c.desk.click("nav", "Roster")
	c.desk.click("#overview", "Import a roster…")
	c.desk.attach("#roster-file", "twins.csv", "Name\nBo Li\nBo Li\n")
	c.desk.see("#importing", "rows 2 and 3 are both named")
	c.desk.attach("#roster-file", "canvas.csv", fmt.Sprintf(canvasExport, "", ""))
	c.desk.see("#plan", "<b>Edsger</b>")
	c.desk.inspect("teacher-import")
	c.desk.finish("Import")
	c.desk.see("#members-3", "<b>Edsger</b>")
	return c.columns(c.desk.downloaded("#overview", "Export the links", "links.csv"), "link")
}

func (c *course) schedule() {
	c.kuberow("lesson", "new", "week")
	c.desk.uploadFolder(filepath.Join(c.dir, "week"))
	c.desk.fill("zone", "Europe/Berlin", "opens", "2030-03-04T09:00", "due", "2030-03-10T18:00")
	c.desk.finish("Save")

	c.desk.choose("catalog", "rollout")
	c.desk.click("#overview", "Schedule…")
	c.desk.fill("zone", "Europe/Berlin", "opens", "2030-03-11T09:00", "due", "2030-03-17T18:00")
	c.desk.eval(`document.querySelector('#released').click()`)
	c.desk.finish("Save")

	c.desk.eval(`window.prompt = () => '1'`)
	c.desk.choose("catalog", "drill:")
	c.desk.click("#overview", "Schedule…")
	c.desk.fill("zone", "Europe/Berlin", "opens", "2030-03-20T09:00")
	c.desk.finish("Save")
}

func (c *course) correctedLesson() {
	c.laptop.see("#record-notice", "Keep your personal link")
	c.laptop.click("#record-notice", "My computer: stay signed in")
	c.laptop.click("#home", "Start")
	c.laptop.see("#guessing", "Continue")
	for _, s := range []*student{c.ada, c.grace} {
		s.connect().awaitView(fmt.Sprint(`"assignment":`, weekLesson, `,"submitted"`))
		s.step()
		s.step()
	}
	const fix = `sed -i s/typo/1.29/ web.yaml; kubectl apply -f web.yaml; kubectl rollout status -f web.yaml`
	c.ada.run(fix)
	c.laptop.see("#record", "Score: 1 of 1")

	c.edit("week/README.md", "has a mistake", "has an error")
	c.desk.uploadFolder(filepath.Join(c.dir, "week"))
	c.desk.see("#scheduling", "Replace")
	c.desk.finish("Save")
	c.grace.restart(false)
	c.grace.awaitCorrection("has a mistake", "has an error")
	c.grace.must("action", map[string]string{"action": "hint"})
	c.grace.run(fix)
	c.ada.restart(true) // to practice, which must not cost her the point

	c.setClock("2030-03-10T18:00:00+01:00")
	c.ada.awaitClose()
	c.grace.awaitClose()
	c.laptop.see("#record-notice", "has closed. Your teacher has your work.")

	c.desk.openGrade(1, weekLesson, "1 of 1")
	c.desk.fill("until", "2030-03-11T18:00")
	c.desk.finish("Save")
	c.laptop.see("#overlay", "is open again")
	c.setClock("2030-03-11T18:00:00+01:00")
}

func (s *student) restart(erase bool) {
	s.must("restart", map[string]bool{"erase": erase})
	s.awaitClose()
	s.connect()
}

// labAcrossACrash submits nothing. Ada's solution is only in her container when the hub is killed.
func (c *course) labAcrossACrash() {
	c.setClock("2030-03-17T17:59:00+01:00")
	c.desk.openGrade(2, weekLab, "Not started")
	c.desk.fill("until", "2030-03-19T18:00")
	c.desk.finish("Save")
	c.grace.connect().run("echo kept >notes")
	c.laptop.see("#record", "Closed")
	c.laptop.click("#overlay", "Continue")
	c.laptop.click("#home", "Start")
	c.laptop.see("#record", " left")
	c.ada.connect()
	c.desk.click("nav", "Progress")
	c.desk.inspect("teacher-progress")
	c.desk.click("#students-1", "Watch")
	c.desk.await(screenOf("watchedScreen"), "rollout $")
	c.desk.inspect("teacher-watch")
	c.desk.finish("Close")
	for _, line := range rolloutSolution {
		c.ada.run(line)
	}
	c.stop(syscall.SIGKILL)

	c.setClock("2030-03-17T18:05:00+01:00")
	program, err := os.ReadFile(e2e.Kuberow(c.t))
	check(c.t, err)
	c.binary = filepath.Join(c.t.TempDir(), "kuberow")
	check(c.t, os.WriteFile(c.binary, append(program, "another checksum, and so another image"...), 0o700))
	c.start()
	c.awaitScore("Lovelace, Ada", weekLab, "20/20")
	c.desk.click("nav", "Assignments")
	c.desk.see("#assignments-3", "1 extension")
	c.desk.inspect("teacher-assignments")

	c.desk.click("nav", "Roster")
	c.desk.click("#members-2", "Edit…")
	c.desk.fill("person-name", "Grace Murray")
	c.desk.inspect("teacher-edit")
	c.desk.finish("Save")
	c.grace.connect().restart(false)
	c.grace.expect("cat notes", "^kept$")
	for _, line := range rolloutSolution {
		c.grace.run(line)
	}
	c.grace.must("restart", struct{}{}) // she leaves with saved work, no container and no snapshot
	c.setClock("2030-03-19T18:00:00+01:00")
	c.awaitScore("Grace Murray", weekLab, "20/20")
}

func (c *course) assistantGrades(t *testing.T) {
	c.desk.click("#overview", "Add an assistant…")
	c.desk.fill("person-name", "Tess")
	c.desk.inspect("teacher-add")
	c.desk.finish("Save")
	c.desk.click("#assistants", "Link")
	c.desk.see("#linking", "Tess")
	c.desk.inspect("teacher-link")
	tess := openTab(t, c.desk.eval(`document.querySelector('#link').value`))
	c.desk.finish("Close")
	tess.see("header", "Assistant: Tess")
	tess.openGrade(1, weekLab, "20 of 20")
	tess.fill("points", "19", "comment", "Explain <maxUnavailable> next time.")
	tess.inspect("teacher-grade")
	tess.finish("Save")
	tess.click("header", "Sign out")
	tess.see("#warning", "assistant's link")

	c.laptop.click("#record", "Scores")
	c.laptop.see("#record-3", "Score not released")
	c.desk.click("nav", "Assignments")
	c.desk.click("#assignments-3", "Release scores")
	c.laptop.see("#record-3", "19 of 20")
	c.laptop.eval(`document.querySelector('#record-3').open = true`)
	c.laptop.see("#record-3", "Explain <maxUnavailable>")
	c.laptop.see("#record-3", "Last edited by Tess")
	c.laptop.see("#record-3", "Passed")
	c.laptop.inspect("student-scores")
}

func (c *course) drillWithSolution() {
	c.setClock("2030-03-20T09:00:00+01:00")
	c.grace.connect().must("action", map[string]string{"action": "solution"})
	fixes := c.grace.drillSolution()
	c.grace.restart(true)
	for _, line := range fixes {
		c.grace.run(line)
	}
	c.awaitScore("Grace Murray", weekDrill, "0/1")

	c.desk.click("#assignments-4", "Close")
	c.desk.await(`asked`, "collect everyone's work")
	c.grace.awaitClose()
	c.desk.click("nav", "Roster")
	c.desk.click("#members-2", "Remove")
	c.desk.see("#members-2", "Removed")
	c.desk.inspect("teacher-roster")
	c.desk.click("#members-2", "Restore")
	c.desk.click("nav", "Scores")
	c.desk.see("#scores-2", "0 of 1")
	c.desk.inspect("teacher-scores")
}

func (c *course) exportGrades() {
	export := c.desk.downloaded("#overview", "Export all grades", "grades.csv")
	got := c.columns(export,
		"student", "assignment", "points", "status", "submitted at", "hints", "solutions viewed", "restarts", "copies")
	slices.Sort(got)
	want := []string{
		"<b>Edsger</b>|drill-1||not started||0|0|0|",
		"<b>Edsger</b>|rollout||not started||0|0|0|",
		"<b>Edsger</b>|week||not started||0|0|0|",
		"Grace Murray|drill-1|0|submitted|2030-03-20T09:00:00+01:00|0|1|1|",
		"Grace Murray|rollout|20|collected|2030-03-19T18:00:00+01:00|0|0|0|",
		"Grace Murray|week|1|submitted|2030-03-04T09:00:00+01:00|1|0|0|",
		"Lovelace, Ada|drill-1||not started||0|0|0|",
		"Lovelace, Ada|rollout|19|collected|2030-03-17T18:05:00+01:00|0|0|0|",
		"Lovelace, Ada|week|1|submitted|2030-03-04T09:00:00+01:00|0|0|1|",
	}
	if !slices.Equal(got, want) {
		c.t.Errorf("the export has:\n%s", strings.Join(got, "\n"))
	}
	c.desk.click("nav", "Assignments")
	c.desk.click("#assignments-3", "Fill in a gradebook…")
	c.desk.attach("#roster", "canvas.csv", fmt.Sprintf(canvasExport, "", ""))
	c.desk.inspect("teacher-gradebook")
	filled := c.desk.downloaded("#filling", "Download", "canvas-graded.csv")
	if filled != fmt.Sprintf(canvasExport, "9.5", "10") {
		c.t.Errorf("the gradebook is:\n%s", filled)
	}
	c.desk.see("#report", "<b>Edsger</b>")
}
