package hub

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"kuberow/internal/base/archive"
	"kuberow/walkthrough/classroom/hub/internal/classdb"
	"kuberow/walkthrough/classroom/hub/internal/coursework"
	"kuberow/walkthrough/classroom/hub/internal/signin"
	"kuberow/walkthrough/classroom/hub/internal/workspaces"
	"kuberow/walkthrough/classroom/hub/workspace"
	"kuberow/walkthrough/classroom/lab"
	"kuberow/walkthrough/classroom/lesson"
)

// These tests need no engine. Those with containers are in test/class.

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func newHub(t *testing.T, assign ...string) *hub {
	ctx, cancel := context.WithCancel(t.Context())
	h, err := openWithoutEngine(ctx, Config{
		File: filepath.Join(t.TempDir(), "class.db"), Assign: assign, MaxStudents: 2, Log: io.Discard, Proxied: true,
		URL: &url.URL{Scheme: "https", Host: "class.example.org", Path: "/"},
	})
	check(t, err)
	t.Cleanup(func() {
		cancel()
		h.workers.Wait()
		check(t, h.db.Close())
	})
	return h
}

// handlers has the routes of each hub, because building them takes longer than most requests.
var handlers sync.Map

func (h *hub) cachedRoutes() http.Handler {
	routes, found := handlers.Load(h)
	if !found {
		routes, _ = handlers.LoadOrStore(h, h.routes())
	}
	return routes.(http.Handler)
}

// send takes a request line such as "GET /", a body, and pairs of header names and values.
func (h *hub) send(line, body string, headers ...string) *httptest.ResponseRecorder {
	method, path, _ := strings.Cut(line, " ")
	r := httptest.NewRequest(method, path, strings.NewReader(body))
	w := httptest.NewRecorder()
	r.RemoteAddr = "127.0.0.1:1"
	for i := 0; i < len(headers); i += 2 {
		r.Header.Set(headers[i], headers[i+1])
	}
	h.cachedRoutes().ServeHTTP(w, r)
	return w
}

func (h *hub) key() string { return h.gate.Staff()[0].Key }

func (h *hub) code() string { return h.gate.Code() }

func (h *hub) cookie(role signin.Role, key string) []string {
	return []string{"Cookie", h.gate.CookieName(role) + "=" + key}
}

func (h *hub) joinAs(name, code string, headers ...string) *httptest.ResponseRecorder {
	form, _ := json.Marshal(map[string]string{"code": code, "name": name})
	return h.send("POST /api/join", string(form), headers...)
}

func expect(t *testing.T, w *httptest.ResponseRecorder, status int, text string) {
	t.Helper()
	if w.Code != status || !strings.Contains(w.Body.String(), text) {
		t.Errorf("got %d %.200s, want %d %s", w.Code, w.Body, status, text)
	}
}

// workOf returns what a student's container gets.
func workOf(t *testing.T, a *coursework.Assignment) workspace.Work {
	work, err := a.WorkFor("Ada")
	check(t, err)
	return work
}

func zipOf(t *testing.T, dir string) []byte {
	folder, err := archive.ReadDir(dir)
	check(t, err)
	zipped, err := folder.Zip()
	check(t, err)
	return zipped
}

func TestJoining(t *testing.T) {
	h := newHub(t)
	teacher := h.cookie(signin.Teacher, h.key())
	w := h.joinAs(" Zoë  Lovelace ", strings.ToLower(strings.Replace(h.code(), "-", " ", 1)))
	if c := w.Result().Cookies(); len(c) != 1 || !c[0].HttpOnly || !c[0].Secure ||
		c[0].SameSite != http.SameSiteStrictMode {
		t.Fatalf("got %s and the cookies %v", w.Body, c)
	}
	key := w.Result().Cookies()[0].Value
	expect(t, h.joinAs("zoe\u0308 lovelace", h.code()), 400, "already joined")
	expect(t, h.joinAs("Eve\x1b[2J", h.code()), 400, "control character")
	expect(t, h.joinAs(strings.Repeat("x", maxFormBytes), h.code()), 413, "too large")
	expect(t, h.joinAs("Eve", ""), 403, "not the class code")
	expect(t, h.send("POST /api/teacher/enrollment", "false", teacher...), 200, "")
	expect(t, h.joinAs("Grace", h.code()), 403, "enrollment is closed")
	expect(t, h.send("POST /api/login", `{"role":"student","key":"`+key+`"}`), 200, "")
	expect(t, h.send("POST /api/teacher/enrollment", "true", teacher...), 200, "")
	expect(t, h.joinAs("Grace", h.code()), 200, "")
	expect(t, h.joinAs("Edsger", h.code()), 403, "the class is full")

	expect(t, h.send("GET /api/me", "", h.cookie(signin.Student, key)...), 200, "https://class.example.org/#"+key)
	expect(t, h.send("POST /api/teacher/students/1/remove", "", teacher...), 200, "")
	expect(t, h.send("GET /api/me", "", h.cookie(signin.Student, key)...), 401, "join the class")
	expect(t, h.joinAs("Edsger", h.code()), 200, "")
}

func TestWrongCodesAreLimitedPerClient(t *testing.T) {
	h := newHub(t)
	limited := false
	for i := 0; i < 1000 && !limited; i++ { // the client writes all but the last address, and has a whole network
		limited = h.joinAs("Eve", "wrong", "X-Forwarded-For", fmt.Sprintf("192.0.2.%d, 2001:db8::%d", i, i)).Code == 429
	}
	if !limited {
		t.Fatal("guessing is not limited")
	}
	expect(t, h.joinAs("Ada", h.code(), "X-Forwarded-For", "192.0.2.1"), 200, "")
}

func TestOnlyTheTeacherUsesTheTeachersRoutes(t *testing.T) {
	h := newHub(t, "2")
	s, err := h.enroll("Eve", "")
	check(t, err)
	key := s.currentKey()
	for _, line := range slices.Concat(teacherOnlyRoutes, assistantRoutes) {
		for _, cookie := range [][]string{nil, h.cookie(signin.Student, key), h.cookie(signin.Teacher, key)} {
			expect(t, h.send(strings.Replace(line, " ", " /api/teacher/", 1), "true", cookie...), 401, "teacher's link")
		}
	}
	expect(t, h.send("POST /api/login", `{"role":"teacher","key":"`+s.currentKey()+`"}`), 403, "not valid")
	expect(t, h.send("GET /ripple/"+s.currentKey()+"/", ""), 401, "")
	w := h.send("GET /ripple/"+s.token+"/", "")
	expect(t, w, 200, "<title>kuberow")
	if !strings.Contains(w.Header().Get("Content-Security-Policy"), "sandbox allow-scripts") {
		t.Errorf("the ripple is not sandboxed: %v", w.Header())
	}
	expect(t, h.send("GET /ripple/"+s.token+"/save", ""), 404, "") // it would be HTML from the container
}

func TestOtherSitesAreRejected(t *testing.T) {
	h := newHub(t)
	s, err := h.enroll("Ada", "")
	check(t, err)
	from := func(origin string) []string {
		return append(h.cookie(signin.Student, s.currentKey()), "Origin", origin,
			"Connection", "upgrade", "Upgrade", "websocket",
			"Sec-WebSocket-Version", "13", "Sec-WebSocket-Key", "AAAAAAAAAAAAAAAAAAAAAA==")
	}
	for _, origin := range []string{"https://other.example.org", "https://class.example.org:8443", "null"} {
		expect(t, h.send("POST /api/help", "{}", from(origin)...), 403, "cross-origin")
		expect(t, h.send("GET /api/socket", "", from(origin)...), 403, "")
	}
	expect(t, h.send("POST /api/help", "{}", from("https://class.example.org")...), 200, "")
}

func TestStuckStudentsComeFirst(t *testing.T) {
	const now, minute = 10_000, 60
	var rows []row
	for _, one := range []struct {
		row      classdb.Student
		progress workspace.Progress
		advanced int64
		tabs     int
	}{
		{row: classdb.Student{Name: "done"}, progress: workspace.Progress{Checks: 1, Solved: true}, tabs: 1},
		{row: classdb.Student{Name: "away"}},
		{row: classdb.Student{Name: "typing in a lab", ActiveAt: now}, tabs: 1},
		{row: classdb.Student{Name: "idle in the playground", Assignment: coursework.PlaygroundID}, tabs: 1},
		{row: classdb.Student{Name: "idle in a lab", ActiveAt: now - 6*minute}, tabs: 1},
		{row: classdb.Student{Name: "typing in vain", ActiveAt: now}, advanced: now - 9*minute, tabs: 1,
			progress: workspace.Progress{Checks: 3}},
		{row: classdb.Student{Name: "asked later", HelpAt: now - 1}},
		{row: classdb.Student{Name: "asked sooner", HelpAt: now - 2}},
	} {
		w := workspaces.State{Assignment: one.row.Assignment, ActiveAt: one.row.ActiveAt, AdvancedAt: one.advanced}
		w.Status.Progress = one.progress
		r := newRow(w, presence{tabs: one.tabs, helpAt: one.row.HelpAt}, now)
		r.Name = one.row.Name
		rows = append(rows, r)
	}
	sortRows(rows)
	got := ""
	for _, r := range rows {
		got += r.Name + "; "
	}
	want := "asked sooner; asked later; typing in vain; idle in a lab; " +
		"idle in the playground; typing in a lab; away; done; "
	if got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

func TestOwnWorkIsAssigned(t *testing.T) {
	dir := t.TempDir()
	ownLab := filepath.Join(dir, "my lab")
	ownLesson := filepath.Join(dir, "week-3")
	check(t, lab.New(ownLab))
	check(t, lesson.Create(ownLesson))
	h := newHub(t, ownLab, ownLesson, "02", "2", "drill:7", "admin-drill:7")
	var got []string
	for _, a := range h.course.All() {
		got = append(got, a.Kind+" "+a.Name)
	}
	want := "[playground playground lab my-lab lesson week-3 lesson 2 drill 7 admin-drill 7]"
	if fmt.Sprint(got) != want {
		t.Fatalf("got %v, want %s", got, want)
	}
	handout := workOf(t, h.course.All()[1]).Zip
	files, err := zip.NewReader(bytes.NewReader(handout), int64(len(handout)))
	check(t, err)
	for _, file := range files.File {
		if strings.Contains(file.Name, "solution") || strings.Contains(file.Name, "grade") {
			t.Errorf("students get %s", file.Name)
		}
	}
	for _, c := range []struct{ name, body, want string }{
		{"packed.zip", string(handout), "no grade.sql"}, {"notes.zip", "text", "not a valid zip"},
		{"../x.zip", string(h.course.All()[1].Source), "invalid name"}, {"999", "", "lesson 999 not found"},
		{"drill:a b", "", "invalid name"}, {ownLab, "", "not found"},
	} {
		w := h.send("POST /api/teacher/assignments?name="+url.QueryEscape(c.name), c.body,
			h.cookie(signin.Teacher, h.key())...)
		if w.Code == 200 || !strings.Contains(w.Body.String(), c.want) {
			t.Errorf("%s: got %d %s, want %s", c.name, w.Code, w.Body, c.want)
		}
	}
}

func TestLessonIsAssignedFromATarFile(t *testing.T) {
	dir := t.TempDir()
	check(t, lesson.Create(filepath.Join(dir, "week-3")))
	var tarred bytes.Buffer
	w := tar.NewWriter(&tarred)
	check(t, w.AddFS(os.DirFS(dir)))
	check(t, w.Close())
	a, err := coursework.FromArchive(t.Context(), "week 3.tar", tarred.Bytes())
	check(t, err)
	if got := a.Kind + " " + a.Name; got != "lesson week-3" {
		t.Errorf("got %s", got)
	}
	handout := workOf(t, a).Zip
	_, err = zip.NewReader(bytes.NewReader(handout), int64(len(handout)))
	check(t, err)
}

func TestIdleConnectionsOutlastCaddys(t *testing.T) {
	const caddy = 2 * time.Minute
	if idle := newHub(t).newServer().IdleTimeout; idle <= caddy {
		t.Errorf("the hub closes them after %s", idle)
	}
}
