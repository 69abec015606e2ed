package hub

import (
	"encoding/csv"
	"fmt"
	"slices"
	"strings"
	"testing"
)

// threeWeeks has the assignments 2, 3 and 4, which are due on March 24, March 31 and April 7.
func threeWeeks(t *testing.T) *course {
	t.Chdir(t.TempDir())
	c := openQuietly(t, Config{}, "2030-03-19T00:00")
	c.must(loadLine, "weeks: [{title: A, exercises: [1]}, {title: B, exercises: [2]}, {title: C, exercises: [3]}]")
	c.addStudent("Ada")
	return c
}

func (c *course) expectDue(want string) {
	c.t.Helper()
	rows, err := csv.NewReader(strings.NewReader(c.must("GET grades.csv", ""))).ReadAll()
	check(c.t, err)
	var days []string
	for _, row := range rows[1:] {
		day, _, _ := strings.Cut(row[slices.Index(rows[0], "due at")], "T")
		days = append(days, day)
	}
	if got := strings.Join(days, " "); got != want {
		c.t.Errorf("the work is due on %s, want %s", got, want)
	}
}

func noonOf(day string) string { return `{"until": "` + day + `T12:00", "timeZone": "UTC"}` }

const extendAllLine = "POST students/1/extension"

func TestExtendAllCanBeCorrectedAndWithdrawn(t *testing.T) {
	c := threeWeeks(t)
	c.must("POST assignments/3/students/1/extension", noonOf("2030-04-20"))
	c.must(extendAllLine, noonOf("2031-04-02"))
	c.expectDue("2031-04-02 2031-04-02 2031-04-02")
	c.reopen(c.Config)
	expect(t, c.asStaff(c.key(), extendAllLine, noonOf("2030-04-02")), 200, `"general":1,`)
	c.expectDue("2030-04-02 2030-04-20 2030-04-07")
	c.must(extendAllLine, "{}")
	c.expectDue("2030-03-24 2030-04-20 2030-04-07")

	c.must(extendAllLine, noonOf("2030-05-01"))
	c.must("POST assignments/2/students/1/extension", noonOf("2030-04-10"))
	c.must(extendAllLine, "{}")
	c.expectDue("2030-04-10 2030-04-20 2030-04-07")
	// An earlier hub stored its Extend all as separate extensions.
	c.must(extendAllLine, `{"replacesOwn": true}`)
	c.expectDue("2030-03-24 2030-03-31 2030-04-07")
	c.expectEffects(loadLine, "weeks: [{title: A, exercises: [1]}]", fmt.Sprintf("2 %s\n3 %[1]s\n", withdrawn))
}

func TestWithdrawingRevivesNoExtensionThatCloseEnded(t *testing.T) {
	c := threeWeeks(t)
	c.must("POST assignments/2/open", "false")
	c.must("POST assignments/2/students/1/extension", noonOf("2030-04-10"))
	c.must(extendAllLine, noonOf("2030-05-01"))
	c.must("POST assignments/2/open", "false")
	c.must(extendAllLine, "{}")
	expect(t, c.as(c.student(1), "POST /api/open", `{"assignment": 2}`), 400, "not open")
}

func TestScoresFormIsStoredWholeOrNotAtAll(t *testing.T) {
	c := threeWeeks(t)
	const line = "POST assignments/2/students/1/override"
	form := func(points int, day string) string {
		return fmt.Sprintf(`{"points": %d, "maximum": 1, "extension": %s}`, points, noonOf(day))
	}
	c.rejects(line, form(-1, "2030-04-02"), "from 0")
	c.rejects(line, form(1, "2030-03-20"), "after the assignment's due date")
	c.expectDue("2030-03-24 2030-03-31 2030-04-07")
	c.exports("grades.csv", "Ada", map[string]string{"points": ""})
	c.must(line, form(1, "2030-04-02"))
	c.expectDue("2030-04-02 2030-03-31 2030-04-07")
	c.exports("grades.csv", "Ada", map[string]string{"points": "1"})
}
