package lms

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"
)

// The reference is the time from which each name was made.
func TestLatestAttemptStands(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for _, form := range []struct{ name, layout string }{
		{"week_1_s%d_attempt_%s_web.yaml", "2006-01-02-15-04-05"},
		{"%d-77 - Bo Li-Wu - %s/web.yaml", "Jan 2, 2006 3:04 PM"},
		{"%d-77 - bo Bo Li - %s - 2 - web.yaml", "Jan 2, 2006 03:04\u202fPM"},
		{"%d-77 - Bo Li- %s", "2 January, 2006 3:04PM"},
	} {
		var paths []string
		var times []time.Time
		latest := map[int]time.Time{}
		const students = 30
		for i := range 3 * students {
			minutes := random.IntN([]int{24 * 60, 400 * 24 * 60}[i%2])
			at := time.Date(2026, time.November, 3, 0, minutes, 0, 0, time.UTC)
			date := strings.ReplaceAll(at.Format(form.layout), ":", "")
			paths = append(paths, fmt.Sprintf(form.name, i%students, date))
			times = append(times, at)
			if at.After(latest[i%students]) {
				latest[i%students] = at
			}
		}
		for i, got := range Standings(paths) {
			if got == Unordered || (got == Latest) != times[i].Equal(latest[i%students]) {
				t.Errorf("%s has the standing %d, and the latest is of %s", paths[i], got, latest[i%students])
			}
		}
	}
}

func TestUnreadableDatesAreNotOrdered(t *testing.T) {
	got := Standings([]string{
		"1-7 - Ada - 3 févr. 2026 1000/a", "1-7 - Ada - 4 févr. 2026 0900/a",
		"2-7 - Bo - 3 févr. 2026 1000/a", "2-7 - Bo - 3 févr. 2026 1000/b",
		"3-7 - Cy - 2026-02-03 1000", "3-7 - Cy - 2026-02-04 1000",
		"ada/a", "Di_4_assignsubmission_file/1-7 - Ada - Nov 3, 2026 1000 AM",
	})
	want := []Standing{Unordered, Unordered, Latest, Latest, Unordered, Unordered, Latest, Latest}
	if fmt.Sprint(got) != fmt.Sprint(want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
