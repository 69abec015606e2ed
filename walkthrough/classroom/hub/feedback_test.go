package hub

import (
	"encoding/json"
	"strings"
	"testing"

	"kuberow/walkthrough/classroom/hub/internal/grading"
	"kuberow/walkthrough/classroom/lab"
)

// setResult replaces the result of Ada's submission with the JSON of a grader, and returns what she then sees.
func (c *course) setResult(text string) string {
	var result lab.Handin
	check(c.t, json.Unmarshal([]byte(text), &result))
	stored, err := grading.Storable(result)
	check(c.t, err)
	c.db.SQLForTests().MustExec(`UPDATE submission SET result = ?, points = ?, maximum = ?, note = ?`,
		string(stored.Details), stored.Points, stored.Maximum, stored.Note)
	c.must("POST assignments/2/settings", `{"released": true}`)
	return c.as(c.ada, "GET /api/grades", "").Body.String()
}

func TestStudentSeesOnlyTheNotesAboutReadiness(t *testing.T) {
	seen := newCourse(t).setResult(`{"results": [{"criterion": "ready", "points": 1}],
		"notes": ["for the teacher", "it crashes"], "unready": ["it crashes"]}`)
	if !strings.Contains(seen, "it crashes") || strings.Contains(seen, "for the teacher") {
		t.Errorf("the student sees %s", seen)
	}
}

func TestUndecidedSubmissionHasNoScore(t *testing.T) {
	c := newCourse(t)
	seen := c.setResult(`{"results": [{"criterion": "a", "points": 3, "passed": true},
		{"criterion": "b", "points": 4, "review": "a word is hidden"}]}`)
	if !strings.Contains(seen, "the teacher must decide 4 of 7 points") {
		t.Errorf("the student sees %s", seen)
	}
	c.exports("assignments/2/grades.csv", "Ada", map[string]string{"points": ""})
}
