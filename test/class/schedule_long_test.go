//go:build linux && class

package class

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
)

// TestWholeSemesterInChromium takes a new teacher's steps, with 100 students. The numbers count the actions.
func TestWholeSemesterInChromium(t *testing.T) {
	roster := "Student,SIS Login ID\n"
	for i := range 100 {
		roster += fmt.Sprintf("Student %03d,s%[1]d\n", i+1)
	}
	h := newHub(t, "--clock-file", "clock", "--max-students", "100")
	h.setClock("2030-08-20T12:00:00Z")
	h.start()                                  // 1
	desk := openTab(t, h.url+"teacher#"+h.key) // 2
	desk.see("#overview", "Nobody has joined")
	desk.click("nav", "Assignments")            // 3
	desk.click("#overview", "Load a schedule…") // 4
	desk.fill("schedule-start", "2030-09-02")   // 5
	desk.see("#changes", "Week 12: Consensus")
	desk.inspect("semester-preview")
	desk.finish("Load")                               // 6
	desk.click("nav", "Roster")                       // 7
	desk.click("#overview", "Import a roster…")       // 8
	desk.attach("#roster-file", "canvas.csv", roster) // 9
	desk.see("#plan", "Will be added: 100")
	desk.finish("Import") // 10
	desk.inspect("semester-roster")

	h.setClock("2030-09-18T12:00:00Z")
	firstWeek := h.scoreThreeWeeks()
	laptop := openTab(t, h.columns(h.teacher.must("teacher/links.csv", nil), "link")[0])
	laptop.see("#this-week", "Week 3")
	laptop.inspect("semester-student")
	desk.click("nav", "Progress")
	desk.inspect("semester-progress")
	desk.click("nav", "Scores")
	desk.see("#scores-1", fmt.Sprint("Student 001\t", firstWeek, "\t"))
	desk.click("#scores-1", "Extend all…")
	desk.fill("all-until", "2030-09-21T12:00")
	desk.inspect("semester-extension")
	desk.finish("Extend")
	laptop.see("#also-open", "(extended)")
	desk.inspect("semester-totals")
	desk.click("#columns", "Week 1")
	desk.see("#scores-1", "19 of 20")
	desk.inspect("semester-week")
	insertBreak(h, desk)

	h.setClock("2030-12-20T12:00:00Z")
	desk.click("nav", "Scores")                           // 1
	desk.click("#scores-section", "Fill in a gradebook…") // 2
	desk.attach("#roster", "canvas.csv", roster)          // 3
	desk.eval(`document.querySelector('#zeros').click()`) // 4
	desk.inspect("semester-gradebook")
	filled := desk.downloaded("#filling", "Download with a column per week", "canvas-graded.csv") // 5
	if got := h.columns(filled, "Week 1", "Week 12"); got[0] != fmt.Sprint(firstWeek, "|0") || got[99] != "0|0" {
		t.Errorf("the gradebook is:\n%s", filled)
	}
	desk.see("#report", "12 columns for 100 of 100 students")
}

// scoreThreeWeeks leaves out the last student. It returns the first student's points in week 1.
func (h *hub) scoreThreeWeeks() (firstWeek int) {
	var class struct {
		Assignments []struct{ Kind string }
		Groups      []struct{ Assignments []int }
	}
	check(h.t, json.Unmarshal([]byte(h.teacher.must("teacher/class", nil)), &class))
	for week, group := range class.Groups[:3] {
		for _, id := range group.Assignments {
			for student := 1; student < 100; student++ {
				score := map[string]int{"points": min(1, (student+id)%5), "maximum": 1}
				if class.Assignments[id-1].Kind == "lab" {
					score = map[string]int{"points": 20 - student%9, "maximum": 20}
				}
				h.teacher.must(fmt.Sprintf("teacher/assignments/%d/students/%d/override", id, student), score)
				if week == 0 && student == 1 {
					firstWeek += score["points"]
				}
			}
		}
	}
	return firstWeek
}

func insertBreak(h *hub, desk *tab) {
	desk.click("nav", "Assignments")
	desk.inspect("semester-assignments")
	desk.click("#overview", "Load a schedule…")
	desk.see("#schedule-summary", "This concerns 0 of")
	desk.fill("schedule-source", "file")
	desk.attach("#schedule-file", "wrong.yaml", "weeks:\n- titel: Pods\n")
	desk.see("#loading", `line 2: unknown field "titel"`)
	const week = "- title: Operators"
	edited := strings.Replace(h.kuberow("class", "schedule", "semester"), week, "- break: Holidays\n"+week, 1)
	desk.attach("#schedule-file", "course.yaml", edited)
	desk.see("#changes", "Before: opens")
	desk.eval(`document.querySelector('#loading details').open = true`)
	desk.inspect("semester-edit")
	desk.finish("Load")
}
