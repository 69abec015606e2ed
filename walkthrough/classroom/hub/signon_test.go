package hub

import (
	"bytes"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"testing"

	"kuberow/walkthrough/classroom/hub/internal/classdb"
	"kuberow/walkthrough/classroom/hub/internal/signin"
)

func newCourseBehindProxy(t *testing.T) *course {
	c := newCourse(t)
	c.must("POST students/1/edit", `{"name": "Ada", "login": "al"}`)
	c.gate.Proxy.UserHeader = "X-User"
	c.gate.Proxy.Trusted = []netip.Prefix{netip.MustParsePrefix("127.0.0.1/32")}
	return c
}

func TestStaffCookieBelongsToItsUser(t *testing.T) {
	c := newCourseBehindProxy(t)
	c.must("POST assistants", `{"name": "Tess"}`)
	as := func(user, cookie, line string) *httptest.ResponseRecorder {
		return c.send(line, "", append(c.cookie(signin.Teacher, cookie), "X-User", user)...)
	}
	const page = "GET /api/teacher/class"
	var cookie string
	for _, key := range []string{c.gate.Staff()[1].Key, c.key()} {
		login := c.send("POST /api/login", `{"role": "teacher", "key": "`+key+`"}`, "X-User", "lecturer")
		cookie = login.Result().Cookies()[0].Value
		if strings.Contains(cookie, key) {
			t.Error("the browser's next user can read the key")
		}
		expect(t, as("Lecturer", cookie, page), 200, "Ada")
		expect(t, as("al", cookie, page), 401, "signed in as al")
		expect(t, as("", cookie, page), 401, "")
		expect(t, as("al", key, page), 401, "") // a cookie of an earlier release
	}
	renewed := as("lecturer", cookie, "POST /api/teacher/key").Result().Cookies()[0].Value
	expect(t, as("lecturer", cookie, page), 401, "")
	expect(t, as("lecturer", renewed, page), 200, "")
}

func TestUnknownLoginIsNamed(t *testing.T) {
	c := newCourseBehindProxy(t)
	c.must("POST enrollment", "true")
	const login = "al@example.edu"
	expect(t, c.send("GET /api/me", "", "X-User", login), 401, login)
	for _, name := range []string{"Ada", login, "A. Lovelace"} {
		expect(t, c.joinAs(name, c.code(), "X-User", login), 400, "which is "+login)
	}
	expect(t, c.asStaff(c.key(), "GET class", ""), 200, `"strangers":["`+login+`"]`)
	c.must("POST roster", "Name,Login,Email\nAda,al,"+login)
	expect(t, c.send("GET /api/me", "", "X-User", login), 200, "Ada")
	expect(t, c.asStaff(c.key(), "GET class", ""), 200, `"strangers":[]`)
}

func TestManualsBackupScriptSavesOnlyADatabase(t *testing.T) {
	if _, err := exec.LookPath("curl"); err != nil || runtime.GOOS == "windows" {
		t.Skip("needs sh and curl")
	}
	c := newCourseBehindProxy(t)
	manual, err := os.ReadFile("../../../docs/class-reference.md")
	check(t, err)
	script := regexp.MustCompile("hub=.*\n([^`]*)").FindSubmatch(manual)[1]
	script = bytes.Replace(script, []byte("KEY"), []byte(c.key()), 1)
	signInPage := http.NewServeMux()
	signInPage.Handle("/api/login", c.routes())
	signInPage.HandleFunc("/", func(w http.ResponseWriter, _ *http.Request) { _, _ = fmt.Fprint(w, "<html>Sign in") })
	t.Chdir(t.TempDir())
	for i, responder := range []http.Handler{c.routes(), http.RedirectHandler("/in", http.StatusFound), signInPage} {
		server := httptest.NewServer(responder)
		command := exec.Command("sh", "-c", string(script))
		command.Env = append(os.Environ(), "hub="+server.URL, "no_proxy=*")
		out, err := command.CombinedOutput()
		server.Close()
		if reachedHub := i == 0; reachedHub != (err == nil) {
			t.Errorf("server %d: got %v: %s", i, err, out)
		}
		if !isBackup(t, "class-backup.db") {
			t.Errorf("server %d: class-backup.db is not a backup", i)
		}
	}
}

// isBackup opens a copy, because opening a backup changes it.
func isBackup(t *testing.T, path string) bool {
	content, err := os.ReadFile(path)
	check(t, err)
	path = filepath.Join(t.TempDir(), "class.db")
	check(t, os.WriteFile(path, content, 0o600))
	db, err := classdb.Open(path, func() int64 { return 1 })
	check(t, err)
	defer func() { check(t, db.Close()) }()
	class, err := db.Class.Claim(path, false)
	check(t, err)
	return class.IsBackup
}
