package hub

import (
	"io"
	"net/http/httptest"
	"net/netip"
	"os"
	"testing"

	"kuberow/walkthrough/classroom/hub/internal/signin"
)

var (
	teacherOnlyRoutes = []string{
		"POST enrollment", "POST roster", "GET links.csv", "POST key", "POST code", "POST students",
		"POST students/1/edit", "GET students/1/link", "POST students/1/key", "POST students/1/remove",
		"POST students/1/restore", "POST students/1/delete", "POST assistants", "GET assistants/1/link",
		"POST assistants/1/key", "POST assistants/1/remove", "POST assignments", "POST assignments/2/open",
		"POST assignments/2/settings", "POST assignments/2/delete", "GET backup", "GET schedule", "POST schedule",
		"POST roster/columns",
	}
	assistantRoutes = []string{
		"GET class", "GET catalog", "GET histories/x/", "POST histories/x/sql", "GET students/1/socket",
		"GET students/1/history?assignment=9", "POST students/1/helped", "GET grades.csv",
		"GET assignments/2/grades.csv", "GET assignments/2/submissions.zip", "POST assignments/2/gradebook",
		"GET assignments/2/students/1/grade", "POST assignments/2/students/1/override",
		"POST assignments/2/students/1/extension", "POST assignments/2/students/1/retry",
		"GET assignments/4/files.zip", "GET assignments/4/students/1/files.zip",
		"POST gradebook", "POST students/1/extension", "POST assignments/2/students/1/attempt",
		"GET students/1/extension", "GET students/1/replies", "POST students/1/replies",
	}
)

func TestAssistantsHelpAndGrade(t *testing.T) {
	c := newCourse(t)
	c.must("POST assistants", `{"name": "Tess"}`)
	key := c.gate.Staff()[1].Key
	for _, line := range teacherOnlyRoutes {
		expect(t, c.asStaff(key, line, "{}"), 403, "only the teacher")
	}
	for _, line := range assistantRoutes {
		if w := c.asStaff(key, line, `{"comment": "Good"}`); w.Code == 401 || w.Code == 403 {
			t.Errorf("%s: %s", line, w.Body)
		}
	}
	c.must("POST assistants/1/remove", "")
	expect(t, c.asStaff(key, "GET class", ""), 401, "")
	c.exports("grades.csv", "Ada", map[string]string{"graded by": "Tess", "points": "20"})
}

func TestEveryKeyCanBeReplaced(t *testing.T) {
	c := newCourse(t)
	c.must("POST assistants", `{"name": "Tess"}`)
	staffKeys := []string{c.key(), c.gate.Staff()[1].Key}
	ada := c.cookie(signin.Student, c.ada.currentKey())
	grace := c.cookie(signin.Student, c.grace.currentKey())
	ripple := "GET /ripple/" + c.ada.token + "/"
	code := c.code()
	for _, path := range []string{"key", "assistants/1/key", "students/1/key", "code"} {
		c.must("POST "+path, "")
	}
	for _, key := range staffKeys {
		expect(t, c.asStaff(key, "GET class", ""), 401, "")
	}
	expect(t, c.send("GET /api/me", "", ada...), 401, "")
	expect(t, c.send(ripple, ""), 401, "")
	expect(t, c.joinAs("Eve", code), 403, "not the class code")
	expect(t, c.as(c.ada, "GET /api/me", ""), 200, "Ada")
	expect(t, c.send("GET /api/me", "", grace...), 200, "Grace")
}

func TestCookieIsLimitedToTheClassAndTheSession(t *testing.T) {
	c := newCourse(t)
	cookie := c.send("POST /api/login", `{"role": "student", "key": "`+c.ada.currentKey()+`"}`).Result().Cookies()[0]
	if cookie.Path != "/k8s/" || cookie.MaxAge != 0 {
		t.Errorf("signing in sets %v", cookie)
	}
	if cookie = c.as(c.ada, "POST /api/remember", "true").Result().Cookies()[0]; cookie.MaxAge <= 0 {
		t.Errorf("staying signed in sets %v", cookie)
	}
}

func TestUserHeaderNeedsTheTrustedProxy(t *testing.T) {
	c := newCourse(t)
	c.must("POST students/1/edit", `{"name": "Ada", "login": "al"}`)
	c.must("POST assistants", `{"name": "Tess", "login": "tess"}`)
	c.gate.Proxy.UserHeader = "X-User"
	c.gate.Proxy.Trusted = []netip.Prefix{netip.MustParsePrefix("192.0.2.1/32")}
	expect(t, c.send("GET /api/me", "", "X-User", "al", "X-Forwarded-For", "192.0.2.1"), 401, "")
	expect(t, c.send("GET /api/teacher/class", "", "X-User", "tess"), 401, "")

	c.gate.Proxy.Trusted = []netip.Prefix{netip.MustParsePrefix("127.0.0.1/32")}
	leftBehind := c.cookie(signin.Student, c.grace.currentKey())
	expect(t, c.send("GET /api/me", "", append(leftBehind, "X-User", "AL")...), 200, "Ada")
	expect(t, c.send("GET /api/me", "", append(leftBehind, "X-User", "Grace")...), 401, "")
	expect(t, c.send("GET /api/teacher/class", "", "X-User", "tess"), 200, "")
	expect(t, c.send("GET /api/teacher/class", "", "X-User", "al"), 401, "")
	expect(t, c.send("GET /api/teacher/class", "", "X-User", ""), 401, "")

	c.must("POST enrollment", "true")
	expect(t, c.joinAs("Edsger", c.code(), "X-User", "ed"), 200, "")
	expect(t, c.send("GET /api/me", "", "X-User", "ed"), 200, "Edsger")
	c.must("POST students/3/remove", "")
	expect(t, c.joinAs("Ed", c.code(), "X-User", "ed"), 400, "was removed")
}

func TestOnlyAMovedClassKeepsItsContainers(t *testing.T) {
	t.Chdir(t.TempDir())
	load := func(file string, newKey bool) *hub {
		h, err := openWithoutEngine(t.Context(), Config{File: file, Log: io.Discard, NewTeacherKey: newKey})
		check(t, err)
		h.db.SQLForTests().MustExec(
			`REPLACE INTO student (name, key, assignment, container, active_at) VALUES ('A', 'k', 1, 'c', 0)`)
		check(t, h.db.Close())
		return h
	}
	first := load("a.db", false)
	check(t, os.Rename("a.db", "b.db"))
	if moved := load("b.db", true); moved.id != first.id || moved.key() == first.key() {
		t.Error("a moved class with a new key must have the old label")
	}
	file, err := os.ReadFile("b.db")
	check(t, err)
	check(t, os.WriteFile("a.db", file, 0o600))
	if load("a.db", false).id == first.id {
		t.Error("a copy has the original's label")
	}
}

func TestAssistantsLinkLeavesTheTeacherSignedIn(t *testing.T) {
	c := newCourse(t)
	c.must("POST assistants", `{"name": "Tess"}`)
	tess := c.gate.Staff()[1].Key
	open := func(link, signedIn string) *httptest.ResponseRecorder {
		return c.send("POST /api/login", `{"role": "teacher", "key": "`+link+`"}`, c.cookie(signin.Teacher, signedIn)...)
	}
	w := open(tess, c.key())
	expect(t, w, 409, "the assistant Tess")
	if cookies := w.Result().Cookies(); len(cookies) > 0 {
		t.Errorf("it sets %v", cookies)
	}
	expect(t, open(c.key(), tess), 200, "")
	expect(t, open(tess, ""), 200, "")
}
