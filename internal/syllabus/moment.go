package syllabus

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
)

const maxDay = 366

// Moment is a local time, relative to the first day of a course. The zero value means never.
type Moment struct {
	Week    int           // calendar weeks after the first, including breaks
	Day     int           // days after the start of that week
	Weekday *time.Weekday // replaces Day, unless it is nil
	Clock   string        // such as 09:00
	Line    int           `json:"-"`
}

// Local returns the moment in the form 2030-01-31T23:59, or "" for never. It counts days on the calendar, so daylight
// saving time does not move the time of day.
func (m Moment) Local(start time.Time) string {
	if m.Clock == "" {
		return ""
	}
	day := m.Day
	if m.Weekday != nil {
		day = int(*m.Weekday-start.Weekday()+7) % 7
	}
	return start.AddDate(0, 0, 7*m.Week+day).Format(time.DateOnly) + "T" + m.Clock
}

// parseMoment accepts "Friday 17:00", "day 8 9:00", "9:00" and "never".
func parseMoment(text string) (Moment, error) {
	invalid := fmt.Errorf(`invalid time %q; expected one such as "Friday 17:00" or "day 7 23:59"`, text)
	words := strings.Fields(strings.ToLower(strings.ReplaceAll(text, ",", " ")))
	if slices.Equal(words, []string{"never"}) {
		return Moment{}, nil
	}
	if len(words) == 0 {
		return Moment{}, invalid
	}
	clock, err := time.Parse("15:04", words[len(words)-1])
	if err != nil {
		return Moment{}, invalid
	}
	m := Moment{Clock: clock.Format("15:04")}
	switch day := words[:len(words)-1]; {
	case len(day) == 0:
	case len(day) == 1 && weekday(day[0]) != nil:
		m.Weekday = weekday(day[0])
	case len(day) == 2 && day[0] == "day":
		n, err := strconv.Atoi(day[1])
		if err != nil || n < 1 || n > maxDay {
			return Moment{}, fmt.Errorf("the day in %q must be from 1 to %d", text, maxDay)
		}
		m.Day = n - 1
	default:
		return Moment{}, invalid
	}
	return m, nil
}

// weekday accepts at least three letters of a name in lower case. It returns nil for anything else.
func weekday(name string) *time.Weekday {
	for day := range time.Weekday(7) {
		if len(name) >= 3 && strings.HasPrefix(strings.ToLower(day.String()), name) {
			return &day
		}
	}
	return nil
}
