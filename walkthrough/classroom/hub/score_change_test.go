package hub

import (
	"fmt"
	"strings"
	"testing"

	"kuberow/walkthrough/classroom/hub/internal/classdb"
)

func TestRecordNamesEachCause(t *testing.T) {
	c := newCourse(t)
	c.db.SQLForTests().MustExec(`UPDATE submission SET points = 0, maximum = 0, note = 'grading timed out'`)
	c.must("POST assignments/2/students/1/retry", "")
	check(t, c.store(c.ada.ID, 2, []byte("damaged"), false))
	check(t, c.grader.GradePending(c.ctx))
	c.must("POST assignments/2/settings", `{"counts": "best"}`)
	c.must("POST assignments/2/students/1/override", `{"comment": "This changes no score."}`)
	c.must("POST assignments/2/students/1/override", `{"points": 13.5, "maximum": 20}`)
	c.must("POST assignments/2/students/1/override", `{}`)

	changes, err := c.db.Grades.Changes(classdb.Pair{Student: c.ada.ID, Assignment: 2})
	check(t, err)
	got := ""
	for _, one := range changes {
		got += fmt.Sprintf("%g to %g: %s(%s); ", one.Old.Points, one.Points, one.Cause, one.Author)
	}
	want := "0 to 20: retry(); 20 to 0: submission(); 0 to 20: counting(); " +
		"20 to 13.5: override(Teacher); 13.5 to 20: override(Teacher); "
	if got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}

	for _, released := range []bool{false, true} {
		c.must("POST assignments/2/settings", fmt.Sprintf(`{"released": %t}`, released))
		own := c.as(c.ada, "GET /api/grades", "").Body.String()
		if strings.Contains(own, "13.5") || strings.Contains(own, `"cause"`) != released {
			t.Errorf("released is %t, and the student sees %s", released, own)
		}
	}
}
