package hub

import (
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"kuberow/walkthrough/classroom/hub/internal/classdb"
	"kuberow/walkthrough/classroom/hub/internal/signin"
)

const graceAsked = "What is a ReplicaSet?" // in the class of newCourse

func replyForm(text, question string) string {
	form, _ := json.Marshal(map[string]string{"text": text, "question": question})
	return string(form)
}

// helpOf returns what a student's page gets.
func (c *course) helpOf(s *student) (waiting bool, replies []classdb.Reply) {
	c.t.Helper()
	var v struct {
		Waiting bool
		Replies []classdb.Reply
	}
	check(c.t, json.Unmarshal(c.as(s, "GET /api/view", "").Body.Bytes(), &v))
	return v.Waiting, v.Replies
}

func TestReplyIsStoredUnchangedAndEndsTheRequest(t *testing.T) {
	c := newCourse(t)
	c.must("POST assistants", `{"name": "Tess"}`)
	_, changed := c.viewOf(c.grace)
	const text = "  <script>alert(1)</script> &amp; 'x'\n\tZoë\u00a0👩‍🏫"
	expect(t, c.asStaff(c.gate.Staff()[1].Key, "POST students/2/replies", replyForm(text, graceAsked)), 200, "")
	select {
	case <-changed:
	default:
		t.Error("the student's sockets were not notified")
	}
	want := []classdb.Reply{{ID: 1, At: c.now(), Author: "Tess", Question: graceAsked, Text: text}}
	if waiting, got := c.helpOf(c.grace); waiting || !slices.Equal(got, want) {
		t.Errorf("got waiting %t and %+v, want %+v", waiting, got, want)
	}
	expect(t, c.asStaff(c.key(), "GET class", ""), 200, `"replies":1,"unread":1`)

	c.must("POST students/2/replies", replyForm("One more thing.", ""))
	expect(t, c.as(c.grace, "POST /api/replies/1/read", "{}"), 200, "")
	if _, got := c.helpOf(c.grace); len(got) != 1 || got[0].Text != "One more thing." {
		t.Errorf("after the first was read, the page gets %+v", got)
	}
	expect(t, c.asStaff(c.key(), "GET class", ""), 200, `"replies":2,"unread":1`)
	expect(t, c.asStaff(c.key(), "GET students/2/replies", ""), 200, `"read":true`)
	expect(t, c.as(c.grace, "GET /api/replies", ""), 200, `"read":true`)
}

func TestReplyLeavesANewerQuestionWaiting(t *testing.T) {
	c := newCourse(t)
	expect(t, c.as(c.grace, "POST /api/help", `{"waiting": true, "question": "And a Job?"}`), 200, "")
	c.must("POST students/2/replies", replyForm("It keeps pods running.", graceAsked))
	if waiting, got := c.helpOf(c.grace); !waiting || len(got) != 1 || got[0].Question != graceAsked {
		t.Errorf("got waiting %t and %+v", waiting, got)
	}
	expect(t, c.asStaff(c.key(), "GET class", ""), 200, "And a Job?")
}

func TestInvalidReplyChangesNothing(t *testing.T) {
	c := newCourse(t)
	c.rejects("POST students/2/replies", replyForm(" \n", graceAsked), "the reply is empty")
	c.rejects("POST students/2/replies", replyForm(strings.Repeat("é", 2001), graceAsked), "the limit is 2000")
	expect(t, c.asStaff(c.key(), "POST students/9/replies", replyForm("Hello", "")), 404, "")
	if waiting, got := c.helpOf(c.grace); !waiting || len(got) != 0 {
		t.Errorf("got waiting %t and %+v", waiting, got)
	}
	c.must("POST students/2/replies", replyForm(strings.Repeat("é", 2000), graceAsked))
}

func TestOnlyItsStudentAndTheStaffGetAReply(t *testing.T) {
	c := newCourse(t)
	const secret = "for-Grace-only"
	c.must("POST students/2/replies", replyForm(secret, graceAsked))
	lines := []string{
		"GET /", "GET /teacher", "GET /api/me", "GET /api/view", "GET /api/view?student=2", "GET /api/grades",
		"GET /api/socket", "GET /api/files", "GET /api/file", "GET /api/replies", "GET /api/replies?student=2",
		"POST /api/replies/1/read", "POST /api/help", "POST /api/action", "POST /api/draft",
		"GET /ripple/" + c.grace.token + "/", "GET /ripple/" + c.grace.token + "/state",
	}
	staffLines := slices.Concat(teacherOnlyRoutes, assistantRoutes, []string{"GET students/2/replies"})
	for _, line := range staffLines {
		lines = append(lines, strings.Replace(line, " ", " /api/teacher/", 1))
	}
	key := c.ada.currentKey()
	for _, line := range lines {
		for _, cookie := range [][]string{nil, c.cookie(signin.Student, key), c.cookie(signin.Teacher, key)} {
			if w := c.send(line, `{"student": 2}`, cookie...); strings.Contains(w.Body.String(), secret) {
				t.Errorf("%s with %q reveals the reply", line, cookie)
			}
		}
	}
	if sent, _ := c.viewOf(c.ada); strings.Contains(fmt.Sprint(sent), secret) { // as her socket would send it
		t.Error("Ada's view has the reply")
	}
	expect(t, c.as(c.grace, "GET /api/view", ""), 200, secret) // Ada has not marked it as read either

	c.must("POST students/2/remove", "")
	c.must("POST students/2/delete", "")
	var left int
	check(t, c.db.SQLForTests().Get(&left, `SELECT count(*) FROM help_reply`))
	if left != 0 {
		t.Errorf("deleting the student left %d replies", left)
	}
}

// The f26ae011 binary hosted the lab rollout and lesson 2. The teacher imported Ada and Zoë, added an assistant, and
// gave Ada a score with a comment. Zoë worked on the lab, and asked for help. The CSV file beside the class is what
// that binary exported. VACUUM removed the free pages. Its keys were never used for anything else.
func TestReleasedClassOpensWholeAndKeepsAReply(t *testing.T) {
	packed, err := os.ReadFile("testdata/class-f26ae011.db.gz")
	check(t, err)
	exported, err := os.ReadFile("testdata/class-f26ae011-grades.csv")
	check(t, err)
	t.Chdir(t.TempDir())
	check(t, os.WriteFile("class.db", gunzip(t, packed), 0o600))
	check(t, os.WriteFile("released.db", gunzip(t, packed), 0o600))
	const question = "Why is my pod Pending?"
	session(t, Config{}, func(c *course) {
		c.expectRowsOf("released.db")
		if got := c.must("GET grades.csv", ""); got != string(exported) {
			t.Errorf("the export is:\n%swant:\n%s", got, exported)
		}
		expect(t, c.asStaff(c.gate.Staff()[1].Key, "GET class", ""), 200, question)
		c.must("POST students/2/replies", replyForm("Describe it.", question))
	})
	session(t, Config{}, func(c *course) {
		if waiting, got := c.helpOf(c.student(2)); waiting || len(got) != 1 || got[0].Text != "Describe it." {
			t.Errorf("after a restart, got waiting %t and %+v", waiting, got)
		}
	})
}

// expectRowsOf compares each table of another file with the class's, except for the row that records the file's path.
func (c *course) expectRowsOf(path string) {
	c.t.Helper()
	c.db.SQLForTests().MustExec(`ATTACH ? AS released`, path)
	defer c.db.SQLForTests().MustExec(`DETACH released`)
	var tables []string
	check(c.t, c.db.SQLForTests().Select(&tables,
		`SELECT name FROM released.sqlite_schema WHERE type = 'table' AND name <> 'class'`))
	if len(tables) < 20 {
		c.t.Fatalf("%s has only the tables %q", path, tables)
	}
	for _, table := range tables {
		var lost int
		const query = `SELECT count(*) FROM (SELECT * FROM released.%[1]s EXCEPT SELECT * FROM main.%[1]s)`
		check(c.t, c.db.SQLForTests().Get(&lost, fmt.Sprintf(query, table)))
		if lost != 0 {
			c.t.Errorf("%d rows of %s have changed", lost, table)
		}
	}
}
