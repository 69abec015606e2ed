package hub

import (
	"fmt"
	"strings"
	"testing"
)

func TestOnlyFullPointsAreDone(t *testing.T) {
	c := newCourse(t).skipMarks()
	c.must("POST assignments/2/settings", `{"released": true}`)
	expect(t, c.as(c.ada, "GET /api/view", ""), 200, `"done":{"2":true}`)
	c.must("POST assignments/2/students/1/override", `{"points": 0, "maximum": 20}`)
	expect(t, c.as(c.ada, "GET /api/view", ""), 200, `"done":{}`)
	c.must("POST assignments/2/settings", `{"released": false}`) // the mark must not reveal the score
	expect(t, c.as(c.ada, "GET /api/view", ""), 200, `"done":{"2":true}`)
}

func TestUnsolvedDrillHasNoRipple(t *testing.T) {
	h := newHub(t, "drill:7", "admin-drill:7")
	for _, a := range h.course.Graded() {
		for _, route := range rippleRoutes {
			err := checkRoute("page/"+route, a, false)
			if !strings.Contains(fmt.Sprint(err), "until it is solved") {
				t.Errorf("%s, %s: got %v", a.Kind, route, err)
			}
		}
	}
}
