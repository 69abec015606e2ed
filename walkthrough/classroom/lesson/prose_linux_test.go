package lesson_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"kuberow/walkthrough/classroom/play/typist"
)

// followInTerminal types a lesson's guided commands in 80 columns, the width of a hosted terminal. It returns all that
// the student saw, without its line breaks.
func followInTerminal(t *testing.T, number string) string {
	t.Helper()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	binary := filepath.Join(t.TempDir(), "kuberow")
	if err := os.Symlink(self, binary); err != nil {
		t.Fatal(err)
	}
	student := exec.Command("/bin/sh", "-c", `/bin/stty cols 80 rows 500 && exec "$0" lesson "$1"`, binary, number)
	student.Dir = t.TempDir()
	student.Env = append(os.Environ(), "SHELL=/bin/bash", "NO_COLOR=1", "XDG_CONFIG_HOME="+t.TempDir())
	p := typist.Sit(t, student)
	p.Until("Your guess: ")
	for next := []string{"", "no idea"}; next != nil; {
		p.Type(next[1])
		next = toType.FindStringSubmatch(p.Until("lesson " + number + " $ "))
	}
	return squeeze(p.Screen.String())
}

// A narrow ripple shortens its lines, so the text must quote what is left of them.
func TestLessonQuotesANarrowRipple(t *testing.T) {
	t.Parallel()
	seen := followInTerminal(t, "5")
	quote := regexp.MustCompile("(?:In the ripple|The ripple said)[^.`]*`([^`]+)`").FindStringSubmatchIndex(seen)
	if quote == nil || !strings.Contains(seen[:quote[0]], seen[quote[2]:quote[3]]) {
		t.Errorf("the lesson does not quote its ripple:\n%s", seen)
	}
}

func TestLessonExplainsAQueryBeforeTheNextCommand(t *testing.T) {
	t.Parallel()
	_, after, _ := strings.Cut(followInTerminal(t, "23"), "forbidden: exceeded quota")
	if between, _, found := strings.Cut(after, "kubectl patch hpa"); !found || !strings.Contains(between, "admission") {
		t.Errorf("after the query's result:\n%s", after)
	}
}
