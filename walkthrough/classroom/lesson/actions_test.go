package lesson

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"kuberow/internal/base/screen"
	"kuberow/walkthrough/classroom/play"
)

func TestActionsNeedNoTerminal(t *testing.T) {
	l := load(t, writeLesson(t, "$ kubectl get pods", ""))
	a, err := l.start(t.Context(), t.TempDir(), "seed", screen.Screen{})
	must(t, err)
	defer func() { must(t, a.Desk.Close()) }()
	var left transition
	actions := Session{Lessons: []*Lesson{l}}.actions(a, func(next transition) { left = next })
	request := func(r play.Request, text string, progress play.Progress) {
		t.Helper()
		reply := actions[r.Action](t.Context(), r)
		expect(t, reply.Text, text)
		if diff := cmp.Diff(progress, reply.Progress); diff != "" || strings.ContainsAny(reply.Text, "\x1b\f") {
			t.Errorf("%s: %q, progress (-want +got):\n%s", r.Action, reply.Text, diff)
		}
	}
	const withheld = "the solution is available after the last hint"
	guided := play.Progress{Steps: 1, Command: "kubectl get pods", NoSolution: withheld}
	request(play.Request{Action: play.Intro}, "Well?", guided)
	request(play.Request{Action: play.Guess, Guess: "None."}, "Type this", guided)
	request(play.Request{Action: play.Task}, "Type this", guided)
	request(play.Request{Action: play.Back}, "not reached the exercise", guided)
	request(play.Request{Action: play.Next, Lesson: "9"}, "lesson 9 not found", guided)
	if left != (transition{}) {
		t.Errorf("the shell was closed: %+v", left)
	}

	failing := play.Progress{Step: 1, Steps: 1, Checks: []play.Condition{{Fact: "exists"}}, NoSolution: withheld}
	request(play.Request{Action: play.Ran, Words: strings.Fields("kubectl get pods")}, "You guessed: None.", failing)
	request(play.Request{Action: play.Guess, Guess: "Late."}, "Your turn", failing)
	request(play.Request{Action: play.Hint}, "First.", failing)
	_, _, err = a.Desk.Type(t.Context(), "kubectl create configmap otter")
	must(t, err)
	solved := play.Progress{Step: 1, Steps: 1, Checks: []play.Condition{{Fact: "exists", Passed: true}}, Solved: true}
	request(play.Request{Action: play.Check}, "Solved.", solved)
	request(play.Request{Action: play.Task}, "There is no next lesson", solved)
	request(play.Request{Action: play.Next, Lesson: "1", Reset: true}, "", solved)
	if left != (transition{lesson: l, reset: true}) {
		t.Errorf("got %+v", left)
	}
}

func TestListShowsPositionsAndNumbers(t *testing.T) {
	all, err := All()
	must(t, err)
	var out strings.Builder
	must(t, List(all, screen.Screen{}, &out))
	for _, want := range []string{"Week 12: Consensus\n", " 1/4  lesson 16  ", " 4/4  lesson 33  "} {
		expect(t, out.String(), want)
	}
}
