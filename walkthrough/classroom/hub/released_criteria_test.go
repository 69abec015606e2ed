package hub

import (
	"os"
	"strings"
	"testing"
)

// The dc085d83 binary hosted "./web 2 --max-students 7", with the lab in test/testdata/dc085d83. The teacher imported
// Ada and Zoë, and added an assistant. Ada met two of three criteria, asked for help, and got a reply. For the lesson,
// the teacher excused Ada, and gave Zoë a point with a comment. The CSV file beside the class is what that binary
// exported. VACUUM removed the free pages. Its keys were never used for anything else.
func TestReleasedClassWithCriteriaOpensWhole(t *testing.T) {
	packed, err := os.ReadFile("testdata/class-dc085d83.db.gz")
	check(t, err)
	exported, err := os.ReadFile("testdata/class-dc085d83-grades.csv")
	check(t, err)
	t.Chdir(t.TempDir())
	check(t, os.WriteFile("class.db", gunzip(t, packed), 0o600))
	check(t, os.WriteFile("released.db", gunzip(t, packed), 0o600))
	session(t, Config{}, func(c *course) {
		c.expectRowsOf("released.db")
		if got := c.must("GET grades.csv", ""); got != string(exported) {
			t.Errorf("the export is:\n%swant:\n%s", got, exported)
		}
		expect(t, c.as(c.student(1), "GET /api/replies", ""), 200, "Read task.md.")

		var home []byte
		check(t, c.db.SQLForTests().Get(&home, `SELECT home FROM work WHERE student = 1 AND assignment = 2`))
		if notes := untar(t, gunzip(t, home))["web-ada/notes"]; string(notes) != "stored note\n" {
			t.Errorf("Ada's notes are %q", notes)
		}

		// That binary stored an override with the maximum that the teacher entered.
		c.db.SQLForTests().MustExec(`UPDATE record SET points = 90, maximum = 100 WHERE student = 2 AND assignment = 3`)
	})
	session(t, Config{}, func(c *course) {
		want := strings.Replace(string(exported), "Zoë,lesson-2,1,1,", "Zoë,lesson-2,0.9,1,", 1)
		if got := c.must("GET grades.csv", ""); got != want {
			t.Errorf("with 90 of 100 points, the export is:\n%swant:\n%s", got, want)
		}
	})
}
