package hub

import (
	"fmt"
	"testing"
)

func TestDatesAndExtensions(t *testing.T) {
	c := newCourse(t)
	at := func(utc, want string) {
		t.Helper()
		c.setTime(utc)
		if got := fmt.Sprintf("%s %s", c.ada.Phase(2), c.grace.Phase(2)); got != want {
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
	before := c.course.Get(2)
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
	if c.course.Get(2) != before {
		t.Errorf("the settings are now %+v", c.course.Get(2).Settings)
	}
}
