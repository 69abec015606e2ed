package lesson

import (
	"cmp"
	"slices"
	"strconv"

	"kuberow/walkthrough/classroom/syllabus"
)

const unscheduled = "Other lessons"

// weekOf returns the heading of a lesson's week, and the lesson's position in the whole course. The numbers of lessons
// never change, so that order is not numerical.
func weekOf(number int) (heading string, position int) {
	name := strconv.Itoa(number)
	for _, week := range syllabus.Semester() {
		for _, e := range week.Exercises {
			if e.Name == name {
				return week.Label + ": " + week.Title, position
			}
			position++
		}
	}
	return unscheduled, position + number
}

func comparePositions(a, b *Lesson) int {
	_, i := weekOf(a.Number)
	_, j := weekOf(b.Number)
	return cmp.Compare(i, j)
}

func inSuggestedOrder(all []*Lesson) []*Lesson {
	return slices.SortedStableFunc(slices.Values(all), comparePositions)
}

// After returns the lesson that follows l in the suggested order, or nil if l is the last.
func After(all []*Lesson, l *Lesson) *Lesson {
	for _, other := range inSuggestedOrder(all) {
		if comparePositions(other, l) > 0 {
			return other
		}
	}
	return nil
}
