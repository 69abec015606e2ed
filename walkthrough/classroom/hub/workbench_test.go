package hub

import (
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"kuberow/walkthrough/classroom/hub/internal/coursework"
	"kuberow/walkthrough/classroom/hub/internal/signin"
	"kuberow/walkthrough/classroom/hub/workspace"
	"kuberow/walkthrough/classroom/lab"
)

func TestApplicationTokenOpensNothingElse(t *testing.T) {
	h := newHub(t)
	expect(t, h.joinAs("Ada", h.code()), 200, "")
	ada := h.students[0]
	own := "GET /app/" + ada.applicationToken() + "/target/"
	w := h.send(own, "", "Sec-Fetch-Dest", "iframe", "Sec-Fetch-Site", "same-origin")
	expect(t, w, 503, "not running")
	if policy := w.Header().Get("Content-Security-Policy"); !strings.HasPrefix(policy, "sandbox ") {
		t.Errorf("the policy is %s", policy)
	}
	expect(t, h.send(own, "", "Sec-Fetch-Dest", "document"), 403, "only in the Application tab")
	expect(t, h.send(own, "", "Sec-Fetch-Dest", "script", "Sec-Fetch-Site", "same-origin"), 403, "only in")
	expect(t, h.send("GET /ripple/"+ada.applicationToken()+"/state", ""), 401, "")
	expect(t, h.send("GET /app/wrong/target/", "", h.cookie(signin.Student, ada.currentKey())...), 401, "")
}

func TestApplicationRedirectsStayInside(t *testing.T) {
	for location, want := range map[string]string{
		"/shop/?a=b":            "./../shop/?a=b",
		"/../../../api/me":      "./../api/me",
		"/%2e%2e/%2E%2E/api/me": "./../api/me",
		`/..\..\api`:            "./../..%5C..%5Capi",
		"//other.test//a":       "./../a",
	} {
		w := httptest.NewRecorder()
		response := workspace.AppResponse{Status: 302, Location: location}
		check(t, writeApplication(w, workspace.AppRequest{URI: "/a/b?c=/"}, response))
		if got := w.Header().Get("Location"); got != want {
			t.Errorf("%s: got %s, want %s", location, got, want)
		}
	}
}

func TestLabShowsOnlyTheImagesOfItsTask(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "mine")
	check(t, lab.New(dir))
	task, err := os.ReadFile(filepath.Join(dir, "task.md"))
	check(t, err)
	for name, text := range map[string]string{
		"task.md":    string(task) + "\n![a](<./a plan.PNG>) ![b](grade.sql) ![c](gone.png) answer.png\n",
		"a plan.PNG": "plan", "answer.png": "answer",
	} {
		check(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600))
	}
	a, err := coursework.Parse(t.Context(), dir)
	check(t, err)
	if got, err := a.Image(t.Context(), "./a%20plan.PNG"); got != "data:image/png;base64,cGxhbg==" {
		t.Errorf("got %q, %v", got, err)
	}
	for _, name := range []string{"answer.png", "grade.sql", "gone.png", ""} {
		if got, err := a.Image(t.Context(), name); err == nil {
			t.Errorf("%s: got %s", name, got)
		}
	}
}
