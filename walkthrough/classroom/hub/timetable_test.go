package hub

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"kuberow/walkthrough/classroom/hub/internal/coursework"
	"kuberow/walkthrough/manual"
)

var repository, _ = filepath.Abs("../../..")

// openQuietly opens a class with a movable clock, which nothing collects or grades in the background.
func openQuietly(t *testing.T, command Config, utc string) *course {
	t.Helper()
	manual.Register(os.DirFS(repository))
	c := &course{t: t}
	c.setTime(utc)
	command.File = "class.db"
	command.MaxStudents = 20
	command.URL = &url.URL{Scheme: "https", Host: "example.org"}
	command.Clock = func() time.Time { return time.Unix(c.clock.Load(), 0) }
	c.reopen(command)
	t.Cleanup(func() { check(t, c.db.Close()) })
	return c
}

func (c *course) reopen(command Config) {
	c.t.Helper()
	if c.hub != nil {
		check(c.t, c.db.Close())
	}
	command.Log = new(strings.Builder)
	h, err := openWithoutEngine(c.t.Context(), command)
	check(c.t, err)
	c.hub = h
	check(c.t, h.course.AssignWaiting(h.ctx, h.arguments))
}

// addStudent stops the student's loop, which would need an engine.
func (c *course) addStudent(name string) *student {
	var cancel context.CancelFunc
	c.ctx, cancel = context.WithCancel(c.t.Context())
	s, err := c.enroll(name, "")
	cancel()
	check(c.t, err)
	c.workers.Wait()
	c.ctx = c.t.Context()
	return s
}

const loadLine = "POST schedule?start=2030-03-18&timeZone=Europe/Berlin"

func (c *course) expectEffects(line, schedule, want string) {
	c.t.Helper()
	var response struct{ Changes []coursework.Change }
	check(c.t, json.Unmarshal([]byte(c.must(line, schedule)), &response))
	got := ""
	for _, change := range response.Changes {
		if change.Effect != coursework.Unaffected {
			got += fmt.Sprintln(change.After.Name, change.Effect)
		}
	}
	if got != want {
		c.t.Errorf("got:\n%swant:\n%s", got, want)
	}
}

func TestBuiltInSchedulesLoad(t *testing.T) {
	for name, want := range map[string]string{
		"semester": "split, 31, 32, 33): new; due 2030-11-24T23:59:00+01:00",
		"workshop": "(detective): new; due when you close it",
	} {
		t.Chdir(t.TempDir())
		command := Config{Schedule: name, Start: "2030-09-02", TimeZone: "Europe/Berlin"}
		openQuietly(t, command, "2030-08-01T00:00").logged(want)
	}
}

func TestScheduleWithAMistakeAssignsNothing(t *testing.T) {
	page, err := os.ReadFile("../../../docs/class-reference.md")
	check(t, err)
	example := regexp.MustCompile("```yaml\n([^`]*)").FindStringSubmatch(string(page))[1]
	t.Chdir(t.TempDir())
	c := openQuietly(t, Config{}, "2030-03-01T00:00")
	for _, mistake := range []struct{ from, to, want string }{
		{"Sunday 11:59 PM", "day 14 2:30", "line 2: 2030-03-31T02:30 does not exist"},
		{"1-keys", "kubernetes.io", "line 6: a reading's link"},
		{"- 7", "- 999", "line 12: lesson 999 not found"},
		{"- 7", "- lesson-2", "line 12: lesson 2 is already in line 8"},
		{"- 7", "- " + writeLab(t, "./own", "Own"), `line 12: "./own" is no built-in`},
		{"day 10 17:00", "8:00", "line 13: the exercise would open at 2030-04-01T09:00 (line 1)"},
		{"due: day 10 17:00", "examMinutes: 5", "line 13: only a lab of your own"},
	} {
		c.rejects(loadLine, strings.Replace(example, mistake.from, mistake.to, 1), mistake.want)
	}
	c.reopen(c.Config)
	c.expectEffects(loadLine, example, "1 new\n2 new\nrollout new\n7 new\nrepair new\n")
	expect(t, c.as(c.addStudent("Ada"), "GET /api/view", ""), 200, `"link":"docs/1-keys.html"`)
}

func TestEditedScheduleKeepsWhatTheStaffChanged(t *testing.T) {
	t.Chdir(t.TempDir())
	const first = "weeks: [{title: A, exercises: [1, 2, 3, 4, 5, 6]}]"
	check(t, os.WriteFile("plan.yaml", []byte(first), 0o600))
	c := openQuietly(t, Config{Schedule: "plan.yaml", Start: "2030-03-18", TimeZone: "UTC"}, "2030-03-19T00:00")
	c.addStudent("Ada")
	c.must("POST assignments/3/settings", `{"due": "2030-05-01T12:00"}`)
	c.must("POST assignments/4/open", "false")
	c.must("POST assignments/5/open", "false")
	c.must("POST assignments/5/delete", "")
	c.must("POST assignments/6/students/1/override", `{"points": 1, "maximum": 1}`)

	const edited = "weeks: [{break: B}, {title: A, exercises: [1, 2, 3, 4, 7]}]"
	kept := fmt.Sprintf("2 %s\n3 %s\n4 %s\n", coursework.KeptSettings, coursework.KeptClosed, coursework.KeptDeleted)
	want := fmt.Sprintf("1 rescheduled\n%s7 new\n5 %s\n6 %s\n", kept, coursework.KeptUnlisted, coursework.Withdrawn)
	c.expectEffects(loadLine+"&preview", edited, want)
	c.expectEffects(loadLine, edited, want)

	check(t, os.WriteFile("plan.yaml", []byte("# a comment is no change\n"+first), 0o600))
	c.reopen(c.Config)
	check(t, os.WriteFile("plan.yaml", []byte(strings.Replace(first, "A", "Renamed", 1)), 0o600))
	c.reopen(c.Config) // the file lacks the page's edits, so it is not loaded
	c.expectEffects(loadLine, strings.Replace(edited, "7", "6, 7", 1), kept+"6 restored\n")
	c.exports("assignments/6/grades.csv", "Ada", map[string]string{"points": "1"})
}

func TestScheduledFolderIsCorrectedLikeAnArgument(t *testing.T) {
	t.Chdir(t.TempDir())
	writeLab(t, "course/own", "First")
	const plan = "weeks: [{title: A, exercises: [./own]}]"
	check(t, os.WriteFile("course/plan.yaml", []byte(plan), 0o600))
	command := Config{Schedule: "course/plan.yaml", Start: "2030-03-18", TimeZone: "Europe/Berlin"}
	c := openQuietly(t, command, "2030-03-19T00:00")
	writeLab(t, "course/own", "Edited")
	c.reopen(c.Config)
	expect(t, c.asStaff(c.key(), "GET class", ""), 200, "Lab: Edited")
	expect(t, c.upload(writeLab(t, "laptop/own", "Uploaded")), 200, "")
	c.reopen(c.Config)
	c.expectEffects(loadLine, plan, "")
	expect(t, c.asStaff(c.key(), "GET class", ""), 200, "Lab: Uploaded")
}

func TestReleasedClassAdoptsASchedule(t *testing.T) {
	c := newCourse(t)
	c.expectEffects(loadLine, "weeks: [{title: A, exercises: [1, rollout]}]",
		"1 new\nrollout rescheduled; 1 student is working on it, and must wait until it opens again\n")
	c.exports("grades.csv", "Ada", map[string]string{"points": "20", "due at": "2030-03-24T23:59:00+01:00"})
}

func TestZoneAbbreviationNamesItsRegion(t *testing.T) {
	t.Chdir(t.TempDir())
	c := openQuietly(t, Config{Schedule: "workshop", Start: "2030-09-02", TimeZone: "EST"}, "2030-08-01T00:00")
	for range 2 {
		c.logged("use the zone America/New_York")
		if a := c.course.Get(2); a.FormatTime(a.OpensAt) != "2030-09-02T09:00:00-05:00" {
			t.Errorf("the first lesson opens at %s", a.FormatTime(a.OpensAt))
		}
		c.reopen(c.Config)
	}
	c.rejects("POST schedule?start=2030-09-02&timeZone=PST", "weeks: [{title: A}]", "America/Los_Angeles")
}

func TestAmbiguousScheduleWarnsAndKeepsItsDates(t *testing.T) {
	t.Chdir(t.TempDir())
	const plan = "due: 23:59\nweeks: [{title: A, exercises: [1]}, {break: 10 days}, {title: B, exercises: [2]}]"
	check(t, os.WriteFile("plan.yaml", []byte(plan), 0o600))
	c := openQuietly(t, Config{Schedule: "plan.yaml", Start: "2030-03-18", TimeZone: "UTC"}, "2030-03-01T00:00")
	for _, warning := range []string{
		"line 1: 23:59 alone means the week's first day, Monday, March 18, but with AM or PM it would mean Sunday, March 24",
		"ends on Sunday, March 31, not on Wednesday, April 3",
	} {
		c.logged(warning)
		expect(t, c.asStaff(c.key(), loadLine+"&preview", plan), 200, warning)
		c.reopen(c.Config) // an unchanged file is not loaded again, but its warnings are repeated
	}
	if a := c.course.Get(3); a.FormatTime(a.DueAt) != "2030-04-01T23:59:00Z" {
		t.Errorf("lesson 2 is due at %s", a.FormatTime(a.DueAt))
	}
}

func TestStudentsSeeBreaks(t *testing.T) {
	t.Chdir(t.TempDir())
	c := openQuietly(t, Config{}, "2030-03-01T00:00")
	const plan = "weeks: [{title: A, exercises: [1]}, {break: 2 weeks}, {title: B, exercises: [2]}]"
	expect(t, c.asStaff(c.key(), loadLine, plan), 200, "lasts from Monday, March 25 to Sunday, April 7")
	start := time.Date(2030, 3, 24, 23, 0, 0, 0, time.UTC).Unix()
	end := time.Date(2030, 4, 7, 22, 0, 0, 0, time.UTC).Unix()
	want := fmt.Sprintf(`{"title":"2 weeks","startsAt":%d,"endsAt":%d}`, start, end)
	expect(t, c.as(c.addStudent("Ada"), "GET /api/view", ""), 200, want)
}

func TestPreviewCountsTheStudentsWhoMustWait(t *testing.T) {
	t.Chdir(t.TempDir())
	c := openQuietly(t, Config{}, "2030-03-19T00:00")
	c.must(loadLine, "weeks: [{title: A, exercises: [1, 2, 3]}]")
	ada := c.addStudent("Ada")
	grace := c.addStudent("Grace")
	c.addStudent("Alan")
	check(t, errors.Join(ada.MarkStarted(2), grace.MarkStarted(2), ada.MarkStarted(3)))
	const later = "weeks: [{break: B}, {title: A, exercises: [1, 2, 3]}]"
	const one = "1 student is working on it, and must wait until it opens again"
	c.expectEffects(loadLine+"&preview", later,
		"1 rescheduled; 2 students are working on it, and must wait until it opens again\n"+
			"2 rescheduled; "+one+"\n3 rescheduled\n")
	c.expectEffects(loadLine+"&preview", "due: Friday 17:00\nweeks: [{title: A, exercises: [1, 2, 3]}]",
		"1 rescheduled\n2 rescheduled\n3 rescheduled\n")

	// After the due date, only a student with an extension is still working.
	c.must("POST assignments/2/students/2/extension", noonOf("2030-04-20"))
	c.setTime("2030-03-26T00:00")
	c.expectEffects(loadLine+"&preview", strings.Replace(later, "B", "2 weeks", 1),
		fmt.Sprintf("1 %s; %s\n2 %[1]s\n3 %[1]s\n", coursework.Reopens, one))
}
