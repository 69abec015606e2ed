//go:build !linux

package lesson_test

import (
	"testing"

	"kuberow/walkthrough/classroom/lesson"
	"kuberow/walkthrough/classroom/play"
)

// typeFirst does without a terminal.
func typeFirst(t *testing.T, a *lesson.Attempt, e lesson.Entry) {
	t.Helper()
	err := a.Follow(t.Context(), e, func(line string) error {
		words, err := play.Words(line)
		if err == nil {
			_, _, err = a.Desk.Type(t.Context(), line)
		}
		if err == nil {
			a.Heard(t.Context(), words)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}
