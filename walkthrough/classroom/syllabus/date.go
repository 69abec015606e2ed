package syllabus

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"time"
)

// Date is a day of the calendar.
type Date struct {
	Year  int // 0 if the file names none
	Month time.Month
	Day   int
}

// near returns the date in the form 2030-01-31. Without a year, it is in the twelve months that begin a month before
// the course does, because work may open early.
func (d Date) near(start time.Time) string {
	earliest := start.AddDate(0, -1, 0)
	year := earliest.Year()
	if time.Date(year, d.Month, d.Day, 0, 0, 0, 0, start.Location()).Before(earliest) {
		year++
	}
	return fmt.Sprintf("%04d-%02d-%02d", cmp.Or(d.Year, year), d.Month, d.Day)
}

const (
	dayPart   = `(?P<day>\d\d?)(?:st|nd|rd|th|\.)?`
	monthPart = `(?P<month>[a-z]+\.?)`
	yearPart  = `(?: (?P<year>\d{4}))?`
)

var (
	dateForms = []*regexp.Regexp{
		regexp.MustCompile(`^(?P<year>\d{4})[-/](?P<month>\d\d?)[-/](?P<day>\d\d?)$`),
		regexp.MustCompile(`^` + monthPart + ` ` + dayPart + yearPart + `$`),
		regexp.MustCompile(`^` + dayPart + ` ` + monthPart + yearPart + `$`),
	}
	// eitherOrder has the day first in some countries, and the month in others.
	eitherOrder = regexp.MustCompile(`^(\d\d?)[-/.](\d\d?)[-/.](\d{4})$`)
)

// parseDate needs text in lower case.
func parseDate(text string) (Date, error) {
	for _, form := range dateForms {
		if match := form.FindStringSubmatch(text); match != nil {
			part := func(name string) string { return match[form.SubexpIndex(name)] }
			return newDate(part("year"), part("month"), part("day"))
		}
	}
	match := eitherOrder.FindStringSubmatch(text)
	if match == nil {
		return Date{}, errForm
	}
	monthFirst, monthFirstErr := newDate(match[3], match[1], match[2])
	dayFirst, dayFirstErr := newDate(match[3], match[2], match[1])
	switch {
	case monthFirstErr != nil:
		return dayFirst, dayFirstErr
	case dayFirstErr == nil && dayFirst != monthFirst:
		return Date{}, fmt.Errorf("it could be %s %d or %s %d, so write the month's name",
			monthFirst.Month, monthFirst.Day, dayFirst.Month, dayFirst.Day)
	}
	return monthFirst, nil
}

// newDate accepts a month's name or number, and an empty year.
func newDate(year, month, day string) (Date, error) {
	var d Date
	d.Year, _ = strconv.Atoi(year)
	d.Day, _ = strconv.Atoi(day)
	number, _ := strconv.Atoi(month)
	for m := time.January; m <= time.December; m++ {
		if number == int(m) || abbreviates(month, m.String()) {
			d.Month = m
		}
	}
	if d.Month == 0 {
		return Date{}, errForm
	}
	if time.Date(d.Year, d.Month, d.Day, 0, 0, 0, 0, time.UTC).Day() != d.Day { // year 0 is a leap year
		return Date{}, errors.New("that month has no such day")
	}
	return d, nil
}
