package lesson

import (
	"io"
	"strings"
	"testing"

	"kuberow/internal/base/screen"
	"kuberow/walkthrough/inspect/ripple"
)

func TestFeedbackOfTheFirstLesson(t *testing.T) {
	all, err := All()
	must(t, err)
	l := all[0]
	l.Checks = []check{{Fact: "the test says so", SQL: "SELECT 1 WHERE 0"}}
	a, err := l.Start(t.Context(), "", screen.Screen{})
	must(t, err)
	t.Cleanup(func() { must(t, a.leave(io.Discard)) })

	a.guess = "two"
	typeLine(t, a, a.awaited())
	answer := typeLine(t, a, a.awaited())
	expect(t, answer, "You guessed: two")
	expect(t, answer, "More than twenty")

	typeLine(t, a, "kubectl run typo --image=ngnix")
	expect(t, typeLine(t, a, "kubectl get pod typo"), "ImagePull")

	typeLine(t, a, a.awaited())
	typeLine(t, a, a.awaited())
	l.Checks[0].SQL = "SELECT 1" // as after an edit on a node, which writes no object
	summary := typeLine(t, a, "kubectl get nodes")
	expect(t, summary, "Solved.")
	if strings.Contains(summary, "kubectl run") {
		t.Errorf("the summary shows a command from before the exercise:\n%s", summary)
	}
}

func TestSetupIsNotTheStudents(t *testing.T) {
	// The setup of lesson 9 acts as other users, whom the student must be able to see.
	for number, writer := range map[string]string{"9": "anna", "19": "lesson-setup"} {
		a := atExercise(t, number)
		output, _, err := a.Desk.Type(t.Context(), "kuberow ripple")
		must(t, err)
		expect(t, output, "  "+writer+"  ")

		typeLine(t, a, "kubectl create configmap mine")
		rows, err := ripple.Changes(t.Context(), a.Desk.Database(), ripple.Filter{By: "you"})
		if err != nil || len(rows) != 1 || rows[0].Writer() != "you" {
			t.Errorf("lesson %s: the student's writes are %+v, %v; want one", number, rows, err)
		}
	}
}
