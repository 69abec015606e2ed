package varying

import (
	"regexp"
	"strconv"
	"strings"
	"sync"
	"time"
)

// A Clock knows when a run took place. A time outside the run is a constant, such as an expiry date in a manifest.
type Clock struct {
	From, To time.Time
	Stamps   map[int64]bool // Unix times that the cluster assigned; its clock may differ, and its objects may be older
}

// A Reading is the position of a reading of the clock in a text.
type Reading struct {
	Start, End int
	Coarse     bool // it lacks the date or the seconds, so it could also be a constant that fits by chance
}

const (
	weekday   = `(?:(?:Mon|Tue|Wed|Thu|Fri|Sat|Sun),? )?`
	month     = `(?:Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec)`
	timeOfDay = `\d\d:\d\d:\d\d(?:[.,]\d+)?`
	zone      = `(?:Z| [+-]\d{4} (?:[A-Z]{3,5}\b|[+-]\d{2,4})| ?[+-]\d\d:?\d\d| UTC| GMT(?:[+-]\d{4})?)?`

	// spelledTime matches a date with a time, as RFC 3339, RFC 1123, Go, date(1), JavaScript and Python write it.
	spelledTime = `\d{4}[-/]\d\d[-/]\d\d[T _]` + timeOfDay + zone + `(?: m=\+[\d.]+)?|` +
		weekday + month + ` +\d\d? ` + timeOfDay + `(?: [A-Z]{3,5}| [+-]\d{2,4})? \d{4}|` +
		weekday + `(?:\d\d? ` + month + `|` + month + ` \d\d) \d{4} ` + timeOfDay + zone + `|` +
		`\d{4}(?:, \d\d?){4,5}`
)

var (
	candidate = sync.OnceValue(func() *regexp.Regexp {
		return regexp.MustCompile(spelledTime + `|\d{10,}(?:\.\d+)?|` +
			`\d{4}[-/.]?\d\d[-/.]?\d\d(?:[T _-]\d\d[:-]?\d\d(?:[:-]?\d\d)?)?|` + timeOfDay)
	})
	decoration = regexp.MustCompile(`^` + weekday + `|(:\d\d:\d\d).*?( \d{4})?$`) // weekday, fraction and zone
	separators = strings.NewReplacer("-", "", "/", "", ".", "", ":", "", "T", "", "_", "", " ", "")
)

// Readings finds the readings of the clock in a text.
func (c Clock) Readings(text string) (all []Reading) {
	if !strings.ContainsAny(text, "012") { // every year, hour and Unix time has one
		return nil
	}
	for _, at := range FindInLines(candidate(), text, mayHaveTime) {
		found := text[at[0]:at[1]]
		if isDigitAt(text, at[0]-1) || isDigitAt(text, at[1]) {
			continue
		}
		bare := decoration.ReplaceAllString(found, "$1$2")
		if c.isUnixTime(found) || c.isInstant(bare) {
			all = append(all, Reading{Start: at[0], End: at[1]})
		} else if c.isCoarse(separators.Replace(bare)) {
			all = append(all, Reading{Start: at[0], End: at[1], Coarse: true})
		}
	}
	return all
}

// mayHaveTime looks for the least that a candidate has: a time of day, or a year and four more digits.
func mayHaveTime(line string) bool {
	var digits, run, longestRun int
	for i := range len(line) {
		if !isDigitAt(line, i) {
			run = 0
			continue
		}
		digits++
		run++
		longestRun = max(longestRun, run)
	}
	return digits >= 6 && strings.Count(line, ":") >= 2 || digits >= 8 && longestRun >= 4
}

func isDigitAt(text string, i int) bool {
	return i >= 0 && i < len(text) && '0' <= text[i] && text[i] <= '9'
}

func (c Clock) showed(unix int64) bool { return c.From.Unix() <= unix && unix <= c.To.Unix()+1 }

// isUnixTime accepts seconds, milliseconds, microseconds and nanoseconds.
func (c Clock) isUnixTime(text string) bool {
	const digits = 10
	whole, _, _ := strings.Cut(text, ".")
	if len(whole) < digits || len(whole) > digits+9 || (len(whole)-digits)%3 != 0 {
		return false
	}
	unix, err := strconv.ParseInt(whole[:digits], 10, 64)
	return err == nil && (c.showed(unix) || c.Stamps[unix])
}

// isInstant accepts every time zone, because a command may set its own.
func (c Clock) isInstant(text string) bool {
	t, err := time.Parse("20060102150405", separators.Replace(text))
	for _, layout := range []string{
		"Jan _2 15:04:05 2006", "_2 Jan 2006 15:04:05", "Jan _2 2006 15:04:05", "2006, 1, 2, 15, 4, 5", "2006, 1, 2, 15, 4",
	} {
		if err != nil {
			t, err = time.Parse(layout, text)
		}
	}
	if err != nil {
		return false
	}
	for offset := -14 * time.Hour; offset <= 12*time.Hour; offset += 15 * time.Minute {
		if c.showed(t.Add(offset).Unix()) {
			return true
		}
	}
	_, local := t.Local().Zone()
	return c.Stamps[t.Unix()] || c.Stamps[t.Unix()-int64(local)]
}

// isCoarse accepts a time of day, a date, and a date with the hour or minute, in UTC or the local zone.
func (c Clock) isCoarse(digits string) bool {
	layout := map[int]string{6: "150405", 8: "20060102", 10: "2006010215", 12: "200601021504"}[len(digits)]
	if layout == "" {
		return false
	}
	for _, location := range []*time.Location{time.UTC, time.Local} {
		from := c.From.In(location).Format(layout)
		to := c.To.In(location).Format(layout)
		pastMidnight := from > to
		if from <= digits && digits <= to || pastMidnight && (from <= digits || digits <= to) {
			return true
		}
	}
	return false
}
