package hub

import (
	"encoding/csv"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"kuberow/walkthrough/classroom/hub/internal/classdb"
	"kuberow/walkthrough/classroom/hub/internal/coursework"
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

	c.must("POST assignments/2/students/1/extension", noonOf("2030-04-10"))
	c.must(extendAllLine, noonOf("2030-05-01"))
	c.rejects("POST assignments/2/students/1/extension", noonOf("2030-04-11"), "shorten that first")
	c.must(extendAllLine, "{}")
	c.expectDue("2030-04-10 2030-04-20 2030-04-07")
	// An earlier hub stored its Extend all as separate extensions.
	c.must(extendAllLine, `{"replacesOwn": true}`)
	c.expectDue("2030-03-24 2030-03-31 2030-04-07")
	c.expectEffects(loadLine, "weeks: [{title: A, exercises: [1]}]", fmt.Sprintf("2 %s\n3 %[1]s\n", coursework.Withdrawn))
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

// The model is the rule as the manual states it, in days of March 2030, with 0 for none.
func TestDueDatesFollowTheGeneralExtension(t *testing.T) {
	type state struct {
		due, own                 int
		closed, isOwn, isCovered bool // isOwn and isCovered are for extensions that were granted after the closing
	}
	day := func(n int) string { return time.Date(2030, 3, n, 0, 0, 0, 0, time.UTC).Format(time.DateOnly) }
	for seed := range uint64(3) {
		r := rand.New(rand.NewPCG(seed, 152))
		c := threeWeeks(t)
		all := []*state{{due: 24}, {due: 31}, {due: 38}}
		until := 0
		for range 30 {
			i := r.IntN(len(all))
			a := all[i]
			path := fmt.Sprint("POST assignments/", i+2)
			later := 60 + r.IntN(40)
			switch r.IntN(7) {
			case 0, 1:
				until = later
				c.must(extendAllLine, noonOf(day(until)))
				for _, a := range all {
					a.isCovered = a.closed
				}
			case 2:
				until = 0
				c.must(extendAllLine, "{}")
			case 3:
				a.due = later
				c.must(path+"/settings", `{"due": "`+day(a.due)+`T12:00", "timeZone": "UTC"}`)
			case 4:
				*a = state{due: a.due, own: a.own, closed: !a.closed}
				c.must(path+"/open", fmt.Sprint(!a.closed))
			case 5:
				if (a.closed || later > a.due) && later >= until {
					a.own = later
					a.isOwn = a.closed
					c.must(path+"/students/1/extension", noonOf(day(later)))
				}
			case 6:
				if len(all) == 3 {
					all = append(all, &state{due: 45})
					c.must(loadLine, "weeks: [{title: A, exercises: [1]}, {title: B, exercises: [2]}, "+
						"{title: C, exercises: [3]}, {title: D, exercises: [4]}]")
				}
			}
			grades, err := c.grades(c.course.Graded(), c.student(1))
			check(t, err)
			for i, a := range all {
				want := max(a.due, a.own, until)
				if a.closed {
					want = max(map[bool]int{true: a.own}[a.isOwn], map[bool]int{true: until}[a.isCovered])
				}
				got := time.Unix(grades[i].Deadline, 0).UTC().Format(time.DateOnly)
				if isClosed := grades[i].Phase == classdb.Closed; isClosed != (want == 0) || want != 0 && got != day(want) {
					t.Fatalf("seed %d: %+v with the rule %d is %s until %s", seed, a, until, grades[i].Phase, got)
				}
			}
		}
	}
}
