package killercoda

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"kuberow/walkthrough/classroom/play/typist"
)

func (u user) replace(name, old, replacement string) {
	text, err := os.ReadFile(filepath.Join(u.home, name))
	u.check(err)
	u.write(name, strings.Replace(string(text), old, replacement, 1))
}

// writeHostExercises creates a lesson and a lab. Each setup runs a host program twice, and then fails to save time.
func (u user) writeHostExercises() {
	touch := "kuberow wire -- touch " + filepath.Join(u.home, "marker")
	setup := []string{touch, touch, "kubectl get pod/missing"}
	u.want(u.run("lesson", "new", "lesson"), "exit status 0")
	u.replace("lesson/lesson.yaml", "\nsetup:", "\nsetup:\n  - "+strings.Join(setup, "\n  - "))
	u.want(u.run("lab", "new", "lab"), "exit status 0")
	u.write("lab/setup.txt", strings.Join(setup, "\n\n")) // adjacent lines would be shuffled
}

func (u user) wantHostProgram(want bool, output string) {
	u.Helper()
	if ran := os.Remove(filepath.Join(u.home, "marker")) == nil; ran != want {
		u.Errorf("a host program ran: got %t, want %t:\n%s", ran, want, output)
	}
	if !want {
		u.want(output, "--trust")
	}
}

func TestFolderWithAScenarioNeedsTrust(t *testing.T) {
	t.Parallel()
	u := newUser(t)
	u.writeHostExercises()
	u.wantHostProgram(true, u.run("lab", "test", "./lab", "--only=right1"))
	u.writeScenario("lesson", step{})
	u.writeScenario("lab/course/first", step{})
	u.wantHostProgram(false, u.run("lesson", "test", "./lesson"))
	for _, line := range []string{
		"lesson ./lesson", "lesson test ./lesson", "lab test ./lab --only=right1", "lab start ./lab --student=Ada",
	} {
		u.wantHostProgram(false, typist.Sit(t, u.command(strings.Fields(line)...)).End())
		u.wantHostProgram(true, typist.Sit(t, u.command(strings.Fields(line+" --trust")...)).End())
	}
	u.write("lab/files/.hidden", "")
	u.want(u.run("lab", "test", "./lab", "--only=right1"), `".hidden" is hidden`)
}

func TestPlainLessonAsksOnlyOnATerminal(t *testing.T) {
	t.Parallel()
	u := newUser(t)
	u.writeHostExercises()
	u.write("lesson/site/index.json", `{"pages": []}`)
	u.wantHostProgram(true, u.run("lesson", "test", "./lesson"))
	for answer, want := range map[string]bool{"y": true, "": false} {
		shell := u.open("test", "./lesson")
		u.want(shell.Until("[y/N] "), "kuberow wire -- touch")
		shell.Type(answer)
		u.wantHostProgram(want, shell.End())
	}
	u.wantHostProgram(true, u.open("test", "./lesson", "--trust").End())
	u.wantHostProgram(false, u.open("test", "./lesson", "--trust=false").End())
}
