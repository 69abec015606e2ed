package hub

import (
	"os"
	"strings"
	"testing"
)

// The c5f1393 binary hosted this class with "./store --exam ./midterm --time-limit 90m", from the folders beside it.
// Ada got 4 of 10 for each, and the teacher uploaded corrections that made that 7. The teacher closed the homework.
// Ada's exam began at 10:00, and was running when the hub was stopped. Its keys were never used for anything else.
func TestReleasedClassKeepsItsCorrections(t *testing.T) {
	packed, err := os.ReadFile("testdata/class-c5f1393.db.gz")
	check(t, err)
	dir := t.TempDir()
	check(t, os.CopyFS(dir, os.DirFS("testdata/class-c5f1393")))
	t.Chdir(dir)
	check(t, os.WriteFile("class.db", gunzip(t, packed), 0o600))
	command := Config{Assign: []string{"./store"}, Exams: []string{"./midterm"}, ExamMinutes: new(int64(90))}
	for range 2 {
		session(t, command, func(c *course) {
			c.logged("differs in grade.sql; upload it")
			c.exports("assignments/2/grades.csv", "Ada", map[string]string{"points": "7", "score changed by": ""})
			c.exports("assignments/3/grades.csv", "Ada", map[string]string{
				"points": "7", "started at": "2030-03-01T10:00:00Z", "due at": "2030-03-01T11:30:00Z",
			})
			if exam := c.course.Get(3); !exam.Exam || exam.Released || c.course.Get(2).Open {
				t.Errorf("the settings have changed: %s", c.must("GET class", ""))
			}
		})
	}

	replaceInFile(t, "store/grade.sql", "4), ('second', 6", "9), ('second', 1")
	session(t, command, func(c *course) {
		c.exports("grades.csv", "Ada", map[string]string{"points": "7"})
		expect(t, c.upload("store"), 200, "")
		check(t, c.grader.GradePending(c.ctx))
		c.logged("replacing store changed 1 score\n")
		c.exports("grades.csv", "Ada", map[string]string{"points": "9", "score changed by": "correction"})
	})
}

// The 5bcec07 binary hosted the same folders. Ada got 4 of 10 for each, and an upload corrected the homework to 7.
// The teacher also uploaded and deleted the assignment "spare". The exam was running when the hub was stopped.
func TestReleasedClassKeepsItsScoreHistory(t *testing.T) {
	packed, err := os.ReadFile("testdata/class-5bcec07.db.gz")
	check(t, err)
	dir := t.TempDir()
	check(t, os.CopyFS(dir, os.DirFS("testdata/class-c5f1393")))
	t.Chdir(dir)
	check(t, os.WriteFile("class.db", gunzip(t, packed), 0o600))
	command := Config{Assign: []string{"./store"}, Exams: []string{"./midterm"}, ExamMinutes: new(int64(90))}
	session(t, command, func(c *course) {
		c.exports("assignments/2/grades.csv", "Ada", map[string]string{
			"points": "7", "score changed by": "correction", "score changed at": "2030-03-01T10:00:00Z",
		})
		c.exports("assignments/3/grades.csv", "Ada", map[string]string{
			"points": "4", "score changed by": "submission", "due at": "2030-03-01T11:30:00Z",
		})
		if class := c.must("GET class", ""); strings.Contains(class, "spare") {
			t.Errorf("the deleted assignment is back: %s", class)
		}
	})
}

// The 768a19b binary hosted the same folders, with the same work and correction. The teacher added an assistant, and
// downloaded this backup while Ada's exam was running.
func TestReleasedBackupOpens(t *testing.T) {
	packed, err := os.ReadFile("testdata/class-768a19b.db.gz")
	check(t, err)
	t.Chdir(t.TempDir())
	check(t, os.WriteFile("class.db", gunzip(t, packed), 0o600))
	session(t, Config{}, func(c *course) {
		c.logged("this is a backup")
		c.exports("assignments/2/grades.csv", "Ada", map[string]string{"points": "7", "score changed by": "correction"})
		c.exports("assignments/3/grades.csv", "Ada", map[string]string{"points": "4", "due at": "2030-03-01T11:30:00Z"})
		expect(t, c.asStaff(c.gate.Staff()[1].Key, "GET class", ""), 200, "Tess")
	})
}

// The c39096b binary hosted this class with the command below, and read the break in plan.yaml as one week. The teacher
// imported Ada and gave her a point for lesson 1. Its keys were never used for anything else.
func TestReleasedScheduleKeepsItsDeadlines(t *testing.T) {
	packed, err := os.ReadFile("testdata/class-c39096b-break.db.gz")
	check(t, err)
	t.Chdir(t.TempDir())
	check(t, os.WriteFile("class.db", gunzip(t, packed), 0o600))
	const plan = "weeks:\n- {title: A, exercises: [1]}\n- break: 2 weeks\n- {title: B, exercises: [2]}\n"
	check(t, os.WriteFile("plan.yaml", []byte(plan), 0o600))
	session(t, Config{Schedule: "plan.yaml", Start: "2030-09-02", TimeZone: "EST"}, func(c *course) {
		check(t, c.course.AssignWaiting(c.ctx, c.arguments))
		c.logged("the class keeps those that it has")
		c.exports("grades.csv", "Ada", map[string]string{"points": "1", "due at": "2030-09-08T23:59:00-05:00"})
		if a := c.course.Get(3); a.FormatTime(a.DueAt) != "2030-09-22T23:59:00-05:00" {
			t.Errorf("lesson 2 is due at %s", a.FormatTime(a.DueAt))
		}
	})
}
