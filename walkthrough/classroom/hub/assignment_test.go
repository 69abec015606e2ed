package hub

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/go-git/go-git/v5"
	"github.com/go-git/go-git/v5/plumbing/object"

	"kuberow/walkthrough/classroom/exercise"
	"kuberow/walkthrough/classroom/hub/internal/coursework"
	"kuberow/walkthrough/classroom/hub/internal/signin"
	"kuberow/walkthrough/classroom/lab"
	"kuberow/walkthrough/classroom/lesson"
)

func TestHubAndGraderAcceptEachOthersNames(t *testing.T) {
	for _, spellings := range [][]string{
		{"19", "lesson-19"}, {"repair"}, {"drill:7", "drill-7"},
		{"admin-drill:7", "admin-drill-7"}, {"drill-7-faults-2"},
	} {
		h := newHub(t, spellings...)
		for _, text := range spellings {
			expect(t, h.send("POST /api/teacher/assignments?name="+text, "", h.cookie(signin.Teacher, h.key())...), 200, "")
		}
		if len(h.course.All()) != 2 {
			t.Fatalf("%v became %d assignments, want one and the playground", spellings, len(h.course.All()))
		}
		a := h.course.All()[1]
		for _, text := range spellings {
			e, err := exercise.OpenToGrade(t.Context(), text)
			check(t, err)
			grader, err := e.Grader()
			check(t, err)
			if grader.Name != a.Grader.Name || e.Title() != a.Title {
				t.Errorf("%s: the hub assigns %s, and the grader expects %s", text, a.Grader.Name, grader.Name)
			}
		}
	}
}

func TestHubAndGraderRejectNamesAlike(t *testing.T) {
	unknown := "not found; expected a lesson's number, a lab (" + strings.Join(lab.Names(), ", ") + "), drill:SEED"
	h := newHub(t)
	for text, want := range map[string]string{
		"repiar": unknown, "lesson-x": unknown, "lesson:19": unknown, "playground": unknown, "": unknown,
		"drill-7.zip": unknown, "drill-7.tar.gz": unknown, "drill-7/week": unknown,
		"999": "lesson 999 not found", "lesson-999": "lesson 999 not found",
		"drill:": "invalid name", "drill-a b": "invalid name",
	} {
		_, hubErr := coursework.Parse(t.Context(), text)
		_, graderErr := exercise.OpenToGrade(t.Context(), text)
		if !strings.Contains(fmt.Sprint(hubErr), want) || fmt.Sprint(hubErr) != fmt.Sprint(graderErr) {
			t.Errorf("%q, want %s:\nthe hub:    %v\nthe grader: %v", text, want, hubErr, graderErr)
		}
		w := h.send("POST /api/teacher/assignments?name="+url.QueryEscape(text), "", h.cookie(signin.Teacher, h.key())...)
		if w.Code == 200 || !strings.Contains(w.Body.String(), want) {
			t.Errorf("%q: the teacher's page gets %d %s", text, w.Code, w.Body)
		}
	}
}

func TestOwnLessonMayHaveABuiltInName(t *testing.T) {
	t.Chdir(t.TempDir())
	check(t, lesson.Create("lesson-3"))
	check(t, lesson.Create("4"))
	check(t, os.Mkdir("lesson-5", 0o700)) // for submissions
	var got []string
	for _, a := range newHub(t, "./lesson-3", "lesson-4", "lesson-5").course.All()[1:] {
		got = append(got, fmt.Sprint(a.Name, " own=", a.Source != nil))
	}
	if want := "[lesson-3 own=true 4 own=false 5 own=false]"; fmt.Sprint(got) != want {
		t.Errorf("got %v, want %s", got, want)
	}
	for _, text := range []string{"lesson-3", "4"} {
		if _, err := coursework.Parse(t.Context(), text); !strings.Contains(fmt.Sprint(err), "write ./"+text) {
			t.Errorf("%s could be either lesson, but the error is %v", text, err)
		}
	}
}

func TestHubAndGraderReadAGitRepository(t *testing.T) {
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip("cloning a file URL needs git")
	}
	dir := filepath.Join(t.TempDir(), "week-3")
	check(t, lesson.Create(dir))
	repository, err := git.PlainInit(dir, false)
	check(t, err)
	tree, err := repository.Worktree()
	check(t, err)
	check(t, tree.AddWithOptions(&git.AddOptions{All: true}))
	_, err = tree.Commit("Add a lesson", &git.CommitOptions{Author: &object.Signature{Name: "Teacher"}})
	check(t, err)

	address := "file://" + filepath.ToSlash(dir)
	a, err := coursework.Parse(t.Context(), address)
	check(t, err)
	e, err := exercise.OpenToGrade(t.Context(), address)
	check(t, err)
	if hosted := (exercise.Name{Kind: exercise.Kind(a.Kind), ID: a.Name}); hosted != e.Name() || a.Name != "week-3" {
		t.Errorf("the hub reads %v, and the grader %v", hosted, e.Name())
	}
}

func TestErrorsHideThePasswordOfAGitURL(t *testing.T) {
	server := httptest.NewServer(http.NotFoundHandler())
	defer server.Close()
	_, err := coursework.Parse(t.Context(), strings.Replace(server.URL, "//", "//user:hunter2@", 1)+"/lab.git")
	if err == nil || strings.Contains(err.Error(), "hunter2") {
		t.Errorf("got %v, want an error without the password", err)
	}
}

func TestOnlyExportsNumberLessons(t *testing.T) {
	a := newHub(t, "55").course.All()[1]
	shown, err := json.Marshal(a)
	check(t, err)
	if !strings.Contains(string(shown), `"name":"55"`) || !strings.Contains(string(shown), `"title":"Lesson: `) {
		t.Errorf("the pages get %s", shown)
	}
	if got := headings(a); got[0] != "lesson-55" || !strings.HasPrefix(got[1], "Lesson 55: ") {
		t.Errorf("a gradebook's column can have the headings %q", got)
	}
}
