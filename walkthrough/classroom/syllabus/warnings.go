package syllabus

import (
	"fmt"
	"math"
	"time"
)

// DayLayout is how messages about a schedule write a date.
const DayLayout = "Monday, January 2"

// Warnings lists the lines that give another date than their author may expect, each once and with both dates.
func Warnings(weeks []Week, start time.Time) (warnings []string) {
	warned := map[int]bool{} // by line
	for _, w := range weeks {
		for _, b := range w.Breaks {
			lastOf := func(days int) string { return start.AddDate(0, 0, 7*b.Week+days-1).Format(DayLayout) }
			if stated := int(math.Ceil(b.statedDays)); stated != 0 && stated != 7*b.Weeks {
				warnings = append(warnings, fmt.Sprintf("line %d: the break %q ends on %s, not on %s; "+
					"give its length as a whole number of weeks", b.line, b.Title, lastOf(7*b.Weeks), lastOf(stated)))
			}
		}
		moments := []Moment{w.Opens}
		for _, e := range w.Exercises {
			moments = append(moments, e.Opens, e.Due)
		}
		for _, m := range moments {
			if m.rival == nil || warned[m.rival.Line] {
				continue
			}
			other := *m.rival
			other.Week = m.Week
			other.Clock = m.Clock
			if other.Local(start) != m.Local(start) {
				warned[other.Line] = true
				warnings = append(warnings, fmt.Sprintf("line %d: %s alone means the week's first day, %s, "+
					"but with AM or PM it would mean %s; add the day that you want",
					other.Line, m.rival.Clock, m.spellDay(start), other.spellDay(start)))
			}
		}
	}
	return warnings
}

func (m Moment) spellDay(start time.Time) string {
	day, err := time.Parse("2006-01-02T15:04", m.Local(start))
	if err != nil { // February 29, in a year that has none
		return m.Date.near(start)
	}
	return day.Format(DayLayout)
}
