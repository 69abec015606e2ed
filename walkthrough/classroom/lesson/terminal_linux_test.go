package lesson_test

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"kuberow/walkthrough/classroom/lesson"
	"kuberow/walkthrough/classroom/play"
	"kuberow/walkthrough/classroom/play/typist"
)

// typeFirst types the lesson's own lines and the first way at a terminal.
func typeFirst(t *testing.T, a *lesson.Attempt, e lesson.Entry) {
	t.Helper()
	said := make(chan string, 1)
	heard := func(ctx context.Context, words []string, status int) string {
		text := a.Ran(ctx, words, status)
		said <- text
		return text
	}
	shell, err := a.Desk.Shell(t.Context(), play.Terminal{Shell: "/bin/bash", Prompt: "lesson", Heard: heard})
	if err != nil {
		t.Fatal(err)
	}
	p := typist.Sit(t, shell)
	p.Until("lesson $ ")
	err = a.Follow(t.Context(), e, func(line string) error {
		if strings.HasPrefix(line, "edit ") || strings.HasPrefix(line, "write ") {
			_, _, err := a.Desk.Type(t.Context(), line)
			return err
		}
		p.Type(line)
		if strings.HasPrefix(line, "kubectl exec -it ") {
			p.Until("# ")
			p.Type("exit")
		}
		shown := p.Until("lesson $ ")
		if text := <-said; strings.Contains(text, "The checker failed") || !strings.Contains(squeeze(shown), squeeze(text)) {
			return errors.New("the lesson says " + text)
		}
		return nil
	})
	if err != nil {
		t.Fatalf("%v\n%s", err, &p.Screen)
	}
}

func squeeze(text string) string { return strings.Join(strings.Fields(text), " ") }

// toType is how the screen asks for a line.
var toType = regexp.MustCompile(`(?s)Type this:\n\n(.*?)\n\n`)

func TestAStudentNeedsNothingButKuberow(t *testing.T) {
	t.Parallel()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	binary := filepath.Join(t.TempDir(), "kuberow")
	if err := os.Symlink(self, binary); err != nil {
		t.Fatal(err)
	}
	student := exec.Command(binary, "lesson", "1")
	student.Dir = t.TempDir()
	student.Env = append(os.Environ(), "SHELL=/bin/bash", "XDG_CONFIG_HOME="+t.TempDir())
	p := typist.Sit(t, student)
	p.Until("Your guess: ")
	p.Type("12")
	shown := p.Until("lesson 1 $ ")
	for {
		next := toType.FindStringSubmatch(shown)
		if next == nil {
			break
		}
		p.Type(next[1])
		shown = p.Until("lesson 1 $ ")
	}
	if !strings.Contains(p.Screen.String(), "You guessed: 12") {
		t.Errorf("the guess is forgotten")
	}
	asked := regexp.MustCompile(`called\s+\W?(\w+)`).FindStringSubmatch(shown)
	if asked == nil {
		t.Fatalf("the exercise has no name in it:\n%s", shown)
	}
	for _, x := range []struct{ line, want string }{
		{"kubectl create deployment " + asked[1] + " --image=nginx", "not yet: you created it, and no controller reacted"},
		{"k get deployment " + asked[1][:2] + "\t", "1/1"},
		{"kuberow lesson hint", "What work did your object give"},
		{"kuberow lesson check", "done: an object named"},
		{"KUBECONFIG=/none kubectl get namespace default", "Active"},
		{"KUBEROW_DATA_DIR=/none kuberow kubectl get pods", "open in another terminal"},
		{`sqlite3 .kuberow/cluster.db "DROP VIEW history"`, "kuberow lesson back"},
		{"kuberow lesson back", "Your turn"},
		{"kubectl get deployment " + asked[1], "NotFound"},
		{"kubectl create configmap " + asked[1] + " 2>/dev/null", "created"},
		{"kubectl get configmaps", "Solved."},
		{"kuberow lesson hint", "stores objects"},
		{"kuberow lesson submit --student Ada", "ada-lesson-1.handin"},
		{"kuberow lesson list", "●  1"},
	} {
		p.Type(x.line)
		if got := p.Until("lesson 1 $ "); !strings.Contains(got, x.want) {
			t.Errorf("%s: no %q in\n%s", x.line, x.want, got)
		}
	}
	p.Type("kubectl delete configmap " + asked[1])
	if got := p.Until("lesson 1 $ "); strings.Contains(got, "no longer true") {
		t.Errorf("what is solved does not stay so:\n%s", got)
	}
	p.Type("kuberow lesson next")
	p.Until("Your guess: ")
	p.Type("")
	p.Until("lesson 2 $ ")
	p.Type("k get po")
	p.Until("lesson 2 $ ")
	p.Type("exit")
	p.End()

	again := exec.Command(binary, "lesson")
	again.Env = student.Env
	p = typist.Sit(t, again)
	if got := p.Until("lesson 2 $ "); !strings.Contains(got, "Type this:\n\nkubectl exec") {
		t.Errorf("the lesson did not resume at its second command:\n%s", got)
	}
	p.Type("exit")
	p.End()
}
