package varying

import (
	"regexp"
	"slices"
	"strings"
)

var numericTime = regexp.MustCompile(`^\d{4}(\D?)\d\d(\D?)\d\d(\D?)\d\d(\D?)\d\d(\D?)\d\d(?:[.,]\d+)?`)

// Formats names the distinct formats of the exact readings in a text.
func (c Clock) Formats(text string) (formats []string) {
	for _, r := range c.Readings(text) {
		if !r.Coarse {
			formats = append(formats, c.format(text[r.Start:r.End]))
		}
	}
	slices.Sort(formats)
	return slices.Compact(formats)
}

// format ignores what depends on the machine or the moment: which zone, the locale, and a fraction that may be zero.
func (c Clock) format(reading string) string {
	if c.isUnixTime(reading) {
		units := map[int]string{10: "seconds", 13: "milliseconds", 16: "microseconds", 19: "nanoseconds"}
		whole, _, _ := strings.Cut(reading, ".")
		return "Unix " + units[len(whole)]
	}
	withoutZone := numericTime.FindString(reading)
	if withoutZone == "" {
		return "free text"
	}
	layout := numericTime.ReplaceAllString(withoutZone, "YYYY${1}MM${2}DD${3}hh${4}mm${5}ss")
	if withoutZone != reading {
		return layout + " with a zone"
	}
	return layout
}
