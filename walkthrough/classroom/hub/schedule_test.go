package hub

import (
	"fmt"
	"strings"
	"testing"
)

func TestDatesAndExtensions(t *testing.T) {
	c := newCourse(t)
	at := func(utc, want string) {
		t.Helper()
		c.setTime(utc)
		if got := fmt.Sprintf("%s %s", c.phaseFor(c.ada, 2), c.phaseFor(c.grace, 2)); got != want {
			t.Errorf("at %s, Ada and Grace have %q, want %q", utc, got, want)
		}
	}
	const extend = "POST assignments/2/students/2/extension"
	const week = `{"until": "2030-04-08T00:00", "timeZone": "UTC"}`
	c.rejects(extend, week, "no due date")
	// Summer time begins in between.
	c.must("POST assignments/2/settings",
		`{"opens": "2030-03-25T09:00", "due": "2030-04-01T09:00", "timeZone": "Europe/Berlin"}`)
	c.rejects(extend, `{"until": "2030-03-30T00:00", "timeZone": "UTC"}`, "after the assignment's due date")
	c.must(extend, week)
	at("2030-03-25T07:59", "scheduled scheduled")
	expect(t, c.as(c.ada, "POST /api/open", `{"assignment": 2}`), 400, "not open")
	at("2030-03-25T08:00", "open open")
	at("2030-04-01T06:59", "open open")
	at("2030-04-01T07:00", "closed open")
	expect(t, c.as(c.ada, "POST /api/restart", `{"erase": true}`), 409, "has closed")
	c.must("POST assignments/2/open", "false")
	at("2030-04-02T00:00", "closed closed")
	c.must("POST assignments/2/students/1/extension", week)
	at("2030-04-02T00:00", "open closed")
	c.must("POST assignments/2/open", "true")
	at("2030-04-02T00:00", "open open")
	at("2030-04-08T00:00", "closed closed")
}

func TestInvalidSettingsChangeNothing(t *testing.T) {
	c := newCourse(t)
	before := c.assignment(2)
	for form, reason := range map[string]string{
		`{"due": "2030-03-31T02:30", "timeZone": "Europe/Berlin"}`: "does not exist",
		`{"due": "2030-10-27T02:30", "timeZone": "Europe/Berlin"}`: "occurs twice",
		`{"due": "2030-02-30T12:00", "timeZone": "UTC"}`:           "invalid time",

		`{"opens": "2030-05-02T00:00", "due": "2030-05-01T00:00", "timeZone": "UTC"}`: "after the opening",

		`{"due": "2030-05-01T12:00"}`: "unknown time zone",
		`{"counts": "first"}`:         "must be",
		`{"minutes": 5}`:              "only an exam",
		`{"exam": true}`:              "only a lab of your own",
	} {
		c.rejects("POST assignments/2/settings", form, reason)
	}
	if c.assignment(2) != before {
		t.Errorf("the settings are now %+v", c.assignment(2).settings)
	}
}

func TestExamEndsAtItsLimitOrDueDate(t *testing.T) {
	a := assignment{Open: true, settings: settings{Exam: true, Minutes: 10, DueAt: 2000}}
	for r, want := range map[record]int64{
		{}:                              2000,
		{Started: true, StartedAt: 100}: 700,
		{Started: true, StartedAt: 100, ExtraMinutes: 5}:   1000,
		{Started: true, StartedAt: 1900}:                   2000,
		{Started: true, StartedAt: 1900, ExtraMinutes: 5}:  2300,
		{Started: true, StartedAt: 1900, ExtendedTo: 9000}: 2500,
	} {
		if a.phase(r, want-1) == closed || a.phase(r, want) != closed {
			t.Errorf("%+v ends at %d, want %d", r, a.deadline(r), want)
		}
	}
}

func TestUselessExtensionIsRejected(t *testing.T) {
	before := record{Started: true}
	for _, c := range []struct {
		open                bool
		now, until, minutes int64
		want                string
	}{
		{true, 900, 0, 6, "<nil>"},
		{true, 900, 0, 5, "extra minutes must exceed 5"},
		{true, 900, 9000, 0, "extra minutes must exceed 5"},
		{true, 300, 9000, 0, "still ends at"},
		{false, 300, 0, 5, "would stay closed"},
		{false, 300, 9000, 0, "<nil>"},
	} {
		a := assignment{Open: c.open, settings: settings{Exam: true, Minutes: 10, DueAt: 2000}}
		after := record{Started: true, ExtendedTo: c.until, ExtraMinutes: c.minutes, AfterClose: c.until != 0}
		if err := a.checkExtension(before, after, c.now); !strings.Contains(fmt.Sprint(err), c.want) {
			t.Errorf("%+v: got %v", c, err)
		}
	}
}

func TestALaterDueDateOvertakesAnExtension(t *testing.T) {
	for due, want := range map[int64]bool{100: true, 200: false, 300: false} {
		a := assignment{Open: true}
		a.DueAt = due
		if got := a.isExtended(record{ExtendedTo: 200}); got != want {
			t.Errorf("due at %d: extended is %v", due, got)
		}
	}
}
