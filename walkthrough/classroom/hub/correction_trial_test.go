package hub

import (
	"os"
	"path/filepath"
	"testing"
)

func TestCorrectionMustGradeStoredWork(t *testing.T) {
	c := newCourse(t).skipMarks()
	check(t, c.store(c.grace.ID, 2, []byte("no version grades this"), false))
	dir := filepath.Join(t.TempDir(), "rollout")
	check(t, os.CopyFS(dir, os.DirFS("../../labs/rollout")))
	upload := func(columns string, status int, want string) {
		t.Helper()
		check(t, os.WriteFile(filepath.Join(dir, "grade.sql"), []byte("SELECT 'a' AS criterion, "+columns), 0o600))
		expect(t, c.upload(dir), status, want)
	}
	for _, one := range []struct {
		columns      string
		status       int
		want, points string
	}{
		{"1 AS points, json_extract('{}', 'status') AS seen", 400, "JSON path", "20"},
		{"'two' AS points", 400, "must be a number", "20"},
		{"1 AS points WHERE false", 400, "work of Ada: the checker failed: grade.sql returned no rows", "20"},
		{"3 AS points, true AS passed FROM deployments LIMIT 1", 200, "", "3"}, // no rows for an empty cluster
		{"3 AS points, false AS passed", 200, "", "0"},
	} {
		upload(one.columns, one.status, one.want)
		check(t, c.grader.GradePending(c.ctx))
		c.exports("grades.csv", "Ada", map[string]string{"points": one.points})
	}

	// Work on which the current version fails too is no evidence.
	work := c.adasWork()
	c.db.SQLForTests().MustExec(`DELETE FROM submission`)
	upload("'two' AS points", 200, "")
	check(t, c.store(c.ada.ID, 2, work, false))
	upload("'three' AS points", 200, "")
}
