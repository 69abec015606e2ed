package hub

import (
	"context"
	"encoding/csv"
	"fmt"
	"io"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"kuberow/walkthrough/classroom/hub/internal/classdb"
	"kuberow/walkthrough/classroom/hub/internal/signin"
	"kuberow/walkthrough/classroom/lab"
)

// The grader runs this program for each submission.
func TestMain(m *testing.M) {
	if !slices.Equal(os.Args[1:], lab.JudgeCommand) {
		os.Exit(m.Run())
	}
	if err := lab.Judge(context.Background(), os.Stdin, os.Stdout); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

// course is the class of released_test.go with a movable clock. Assignment 2 is the lab, in which Ada has 20 of 20.
// Nothing is collected or graded until a test asks for it.
type course struct {
	*hub
	t          *testing.T
	clock      atomic.Int64
	ada, grace *student
}

func newCourse(t *testing.T) *course {
	packed, err := os.ReadFile("testdata/class-d4a9d98.db.gz")
	check(t, err)
	path := filepath.Join(t.TempDir(), "class.db")
	check(t, os.WriteFile(path, gunzip(t, packed), 0o600))
	c := &course{t: t}
	c.setTime("2030-03-01T12:00")
	c.hub, err = openWithoutEngine(t.Context(), Config{
		File: path, MaxStudents: 6, Log: io.Discard, URL: &url.URL{Scheme: "https", Host: "example.org", Path: "/k8s/"},
		Clock: func() time.Time { return time.Unix(c.clock.Load(), 0) },
	})
	check(t, err)
	t.Cleanup(func() {
		c.workers.Wait()
		check(t, c.db.Close())
	})
	c.ada = c.student(1)
	c.grace = c.student(2)
	return c
}

// skipMarks spares a test that looks for no copies a run of the grader, which would read Ada's released submission
// again for its marks.
func (c *course) skipMarks() *course {
	c.db.SQLForTests().MustExec(`UPDATE submission_detail SET marks = '[]'`)
	return c
}

// store adds a submission, as a workspace does.
func (c *course) store(student, assignment int64, file []byte, collected bool) error {
	return c.db.Submissions.Add(classdb.Pair{Student: student, Assignment: assignment}, collected, file)
}

func (c *course) setTime(utc string) {
	now, err := classdb.ParseLocalTime(utc, "UTC")
	check(c.t, err)
	c.clock.Store(now)
}

// asStaff takes a line such as "GET class".
func (c *course) asStaff(key, line, body string) *httptest.ResponseRecorder {
	return c.send(strings.Replace(line, " ", " /api/teacher/", 1), body, c.cookie(signin.Teacher, key)...)
}

func (c *course) must(line, body string) string {
	c.t.Helper()
	w := c.asStaff(c.key(), line, body)
	if w.Code != 200 {
		c.t.Fatalf("%s: %d %s", line, w.Code, w.Body)
	}
	return w.Body.String()
}

func (c *course) rejects(line, body, reason string) {
	c.t.Helper()
	expect(c.t, c.asStaff(c.key(), line, body), 400, reason)
}

func (c *course) as(s *student, line, body string) *httptest.ResponseRecorder {
	return c.send(line, body, c.cookie(signin.Student, s.currentKey())...)
}

// exports compares columns of a student's first row in a CSV file.
func (c *course) exports(path, student string, want map[string]string) {
	c.t.Helper()
	rows, err := csv.NewReader(strings.NewReader(c.must("GET "+path, ""))).ReadAll()
	check(c.t, err)
	i := slices.IndexFunc(rows, func(row []string) bool { return row[0] == student })
	if i < 0 {
		c.t.Fatalf("%s lacks %s: %q", path, student, rows)
	}
	for heading, value := range want {
		if got := rows[i][slices.Index(rows[0], heading)]; got != value {
			c.t.Errorf("%s, %s, %s: got %q, want %q", path, student, heading, got, value)
		}
	}
}
