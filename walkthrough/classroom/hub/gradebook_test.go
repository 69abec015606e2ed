package hub

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"kuberow/walkthrough/classroom/hub/internal/coursework"
)

func (c *course) fill(route, exported string) (filled, report string) {
	c.t.Helper()
	var response filledGradebook
	check(c.t, json.Unmarshal([]byte(c.must("POST "+route, exported)), &response))
	return string(response.File), response.Report
}

func (c *course) expectFilled(route, exported, want, reported string) {
	c.t.Helper()
	if got, report := c.fill(route, exported); got != want || !strings.Contains(report, reported) {
		c.t.Errorf("%s: got:\n%s%s\nwant:\n%s%s", route, got, report, want, reported)
	}
}

func TestGradebookMatchesTitles(t *testing.T) {
	c := newCourse(t)
	title := c.course.Get(2).Title
	for _, heading := range []string{title + " (502)", "Assignment: " + title + " (Real)", title[len("Lab: "):]} {
		book := "Name," + heading + "\nPoints Possible,10\nAda,%s\n"
		for _, route := range []string{"gradebook", "assignments/2/gradebook"} {
			c.expectFilled(route, fmt.Sprintf(book, ""), fmt.Sprintf(book, "10"), "1 column for 1 of 1")
		}
	}
}

func TestAmbiguousColumnStopsNoOther(t *testing.T) {
	c := newCourse(t)
	c.must("POST assignments/3/students/1/override", `{"points": 1, "maximum": 1}`)
	const book = "Name,rollout (1),rollout (2),lesson-2\nAda,,,%s\n"
	c.expectFilled("gradebook", fmt.Sprintf(book, ""), fmt.Sprintf(book, "1"), "several columns could hold rollout")
	c.rejects("POST assignments/2/gradebook", fmt.Sprintf(book, ""), "; enter one of them under Column")
}

func TestRemovedExerciseGetsNoZeros(t *testing.T) {
	t.Chdir(t.TempDir())
	c := openQuietly(t, Config{}, "2030-04-01T00:00")
	c.must(loadLine, "weeks: [{title: Pods, exercises: [1, 2]}]")
	c.addStudent("Ada")
	c.addStudent("Late")
	c.must("POST students/2/extension", noonOf("2030-04-05"))
	c.must("POST assignments/3/students/2/extension", noonOf("2030-04-05")) // a record, which keeps the assignment
	c.expectEffects(loadLine, "weeks: [{title: Pods, exercises: [1]}]", fmt.Sprintln(2, coursework.KeptUnlisted))
	c.reopen(c.Config)
	c.expectFilled("gradebook?by=week&zeros", "Name\nAda\nLate\n", "Name,Week 1\nAda,0\nLate,\n", "out of 1")
	c.expectEffects(loadLine, "weeks: [{title: Pods, exercises: [1, 2]}]", fmt.Sprintln(2, coursework.Required))
	c.expectFilled("gradebook?by=week&zeros", "Name\nAda\nLate\n", "Name,Week 1\nAda,0\nLate,\n", "out of 2")
}

func TestExcusalSetsAScoreAside(t *testing.T) {
	c := newCourse(t)
	c.must("POST assignments/2/students/1/override", `{"excused": true}`)
	for _, export := range []string{"grades.csv", "assignments/2/grades.csv"} {
		c.exports(export, "Ada", map[string]string{
			"points": "", "status": "excused", "automatic points": "20", "score changed by": "override",
		})
	}
	expect(t, c.as(c.ada, "GET /api/view", ""), 200, `"excused":true`)
	c.must("POST assignments/2/students/1/override", `{}`)
	c.exports("grades.csv", "Ada", map[string]string{"points": "20", "status": "submitted"})
}

func TestExcusedWeekIsReportedAsItIsFilled(t *testing.T) {
	t.Chdir(t.TempDir())
	c := openQuietly(t, Config{}, "2030-03-19T00:00")
	c.must(loadLine, "weeks: [{title: Pods, exercises: [1, 2, rollout]}]")
	for _, name := range []string{"Ada", "Grace"} {
		c.addStudent(name)
	}
	c.must("POST assignments/2/students/1/override", `{"points": 1, "maximum": 1}`)
	c.must("POST assignments/3/students/1/override", `{"excused": true}`)
	c.must("POST assignments/3/students/2/override", `{"excused": true}`)
	const route, book, filled = "gradebook?by=week", "Name\nAda\nGrace\n", "Name,Week 1\nAda,%s\nGrace,\n"
	c.must("POST assignments/4/students/1/override", `{"points": 19, "maximum": 40}`)
	c.expectFilled(route, book, fmt.Sprintf(filled, "11"), "Ada is excused from lesson-2; that week's total is scaled")
	c.expectFilled(route, book, fmt.Sprintf(filled, "11"), "Grace is excused from lesson-2; that cell is unchanged")

	c.must("POST assignments/4/students/1/override", `{}`)
	c.must(loadLine, "weeks: [{title: Pods, exercises: [1, 2, detective]}]") // whose maximum stays unknown here
	c.expectFilled(route, book, fmt.Sprintf(filled, "1"), "Ada is excused from lesson-2; that week's total has only")
}

func TestGradebookInventsNoScore(t *testing.T) {
	t.Chdir(t.TempDir())
	c := openQuietly(t, Config{}, "2030-04-01T00:00")
	c.must(loadLine, "weeks: [{title: Pods, exercises: [1, rollout]}]")
	for _, name := range []string{"Ada", "Grace", "Edsger", "Alan"} {
		c.addStudent(name)
	}
	c.must("POST assignments/2/students/1/override", `{"points": 1, "maximum": 1}`)
	const book = "Name,Week 1: Pods,Grade\nPoints Possible,42,\nAda,%s,\nGrace,,\nEdsger,7,\nAlan,%s,\n"
	empty := fmt.Sprintf(book, "", "")
	c.must("POST assignments/3/students/1/override", `{"points": 15, "maximum": 20}`)
	check(t, c.store(2, 3, []byte("damaged"), false))
	check(t, c.grader.GradePending(c.ctx))
	c.expectFilled("gradebook?by=week", empty, fmt.Sprintf(book, "32", ""), "Grace: the work could not be")
	c.expectFilled("gradebook?by=week&zeros", empty, fmt.Sprintf(book, "32", "0"), `kept "7" for Edsger`)
	c.expectFilled("gradebook", "Name,Grade,End-of-Line Indicator\nAda,,#\n",
		"Name,Grade,lesson-1 Points Grade,rollout Points Grade,End-of-Line Indicator\nAda,,1,15,#\n", "a new column")
}

func TestRosterPreviewShowsAnotherName(t *testing.T) {
	c := newCourse(t)
	c.must("POST roster", "Name,Login\nAda,al\n")
	expect(t, c.asStaff(c.key(), "POST roster?preview", "Name,Login\nAda King,al\n"), 200, `"inFile":"Ada King"`)
	expect(t, c.asStaff(c.key(), "POST roster?preview", "Login\nal\n"), 200, `"otherNames":null`)
}

func TestExcusedStudentIsNotReportedAsMissing(t *testing.T) {
	t.Chdir(t.TempDir())
	c := openQuietly(t, Config{}, "2030-03-19T00:00")
	c.must(loadLine, "weeks: [{title: Pods, exercises: [1, 2]}]")
	for _, name := range []string{"Ada", "Grace", "Alan"} {
		c.addStudent(name)
	}
	expectMissing := func(route string, want ...string) {
		t.Helper()
		_, report := c.fill(route, "Name\nAda\nGrace\nAlan\n")
		_, missing, _ := strings.Cut(report, "no submission found")
		for _, name := range []string{"Ada", "Grace", "Alan"} {
			if strings.Contains(missing, name) != slices.Contains(want, name) {
				t.Errorf("%s: want only %v missing, got:\n%s", route, want, report)
			}
		}
	}
	c.must("POST assignments/2/students/1/override", `{"points": 1, "maximum": 1}`)
	c.must("POST assignments/3/students/1/override", `{"points": 1, "maximum": 1}`)
	c.must("POST assignments/2/students/2/override", `{"excused": true}`)
	expectMissing("assignments/2/gradebook", "Alan")
	for _, route := range []string{"gradebook", "gradebook?by=week"} {
		expectMissing(route, "Grace", "Alan") // she still owes lesson 2
	}
	c.must("POST assignments/3/students/2/override", `{"excused": true}`)
	for _, route := range []string{"gradebook", "gradebook?by=week"} {
		expectMissing(route, "Alan")
	}
}
