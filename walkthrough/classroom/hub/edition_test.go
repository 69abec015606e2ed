package hub

import (
	"bytes"
	"fmt"
	"io"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"kuberow/walkthrough/classroom/lesson"
)

func replaceInFile(t *testing.T, path, from, to string) {
	t.Helper()
	text, err := os.ReadFile(path)
	check(t, err)
	if !strings.Contains(string(text), from) {
		t.Fatalf("%s lacks %q", path, from)
	}
	check(t, os.WriteFile(path, []byte(strings.Replace(string(text), from, to, 1)), 0o600))
}

func TestFirstTextIsAcceptedWhileOnlyProseDiffers(t *testing.T) {
	t.Chdir(t.TempDir())
	check(t, lesson.Create("week"))
	first, err := lesson.Open("week")
	check(t, err)
	earlierText := func(assign ...string) string {
		h, err := openWithoutEngine(t.Context(), Config{File: "class.db", Assign: assign, Log: io.Discard})
		check(t, err)
		check(t, h.db.Close())
		return workOf(t, h.course.All()[1]).EarlierText
	}
	if got := earlierText("week") + earlierText("week"); got != "" {
		t.Errorf("an unedited lesson has the earlier text %s", got)
	}
	for _, edit := range []struct{ from, to, want string }{
		{"has a mistake", "has an error", first.Checksum()},
		{"has an error", "has a typo", first.Checksum()},
		{"$ kubectl apply", "$ kubectl create", ""},
		{"$ kubectl create", "$ kubectl apply", first.Checksum()},
	} {
		replaceInFile(t, filepath.Join("week", "README.md"), edit.from, edit.to)
		assigned := earlierText("week")
		restarted := earlierText()
		if assigned != edit.want || restarted != edit.want {
			t.Errorf("%s: got %q, and %q after a restart; want %q", edit.to, assigned, restarted, edit.want)
		}
	}
}

func TestTeacherIsWarnedOfARestart(t *testing.T) {
	t.Chdir(t.TempDir())
	check(t, lesson.Create("week"))
	var log strings.Builder
	h, err := openWithoutEngine(t.Context(), Config{File: "class.db", Assign: []string{"week"}, Log: &log})
	check(t, err)
	defer func() { check(t, h.db.Close()) }()
	check(t, os.WriteFile(filepath.Join("week", ".README.md.swp"), nil, 0o600))
	for _, edit := range []struct {
		from, to string
		warned   bool
	}{
		{"has a mistake", "has an error", false},
		{"$ kubectl apply", "$ kubectl create", true},
	} {
		replaceInFile(t, filepath.Join("week", "README.md"), edit.from, edit.to)
		source := zipOf(t, "week")
		response, err := h.addAssignment(nil, httptest.NewRequest("POST", "/?name=week.zip", bytes.NewReader(source)))
		check(t, err)
		for _, text := range []string{fmt.Sprint(response), log.String()} {
			if strings.Contains(text, "start over") != edit.warned {
				t.Errorf("%s: got %q; want a warning: %t", edit.to, text, edit.warned)
			}
		}
	}
}
