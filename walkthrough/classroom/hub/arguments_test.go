package hub

import (
	"fmt"
	"io"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"kuberow/walkthrough/classroom/hub/internal/coursework"
	"kuberow/walkthrough/classroom/lab"
)

// session opens the class in the working directory as Serve does, grades what is pending, and calls use.
func session(t *testing.T, command Config, use func(*course)) {
	t.Helper()
	command.File = "class.db"
	command.Log = new(strings.Builder)
	command.URL = &url.URL{Scheme: "https", Host: "example.org"}
	command.Clock = func() time.Time { return time.Date(2030, 3, 1, 10, 30, 0, 0, time.UTC) }
	h, err := openWithoutEngine(t.Context(), command)
	check(t, err)
	defer func() { check(t, h.db.Close()) }()
	check(t, h.course.AssignWaiting(h.ctx, h.arguments))
	check(t, h.grader.GradePending(h.ctx))
	use(&course{hub: h, t: t})
}

func (c *course) logged(want string) {
	c.t.Helper()
	if log := fmt.Sprint(c.Log); !strings.Contains(log, want) {
		c.t.Errorf("the log lacks %q:\n%s", want, log)
	}
}

func (c *course) upload(dir string) *httptest.ResponseRecorder {
	return c.asStaff(c.key(), "POST assignments?settings={}&name="+filepath.Base(dir)+".zip", string(zipOf(c.t, dir)))
}

func writeLab(t *testing.T, dir, title string) string {
	t.Helper()
	check(t, os.RemoveAll(dir))
	check(t, lab.New(dir))
	replaceInFile(t, filepath.Join(dir, "task.md"), "Fix a Service", title)
	return dir
}

func expectTitles(t *testing.T, argument, want string) {
	t.Helper()
	session(t, Config{Assign: []string{argument}}, func(c *course) {
		var got []string
		for _, a := range c.course.Graded() {
			got = append(got, a.Title)
		}
		if strings.Join(got, ", ") != want {
			t.Errorf("%s: got %q, want %q; the log:\n%s", argument, got, want, c.Log)
		}
	})
}

func TestOnlyAChangedArgumentReplaces(t *testing.T) {
	t.Chdir(t.TempDir())
	session(t, Config{Assign: []string{writeLab(t, "old/week", "First")}}, func(c *course) {
		expect(t, c.upload(writeLab(t, "laptop/week", "Uploaded")), 200, "")
	})
	expectTitles(t, "old/week", "Lab: Uploaded")
	for _, name := range []string{".DS_Store", ".grade.sql.swp", "task.md~"} {
		check(t, os.WriteFile(filepath.Join("old/week", name), nil, 0o600))
	}
	expectTitles(t, "./old/week/", "Lab: Uploaded")
	check(t, os.Rename("old", "moved"))
	expectTitles(t, "moved/week", "Lab: Uploaded")
	expectTitles(t, writeLab(t, "moved/week", "Conflicting"), "Lab: Uploaded")
	expectTitles(t, writeLab(t, "moved/week", "Uploaded"), "Lab: Uploaded")
	expectTitles(t, writeLab(t, "moved/week", "Edited"), "Lab: Edited")
	expectTitles(t, writeLab(t, "moved/week", "First"), "Lab: First")

	session(t, Config{}, func(c *course) {
		c.must("POST assignments/2/open", "false")
		c.must("POST assignments/2/delete", "")
	})
	expectTitles(t, "moved/week", "")
}

func appendLine(t *testing.T, path string) {
	t.Helper()
	f, err := os.OpenFile(path, os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o600)
	check(t, err)
	_, err = f.WriteString("\n-- edited\n")
	check(t, err)
	check(t, f.Close())
}

// expectFiles starts the class with an argument. The assignment must then have the files of the folder want.
func expectFiles(t *testing.T, argument, want, log string) {
	t.Helper()
	folder, err := coursework.Parse(t.Context(), want)
	check(t, err)
	session(t, Config{Assign: []string{argument}}, func(c *course) {
		if c.course.Get(2).LabVersion() != folder.LabVersion() {
			t.Errorf("%s: the assignment differs from %s; the log:\n%s", argument, want, c.Log)
		}
		c.logged(log)
	})
}

func TestUploadStaysUntilTheFolderHasIt(t *testing.T) {
	for file, correct := range map[string]func(*testing.T, string){
		"grade.sql":   appendLine,
		"added.txt":   appendLine,
		"removed.txt": func(t *testing.T, path string) { check(t, os.Remove(path)) },
	} {
		t.Run(file, func(t *testing.T) {
			t.Chdir(t.TempDir())
			for _, dir := range []string{"week", "laptop/week"} {
				appendLine(t, writeLab(t, dir, "Pods")+"/removed.txt")
			}
			correct(t, "laptop/week/"+file)
			session(t, Config{Assign: []string{"week"}}, func(c *course) {
				expect(t, c.upload("laptop/week"), 200, "")
			})
			for _, unrelated := range []string{"week.zip", "grades.csv", "solution.md"} {
				appendLine(t, "week/"+unrelated)
				expectFiles(t, "week", "laptop/week", "lacks its changes to "+file+"; copy them")
			}
			correct(t, "week/"+file)
			expectFiles(t, "week", "week", "replacing week")
		})
	}
}

func TestAssignmentOfAnEarlierHubStays(t *testing.T) {
	t.Chdir(t.TempDir())
	session(t, Config{Assign: []string{writeLab(t, "week", "First")}}, func(c *course) {
		expect(t, c.upload(writeLab(t, "laptop/week", "Uploaded")), 200, "")
		c.db.SQLForTests().MustExec(`DROP TABLE assignment_origin; DELETE FROM assignment_correction`)
	})
	for range 2 {
		expectFiles(t, "week", "laptop/week", "upload it")
		appendLine(t, "week/grades.csv")
	}
}

func TestNamesakeIsNoCorrectionButAMovedFolderIs(t *testing.T) {
	root := t.TempDir()
	for _, dir := range []string{"class/1/week", "class/2/week"} {
		writeLab(t, filepath.Join(root, dir), "Pods")
	}
	t.Chdir(filepath.Join(root, "class"))
	expectFiles(t, "1/week", "1/week", "")
	for range 2 {
		appendLine(t, "2/week/grade.sql")
		expectFiles(t, "2/week", "1/week", "rename it")
	}
	t.Chdir(root)
	check(t, os.Rename("class", "moved"))
	t.Chdir(filepath.Join(root, "moved"))
	appendLine(t, "1/week/grade.sql")
	expectFiles(t, "1/week", "1/week", "replacing week")
}

func TestClashOfNamesIsRejected(t *testing.T) {
	t.Chdir(t.TempDir())
	pods := writeLab(t, "1/week", "Pods")
	services := writeLab(t, "2/week", "Services")
	expectTitles(t, pods, "Lab: Pods")
	for want, arguments := range map[string][]string{
		"1/week and 2/week would both be":  {pods, services},
		`2/week would replace "Lab: Pods"`: {"lesson-2", services},
	} {
		_, err := openWithoutEngine(t.Context(), Config{File: "class.db", Assign: arguments, Log: io.Discard})
		if !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%v: got %v, want %s", arguments, err, want)
		}
	}
	expectTitles(t, pods, "Lab: Pods")
	session(t, Config{}, func(c *course) {
		expect(t, c.upload(writeLab(t, "week-2", "Pods")), 200, "beside week, which has the same title")
	})
}

func TestQueriesMustCompile(t *testing.T) {
	c := &course{hub: newHub(t), t: t}
	const result = "SELECT 'a' AS criterion, 1 AS points"
	for _, one := range []struct {
		file, query string
		status      int
		want        string
	}{
		{"grade.sql", result + " FROM confgmaps", 400, "grade.sql: SQL logic error: no such table: confgmaps"},
		{"grade.sql", result + ", 1 AS verdict", 400, "unknown result column verdict"},
		{"grade.sql", "-- to do", 400, "lacks the column points"},
		{"check.sql", result + " FROM pods WHERE nickname", 400, "check.sql: SQL logic error: no such column: nickname"},
		{"grade.sql", "CREATE TEMP VIEW v AS " + result + "; SELECT * FROM v -- done", 200, ""},
		// This one fails only for a cluster without objects.
		{"grade.sql", result + ", json(coalesce(max(value), '{')) <> '' AS passed FROM kv", 200, ""},
	} {
		dir := writeLab(t, filepath.Join(t.TempDir(), "week"), "Pods")
		check(t, os.WriteFile(filepath.Join(dir, one.file), []byte(one.query), 0o600))
		expect(t, c.upload(dir), one.status, one.want)
		if assigned := len(c.course.Graded()) > 0; assigned != (one.status == 200) {
			t.Errorf("%s: assigned is %t", one.query, assigned)
		}
	}
	for _, name := range lab.Names() {
		l, err := lab.Open(t.Context(), name)
		check(t, err)
		check(t, l.CompileQueries(t.Context()))
	}
}

func TestDeletedAssignmentCanReturn(t *testing.T) {
	c := newCourse(t)
	c.rejects("POST assignments/2/delete", "", "close it first")
	c.must("POST assignments/2/open", "false")
	c.must("POST assignments/2/delete", "")
	if all := c.must("GET class", "") + c.must("GET grades.csv", ""); strings.Contains(all, "rollout") {
		t.Errorf("it is still listed: %s", all)
	}
	expect(t, c.asStaff(c.key(), "POST assignments/2/open", "true"), 404, "")
	expect(t, c.as(c.ada, "POST /api/open", `{"assignment": 2}`), 400, "not open")
	c.must("POST assignments?name=rollout", "")
	c.exports("grades.csv", "Ada", map[string]string{"assignment": "rollout", "points": "20"})
}
