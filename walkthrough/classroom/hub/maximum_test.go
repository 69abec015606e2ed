package hub

import (
	"context"
	"errors"
	"fmt"
	"testing"

	"kuberow/walkthrough/classroom/hub/internal/coursework"
)

// openWithoutEngine stands in for the container that runs a lab's setup.
// TestTeachersGrades in test/class has a real one.
func openWithoutEngine(ctx context.Context, c Config) (*hub, error) {
	h, err := open(ctx, c)
	if err != nil {
		return nil, err
	}
	maxima := map[string]float64{"rollout": 20, "repair": 20, "split": 20, "store": 10, "midterm": 10, "web": 6.5}
	h.maxima.GradeSetup = func(_ context.Context, a *coursework.Assignment) (float64, error) {
		points := maxima[a.Name]
		if points == 0 {
			return 0, errors.New("the test has no engine")
		}
		return points, nil
	}
	return h, nil
}

func TestOverrideLeavesTheMaximumAlone(t *testing.T) {
	t.Chdir(t.TempDir())
	c := openQuietly(t, Config{}, "2030-03-19T00:00")
	c.must(loadLine, "weeks: [{title: Pods, exercises: [1, 2, rollout]}]")
	c.addStudent("Ada")
	c.addStudent("Grace")
	c.must("POST assignments/2/students/1/override", `{"points": 1, "maximum": 1}`)
	const route, book = "gradebook?by=week", "Name,Week 1\nPoints Possible,110\nAda,%s\nGrace,%s\n"
	empty := fmt.Sprintf(book, "", "")
	c.expectFilled(route, empty, fmt.Sprintf(book, "5", ""), "")
	c.must("POST assignments/3/students/2/override", `{"points": 90, "maximum": 100}`)
	c.must("POST assignments/4/students/2/override", `{"points": 1, "maximum": 4}`)
	c.expectFilled(route, empty, fmt.Sprintf(book, "5", "29.5"), "")
	c.exports("assignments/3/grades.csv", "Grace", map[string]string{"points": "0.9", "maximum": "1"})
	c.exports("assignments/4/grades.csv", "Grace", map[string]string{"points": "5", "maximum": "20"})
	expect(t, c.asStaff(c.key(), "GET class", ""), 200, `"worth":{"2":1,"3":1,"4":20}`)
}

func TestLabIsMeasuredOnceForEachVersion(t *testing.T) {
	t.Chdir(t.TempDir())
	c := openQuietly(t, Config{Assign: []string{writeLab(t, "own", "First")}}, "2030-03-19T00:00")
	c.addStudent("Ada")
	c.must("POST assignments/2/students/1/override", `{"points": 1, "maximum": 2}`)
	expectPoints := func(measured float64, want string) {
		t.Helper()
		c.maxima.GradeSetup = func(context.Context, *coursework.Assignment) (float64, error) { return measured, nil }
		c.exports("grades.csv", "Ada", map[string]string{"points": want})
	}
	expectPoints(8, "4")
	c.reopen(c.Config)
	expectPoints(999, "4")
	appendLine(t, "own/grade.sql")
	c.reopen(c.Config)
	expectPoints(12, "6")
}

func TestUnknownMaximumIsNotTakenFromAScore(t *testing.T) {
	t.Chdir(t.TempDir())
	c := openQuietly(t, Config{Assign: []string{writeLab(t, "own", "First")}}, "2030-03-19T00:00")
	c.addStudent("Ada")
	c.must("POST assignments/2/students/1/override", `{"points": 1, "maximum": 2}`)
	const book = "Name,own\nAda,\n"
	c.expectFilled("gradebook", book, book, "the setup of own could not be graded")
	c.exports("grades.csv", "Ada", map[string]string{"points": "1", "maximum": "2"})
	expect(t, c.asStaff(c.key(), "GET class", ""), 200, `"unknown":{"2":"the test has no engine"}`)
}
