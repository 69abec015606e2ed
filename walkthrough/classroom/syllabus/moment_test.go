package syllabus

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"
)

var monday = time.Date(2030, 9, 2, 0, 0, 0, 0, time.UTC)

func dueAt(text string) (string, error) {
	weeks, err := Parse("plan.yaml", []byte("weeks:\n- title: A\n  exercises: [1]\n  due: "+text))
	if err != nil {
		return "", err
	}
	due := weeks[0].Exercises[0].Due
	local, err := time.Parse("2006-01-02T15:04", due.Local(monday))
	if err != nil {
		return "", err
	}
	return due.Local(monday), due.Check(local)
}

// Go's formatter writes random times in the ways that people and browsers do.
func TestFormattedTimesLoad(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for range 40 {
		clock := time.Duration(random.IntN(24*60)) * time.Minute
		for days, layouts := range map[int][]string{
			7: {"Monday 15:04", "Mon 3:04 PM", "Mon. at 3:04pm", "3:04\u202fPM Mon", "3:04 pm on Monday"},
			300: {
				"Mon, Jan 2, 3:04 PM MST", "Mon 2 Jan, 15:04 GMT", "January 2, 2006 at 3:04 PM", "2 Jan 2006 15:04",
				"2006-01-02 15:04", "2006-01-02T15:04:05", "2006/1/2 3:04pm", "15:04 Jan 2",
			},
		} {
			want := monday.AddDate(0, 0, random.IntN(days)).Add(clock)
			for _, layout := range layouts {
				if got, err := dueAt(want.Format(layout)); err != nil || got != want.Format("2006-01-02T15:04") {
					t.Errorf("%q: got %s, %v", want.Format(layout), got, err)
				}
			}
		}
	}
}

func TestTypedTimes(t *testing.T) {
	for text, want := range map[string]string{
		"Friday 5pm":            "2030-09-06T17:00",
		"Fri 5 p.m.":            "2030-09-06T17:00",
		"Friday":                "2030-09-06T23:59",
		"Mon":                   "2030-09-02T23:59",
		"day 10":                "2030-09-11T23:59",
		"Tues noon":             "2030-09-03T12:00",
		"Sunday at midnight":    "2030-09-08T23:59",
		"2030-09-20":            "2030-09-20T23:59",
		"the 20th of Sept":      "2030-09-20T23:59",
		"20.9.2030":             "2030-09-20T23:59",
		"9/20/2030":             "2030-09-20T23:59",
		"10/10/2030":            "2030-10-10T23:59",
		"9/10/2030":             "could be September 10 or October 9",
		"Sep 31":                "no such day",
		"Friday Sep 7":          "2030-09-07 is a Saturday, not a Friday",
		"Friday 5pm EDT":        "time zone is UTC, not EDT",
		"Friday 5":              "expected one such as",
		"Friday 25:00":          "expected one such as",
		"next Friday":           "expected one such as",
		"Friday 5pm or Sat 6pm": "expected one such as",
	} {
		t.Run(text, func(t *testing.T) {
			got, err := dueAt(text)
			if err != nil {
				got = err.Error()
			}
			if !strings.Contains(got, want) {
				t.Errorf("got %s, want %s", got, want)
			}
		})
	}
}

func TestDayInheritsItsTime(t *testing.T) {
	const text = "due: Sunday 5pm\nweeks: [{title: A, exercises: [{name: 1, opens: Tue midnight, due: Friday}]}]"
	weeks, err := Parse("plan.yaml", []byte(text))
	check(t, err)
	e := weeks[0].Exercises[0]
	if got := e.Opens.Local(monday) + " " + e.Due.Local(monday); got != "2030-09-03T00:00 2030-09-06T17:00" {
		t.Errorf("got %s", got)
	}
}

func TestTimeInheritsItsDay(t *testing.T) {
	for name, c := range map[string]struct{ text, want string }{
		"the last day":     {"due: 11:59 PM\nweeks: [{title: A, exercises: [1]}]", "2030-09-08T23:59"},
		"a weekday":        {"due: Friday 9:00\nweeks: [{title: A, due: 5pm, exercises: [1]}]", "2030-09-06T17:00"},
		"its own weekday":  {"due: Friday 9:00\nweeks: [{title: A, due: 5pm Sat, exercises: [1]}]", "2030-09-07T17:00"},
		"a session":        {"sessions: [{title: A, due: 5pm, exercises: [1]}]", "2030-09-02T17:00"},
		"a released style": {"weeks: [{title: A, due: '17:00', exercises: [1]}]", "2030-09-02T17:00"},
	} {
		t.Run(name, func(t *testing.T) {
			weeks, err := Parse("plan.yaml", []byte(c.text))
			check(t, err)
			if got := weeks[0].Exercises[0].Due.Local(monday); got != c.want {
				t.Errorf("got %s, want %s", got, c.want)
			}
		})
	}
}

func TestBreakLastsAsLongAsItSays(t *testing.T) {
	for name, length := range map[string]int{
		"Holidays": 1, "Reading week": 1, "Week 8": 1, "2 weeks": 2, "Winter (three weeks)": 3, "A 2-week break": 2,
		"Spring (2 wks)": 2, "10 days": 1, "14 days (2 weeks)": 2, "2.5 weeks": 1, "2 weeks and 3 days": 2,
	} {
		t.Run(name, func(t *testing.T) {
			weeks, err := Parse("plan.yaml", fmt.Appendf(nil, "weeks:\n- title: A\n- break: %s\n- title: B", name))
			check(t, err)
			want := monday.AddDate(0, 0, 7*(1+length)).Format("2006-01-02T15:04")
			if got := weeks[1].Opens.Local(monday); got != want || weeks[1].Breaks[0].Weeks != length {
				t.Errorf("the next week opens at %s after %+v, want %s", got, weeks[1].Breaks, want)
			}
		})
	}
}
