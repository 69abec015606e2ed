package lesson_test

import (
	"flag"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"

	"kuberow/cli"
	"kuberow/internal/base/screen"
	"kuberow/walkthrough/classroom/lesson"
	"kuberow/walkthrough/classroom/play/typist"
)

var allWays = flag.Bool("all", false, "play every answer of every lesson, not only some answers of every fourth")

// TestMain lets this binary be what is typed in a lesson.
func TestMain(m *testing.M) {
	if slices.Contains(cli.Names, cli.Called()) || len(os.Args) > 1 && os.Args[1] == "lab" {
		os.Exit(cli.Run(os.Args, cli.StandardStreams()))
	}
	os.Exit(typist.OnEmptyMachine(m))
}

func TestLessonsHaveNoNetwork(t *testing.T) { typist.NoNetwork(t) }

func all(t *testing.T) []*lesson.Lesson {
	t.Helper()
	lessons, err := lesson.All()
	if err != nil {
		t.Fatal(err)
	}
	return lessons
}

// Lessons are promises to people who cannot tell what is broken.
func TestEveryWayThroughALessonEndsAsItsAuthorSays(t *testing.T) {
	for i, l := range all(t) {
		t.Run(l.Name, func(t *testing.T) {
			if testing.Short() && i%6 != 0 {
				t.Skip("make test-all runs this")
			}
			t.Parallel()
			a, err := l.Start(t.Context(), l.Name, screen.Screen{})
			if err != nil {
				t.Fatal(err)
			}
			defer a.Desk.Close()
			entries := l.Entries()
			typeFirst(t, a, entries[0])
			lesson.WantFullMarks(t, a)
			if !*allWays && i%4 != 3 {
				return
			}
			for _, e := range entries[1:] {
				if !*allWays && len(e.Red) > 1 { // these would nearly double the time
					continue
				}
				t.Run(strconv.Itoa(e.Number), func(t *testing.T) {
					var shown strings.Builder
					if err := a.Again(t.Context(), e, &shown); err != nil {
						t.Errorf("%v\n%s", err, &shown)
					}
				})
			}
		})
	}
}
