package syllabus

import (
	"encoding/json"
	"strings"
	"testing"
	"time"
)

// FuzzParse checks that a file is either rejected under its name, or gives dates that the hub can use.
func FuzzParse(f *testing.F) {
	workshop, _ := BuiltIn("workshop")
	f.Add(string(workshop))
	f.Add(sample)
	f.Add("weeks: [&w {title: A, reading: {B: 1-keys}, due: '23:59', exercises: [1]}, {break: 1.5 weeks}, *w]")
	f.Fuzz(func(t *testing.T, text string) { checkParse(t, text) })
}

// FuzzValues reaches the forms of times and breaks, which mutations of a whole file rarely keep within valid YAML.
func FuzzValues(f *testing.F) {
	f.Add("Mon, Sep 2, 9:00 AM GMT+2", "23:59", "Winter, two weeks")
	f.Add("2030-09-02T09:00:00", "5 p.m. on the 20th of Sept", "1 week and 3 days")
	f.Add("day 10 at noon", "20.9.2030 midnight", "10 days")
	f.Add("Friday", "never", "2,5 wks")
	f.Fuzz(func(t *testing.T, usual, own, pause string) {
		week := map[string]any{"title": "A", "due": own, "exercises": []int{1}}
		text, err := json.Marshal(map[string]any{
			"opens": usual, "due": usual, "weeks": []any{map[string]string{"break": pause}, week},
		})
		check(t, err)
		checkParse(t, string(text))
	})
}

func checkParse(t *testing.T, text string) {
	t.Helper()
	weeks, err := Parse("plan.yaml", []byte(text))
	if err != nil {
		if !strings.HasPrefix(err.Error(), "plan.yaml") {
			t.Fatalf("the error does not name the file: %v", err)
		}
		return
	}
	if len(weeks) == 0 {
		t.Fatal("the schedule has no weeks")
	}
	for _, w := range weeks {
		if w.Title == "" || w.Opens.Local(monday) == "" {
			t.Fatalf("a week has no title, or never opens: %+v", w)
		}
		for _, b := range w.Breaks {
			if b.Weeks < 1 || b.Weeks > maxBreakWeeks {
				t.Fatalf("a break lasts %d weeks", b.Weeks)
			}
		}
	}
	leapYear := time.Date(2032, 2, 2, 0, 0, 0, 0, time.UTC) // in which every date without a year exists
	for _, m := range momentsOf(weeks) {
		if local := m.Local(leapYear); local != "" {
			if _, err := time.Parse("2006-01-02T15:04", local); err != nil || m.Line < 1 {
				t.Fatalf("line %d gives %s: %v", m.Line, local, err)
			}
		}
	}
	for _, warning := range Warnings(weeks, monday) {
		if !strings.HasPrefix(warning, "line ") || strings.Contains(warning, "\n") {
			t.Fatalf("a warning is not one line with its position: %q", warning)
		}
	}
}
