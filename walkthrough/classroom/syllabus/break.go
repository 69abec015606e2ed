package syllabus

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"
)

const maxBreakWeeks = 52

// Break is one or more free weeks.
type Break struct {
	Title string
	Week  int // the first, counted like Moment.Week
	Weeks int

	line       int
	statedDays float64 // the length in its title, or 0
}

var (
	numberWords = strings.Fields("one two three four five six seven eight nine ten")
	// These find the length in a name such as "Winter break (2 weeks)", "1 week and 3 days" or "Easter, ten days".
	statedWeeks = regexp.MustCompile(`(?i)\b(\d+(?:[.,]\d+)?|one|two|three|four|five|six)[ -]?w(?:ee)?ks?\b` +
		`(?:,? (?:and )?` + daysPattern + `)?`)
	statedDays  = regexp.MustCompile(`(?i)\b` + daysPattern)
	daysPattern = `(\d\d?\d?|` + strings.Join(numberWords, "|") + `)[ -]?days?\b`
)

// freeWeeks reads a break that begins in a calendar week.
func (p *parser) freeWeeks(fields map[string]*yaml.Node, week int) Break {
	n := fields["break"]
	if len(fields) > 1 {
		p.fail(n, "a break is an item of its own, with no other fields")
	}
	if value := resolve(n); value != nil && value.Tag != "!!str" {
		p.fail(n, `expected the name of the break, such as "Holidays" or "Holidays, 2 weeks"`)
	}
	b := Break{Title: p.text(n), Week: week, Weeks: 1, line: n.Line}
	// Released schedules rely on a length in days, or with a fraction, being one week.
	if match := statedWeeks.FindStringSubmatch(b.Title); match != nil {
		weeks := parseCount(match[1])
		if weeks == 0 || weeks > maxBreakWeeks {
			p.fail(n, "a break lasts a whole number of weeks, from 1 to %d", maxBreakWeeks)
		} else if !strings.ContainsAny(match[1], ".,") {
			b.Weeks = int(weeks)
		}
		b.statedDays = 7 * weeks
		if days := parseCount(match[2]); days < 7 { // more would repeat the length, as in "2 weeks, 14 days"
			b.statedDays += days
		}
	} else if match := statedDays.FindStringSubmatch(b.Title); match != nil {
		b.statedDays = parseCount(match[1])
	}
	return b
}

// parseCount returns 0 for an empty text.
func parseCount(text string) float64 {
	if n, err := strconv.ParseFloat(strings.Replace(text, ",", ".", 1), 64); err == nil {
		return n
	}
	return float64(slices.IndexFunc(numberWords, func(word string) bool { return strings.EqualFold(word, text) }) + 1)
}
