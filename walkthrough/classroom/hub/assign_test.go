package hub

import (
	"testing"

	"kuberow/walkthrough/classroom/hub/internal/signin"
)

func TestALabWithoutACheckHidesItsScores(t *testing.T) {
	h := newHub(t, "revision-audit", "repair", "2")
	for _, a := range h.course.Graded() {
		if a.Released == (a.Name == "revision-audit") {
			t.Errorf("%s shows its scores: %t", a.Name, a.Released)
		}
	}
	teacher := h.cookie(signin.Teacher, h.key())
	const assign = "POST /api/teacher/assignments"
	expect(t, h.send(assign+"?preview&name=detective", "", teacher...), 200, `"released":false`)
	expect(t, h.send(assign+"?preview&name=rollout", "", teacher...), 200, `"released":true`)

	expect(t, h.send(assign+"/2/settings", `{"released": true}`, teacher...), 200, "")
	expect(t, h.send(assign+"?name=revision-audit", "", teacher...), 200, "")
	if !h.course.Get(2).Released {
		t.Error("assigning the lab again hid the released scores")
	}
}
