package syllabus

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"
)

const maxDay = 366

const startOfDay, endOfDay = "00:00", "23:59"

// Moment is a local time, relative to the first day of a course. The zero value means never.
// The hub recognizes an unchanged schedule by its JSON, so a new field must be omitted if it is empty.
type Moment struct {
	Week    int           // calendar weeks after the first, including breaks
	Day     int           // days after the start of that week
	Weekday *time.Weekday // replaces Day, unless it is nil
	Clock   string        // such as 09:00
	Date    Date          `json:",omitzero"`  // replaces Week, Day and Weekday
	Zone    string        `json:",omitempty"` // as the pages show it after a time, such as CEST or GMT+2
	Line    int           `json:"-"`

	// rival is the 24-hour time that put the moment on the week's first day, with the day that a 12-hour time would
	// have inherited. It is nil if there is no such time.
	rival *Moment
}

// Local returns the moment in the form 2030-01-31T23:59, or "" for never. It counts days on the calendar, so daylight
// saving time does not move the time of day.
func (m Moment) Local(start time.Time) string {
	if m.Clock == "" {
		return ""
	}
	if m.Date != (Date{}) {
		return m.Date.near(start) + "T" + m.Clock
	}
	day := m.Day
	if m.Weekday != nil {
		day = int(*m.Weekday-start.Weekday()+7) % 7
	}
	return start.AddDate(0, 0, 7*m.Week+day).Format(time.DateOnly) + "T" + m.Clock
}

// Check returns an error if the moment names another weekday or zone than t has, which is its time in the course.
func (m Moment) Check(t time.Time) error {
	if m.Weekday != nil && *m.Weekday != t.Weekday() {
		return fmt.Errorf("%s is a %s, not a %s", t.Format(time.DateOnly), t.Weekday(), m.Weekday)
	}
	if name, offset := t.Zone(); m.Zone != "" && m.Zone != name && m.Zone != offsetName(offset) {
		return fmt.Errorf("on %s, the class's time zone is %s, not %s; leave out the zone",
			t.Format(time.DateOnly), name, m.Zone)
	}
	return nil
}

// offsetName returns what a browser calls a zone for which it has no abbreviation.
func offsetName(seconds int) string {
	hours := seconds / 3600
	if minutes := seconds % 3600 / 60; minutes != 0 {
		return fmt.Sprintf("GMT%+d:%02d", hours, max(minutes, -minutes))
	}
	return strings.TrimSuffix(fmt.Sprintf("GMT%+d", hours), "+0")
}

var (
	errForm = errors.New(`expected one such as "Friday 5pm", "day 7 23:59" or "2030-01-31 17:00"`)

	// These match text in lower case, with single spaces.
	timeOfDay = regexp.MustCompile(`(?:^| )(noon|midnight|\d\d?(?::\d\d)? ?[ap]\.?m\.?|\d\d?:\d\d(?::00)?)` +
		`(?: ((?:gmt|utc)[+-][\d:]+|[a-z]{1,3}t|utc)$)?(?: |$)`)
	isoSeparator = regexp.MustCompile(`(\d)t(\d)`)
	filler       = regexp.MustCompile(`\b(?:at|on|by|the|of)\b|,`)
	dayNumber    = regexp.MustCompile(`^day (\d+)$`)
)

// parseMoment accepts "never", or a day and a time of day in either order, of which one may be missing. That one
// is taken from usual. edge is what midnight means: the start of the day for an opening time, and its end for a deadline.
func parseMoment(text string, line int, usual Moment, edge string) (Moment, error) {
	plain := filler.ReplaceAllString(isoSeparator.ReplaceAllString(strings.ToLower(text), "$1 $2"), " ")
	plain = strings.Join(strings.Fields(plain), " ")
	if plain == "never" {
		return Moment{}, nil
	}
	m := Moment{Clock: cmp.Or(usual.Clock, edge)}
	// Released schedules rely on a 24-hour time alone being on the week's first day.
	if _, err := time.Parse("15:04", plain); err == nil {
		m.rival = new(*cmp.Or(usual.rival, &usual))
		m.rival.Clock = plain
		m.rival.Line = line
	} else if isOnlyTime(plain) {
		m.Day = usual.Day
		m.Weekday = usual.Weekday
		m.Date = usual.Date
		m.rival = usual.rival
	}
	if err := m.read(plain, edge); err != nil {
		return Moment{}, fmt.Errorf("invalid time %q; %w", text, err)
	}
	return m, nil
}

func isOnlyTime(text string) bool {
	match := timeOfDay.FindStringSubmatch(text)
	return match != nil && match[0] == text && weekday(match[2]) == nil
}

func (m *Moment) read(text, edge string) (err error) {
	match := timeOfDay.FindStringSubmatch(text)
	if match == nil {
		return m.readDay(text)
	}
	if m.Clock, err = parseClock(match[1], edge); err != nil {
		return err
	}
	zone := match[2]
	day := strings.TrimSpace(strings.Replace(text, match[0], " ", 1))
	if weekday(zone) != nil { // "5pm Sat"
		return m.readDay(strings.TrimSpace(zone + " " + day))
	}
	m.Zone = strings.ToUpper(zone)
	if day == "" {
		return nil
	}
	return m.readDay(day)
}

func parseClock(text, edge string) (string, error) {
	switch text {
	case "noon":
		return "12:00", nil
	case "midnight":
		return edge, nil
	}
	text = strings.NewReplacer(" ", "", ".", "").Replace(text)
	for _, layout := range []string{"15:04", "15:04:05", "3:04pm", "3pm"} {
		if clock, err := time.Parse(layout, text); err == nil {
			return clock.Format("15:04"), nil
		}
	}
	return "", errForm
}

// readDay accepts "day 8", a weekday, a date, or a weekday and a date.
func (m *Moment) readDay(text string) (err error) {
	if match := dayNumber.FindStringSubmatch(text); match != nil {
		n, err := strconv.Atoi(match[1])
		if err != nil || n < 1 || n > maxDay {
			return fmt.Errorf("the day must be from 1 to %d", maxDay)
		}
		m.Day = n - 1
		return nil
	}
	first, rest, _ := strings.Cut(text, " ")
	m.Weekday = weekday(first)
	switch {
	case m.Weekday == nil:
		m.Date, err = parseDate(text)
	case rest != "":
		m.Date, err = parseDate(rest)
	}
	return err
}

// weekday returns nil if word names none.
func weekday(word string) *time.Weekday {
	for day := range time.Weekday(7) {
		if abbreviates(word, day.String()) {
			return &day
		}
	}
	return nil
}

// abbreviates reports whether word is at least three letters of a name, in lower case.
func abbreviates(word, name string) bool {
	word = strings.TrimSuffix(word, ".")
	return len(word) >= 3 && strings.HasPrefix(strings.ToLower(name), word)
}
