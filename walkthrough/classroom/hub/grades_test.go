package hub

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"kuberow/walkthrough/classroom/drill"
	"kuberow/walkthrough/classroom/hub/internal/classdb"
	"kuberow/walkthrough/classroom/hub/workspace"
	"kuberow/walkthrough/classroom/submission"
)

func (c *course) adasWork() []byte {
	_, file, err := c.db.Submissions.File(classdb.Submission{ID: 1})
	check(c.t, err)
	return file
}

func TestBestSubmissionOutlastsManyOthers(t *testing.T) {
	c := newCourse(t)
	for i := range 2 * classdb.SubmissionsKept {
		check(t, c.store(c.ada.ID, 2, fmt.Append(nil, i), false))
		expect(t, c.asStaff(c.key(), "GET grades.csv", ""), 409, "still being graded")
		c.db.SQLForTests().MustExec(`UPDATE submission SET result = '{}', points = 3, maximum = 20 WHERE result IS NULL`)
	}
	if all, err := c.db.Submissions.Of(c.ada.Pair(2)); len(all) != classdb.SubmissionsKept+1 {
		t.Errorf("%d are kept: %v", len(all), err)
	}
	c.exports("grades.csv", "Ada", map[string]string{"points": "3"})
	c.must("POST assignments/2/settings", `{"counts": "best"}`)
	c.exports("grades.csv", "Ada", map[string]string{"points": "20"})
}

func TestDeadlineCollectsAndFindsCopies(t *testing.T) {
	c := newCourse(t)
	c.must("POST assignments/2/settings", `{"due": "2030-03-02T00:00", "timeZone": "Asia/Tokyo"}`)
	c.setTime("2030-03-01T15:00")
	expect(t, c.asStaff(c.key(), "POST assignments/2/gradebook", "Name\nAda\n"), 409, "collected")
	for _, s := range c.everyone() {
		check(t, s.MarkStarted(2))
		check(t, c.db.Work.SetSnapshot(s.Pair(2), c.adasWork()))
		check(t, c.db.Work.SetLaterSnapshot(s.Pair(2), nil))
		s.workspace.CollectDue()
	}
	check(t, c.grader.GradePending(c.ctx))
	for _, path := range []string{"grades.csv", "assignments/2/grades.csv"} {
		c.exports(path, "Ada", map[string]string{"points": "20", "status": "submitted", "copies": "Grace"})
		c.exports(path, "Grace", map[string]string{
			"points": "", "status": "collected", "copies": "Ada", "submitted at": "2030-03-02T00:00:00+09:00",
			"not graded because": `it is the work of "Ada"`,
		})
	}
}

func TestLaterSnapshotEndsWithItsSnapshot(t *testing.T) {
	c := newCourse(t)
	for _, next := range []string{"newer work", ""} {
		check(t, c.db.Work.SetSnapshot(c.ada.Pair(2), []byte("work")))
		check(t, c.db.Work.SetLaterSnapshot(c.ada.Pair(2), []byte("later")))
		check(t, c.db.Work.SetSnapshot(c.ada.Pair(2), []byte(next)))
		var left bool
		check(t, c.db.SQLForTests().Get(&left, `SELECT count(*) FROM later_snapshot`))
		if left {
			t.Errorf("it is left beside the snapshot %q", next)
		}
	}
}

func TestCollectedWorkIsNotShownAsSubmitted(t *testing.T) {
	c := newCourse(t)
	check(t, c.store(c.grace.ID, 2, c.adasWork(), true))
	if v, _ := c.viewOf(c.grace); v.Submitted[2] != 0 {
		t.Errorf("collected work is shown as submitted at %d", v.Submitted[2])
	}
	check(t, c.store(c.grace.ID, 2, []byte("her own"), false))
	if v, _ := c.viewOf(c.grace); v.Submitted[2] != c.now() {
		t.Errorf("her submission is shown at %d, want %d", v.Submitted[2], c.now())
	}
}

func TestStartingOverDoesNotHideASolution(t *testing.T) {
	c := newCourse(t).skipMarks()
	const id = 4
	c.must("POST assignments/4/open", "true")
	expect(t, c.as(c.ada, "POST /api/open", `{"assignment": 4}`), 200, "")
	solve := func(now int64) {
		results := map[string]submission.Result{"requests succeed": {Passed: true}, drill.Unaided: {Passed: true}}
		work := submission.Work{
			History: c.adasWork(), Receipt: submission.Receipt{Exercise: "drill-7", Now: now, Results: results},
		}
		check(t, c.store(c.ada.ID, id, work.File("Ada"), false))
		check(t, c.grader.GradePending(c.ctx))
	}
	solve(1)
	c.exports("assignments/4/grades.csv", "Ada", map[string]string{"points": "1"})
	for range 2 { // a container repeats its report
		check(t, c.db.Grades.AddAids(c.ada.Pair(id), []classdb.Aid{{ID: "a", Kind: string(workspace.Solution)}}))
	}
	expect(t, c.as(c.ada, "POST /api/restart", `{"erase": true}`), 200, "")
	solve(2)
	c.exports("assignments/4/grades.csv", "Ada", map[string]string{
		"points": "0", "solutions viewed": "1", "restarts": "1", "notes": "viewed the solution",
	})
}

func TestScoresAreHiddenUntilReleased(t *testing.T) {
	c := newCourse(t)
	c.must("POST assignments/2/students/1/override", `{"points": 17.5, "maximum": 20, "comment": "Too slow"}`)
	for _, released := range []bool{false, true} {
		v, _ := c.viewOf(c.ada)
		text, err := json.Marshal(v)
		check(t, err)
		seen := string(text) + c.as(c.ada, "GET /api/grades", "").Body.String()
		for _, secret := range []string{"17.5", `"maximum":20`, "Too slow", "criterion"} {
			if strings.Contains(seen, secret) != released {
				t.Errorf("released is %t, which does not fit %s in %s", released, secret, seen)
			}
		}
		c.must("POST assignments/2/settings", `{"released": true}`)
	}
}

func TestOverridesReachEveryExport(t *testing.T) {
	c := newCourse(t)
	const override = "POST assignments/2/students/2/override"
	c.rejects(override, `{"points": -1, "maximum": 4}`, "from 0")
	c.rejects(override, `{"points": 1}`, "needs a maximum")
	c.must(override, `{"points": 3, "maximum": 4, "comment": "=oral"}`)
	c.must("POST students/2/edit", `{"name": "=1+1", "email": "g2@example.org"}`)
	for _, path := range []string{"grades.csv", "assignments/2/grades.csv"} {
		c.exports(path, "'=1+1", map[string]string{
			"points": "15", "maximum": "20", "automatic points": "", "comment": "'=oral", "graded by": "Teacher",
			"not graded because": "",
		})
	}
	c.exports("links.csv", "'=1+1", map[string]string{"link": c.linkOf(c.grace)})
	const book = "Name,Email,Grade\nAda,a@example.org,%s\nGrace,g1@example.org,\nGrace,g2@example.org,%s\n"
	filled, report := c.fill("assignments/2/gradebook?scale=50", fmt.Sprintf(book, "", ""))
	if filled != fmt.Sprintf(book, "50", "37.5") {
		t.Errorf("got:\n%s%s", filled, report)
	}
	c.must(override, `{}`)
	c.exports("grades.csv", "'=1+1", map[string]string{"points": "", "graded by": ""})
}

func TestAStaleEditKeepsAColleaguesOverride(t *testing.T) {
	c := newCourse(t)
	const override = "POST assignments/2/students/2/override"
	c.must(override, `{"points": 3, "maximum": 4, "replaces": {}}`)
	c.rejects(override, `{"comment": "Good", "replaces": {}}`, "Teacher has changed this score")
	c.exports("grades.csv", "Grace", map[string]string{"points": "15", "comment": ""})

	c.must(override, `{"comment": "Good", "replaces": {"points": 3, "maximum": 4, "gradedBy": "Teacher"}}`)
	c.exports("grades.csv", "Grace", map[string]string{"points": "", "comment": "Good"})
}
