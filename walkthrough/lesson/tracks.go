package lesson

import (
	"cmp"
	"slices"
)

// tracks is the suggested order of the built-in lessons. Their numbers never change, so it is not numerical.
var tracks = []struct {
	name    string
	lessons []int
}{
	{"Fundamentals", []int{1, 2, 3, 4, 5, 6, 7, 55, 8, 9}},
	{"Running applications", []int{17, 18, 19, 20, 36, 21, 43, 22}},
	{"Changing applications", []int{38, 41, 42, 44, 40}},
	{"Scheduling and scaling", []int{14, 50, 23, 39}},
	{"Networking", []int{24, 45, 46, 25, 47}},
	{"Security", []int{15, 48, 49, 27, 35}},
	{"Storage", []int{52, 53}},
	{"Inside the control plane", []int{10, 11, 12, 13, 26, 28, 54, 16}},
	{"Administration", []int{29, 51, 30, 31, 32, 33, 34, 37}},
}

const otherTrack = "Other lessons"

// trackOf returns a lesson's track, and its position in the whole course.
func trackOf(number int) (name string, position int) {
	for _, t := range tracks {
		if i := slices.Index(t.lessons, number); i >= 0 {
			return t.name, position + i
		}
		position += len(t.lessons)
	}
	return otherTrack, position + number
}

func comparePositions(a, b *Lesson) int {
	_, i := trackOf(a.Number)
	_, j := trackOf(b.Number)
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
