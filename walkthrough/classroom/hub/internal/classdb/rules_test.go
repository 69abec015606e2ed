package classdb

import (
	"fmt"
	"strings"
	"testing"
)

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestWhichSubmissionCounts(t *testing.T) {
	own := func(points float64) Submission { return Submission{Points: points, Maximum: 9} }
	collected := func(points float64) Submission { return Submission{Points: points, Maximum: 9, Collected: true} }
	for _, c := range []struct {
		all          []Submission
		latest, best int
	}{
		{[]Submission{own(9), own(2)}, 1, 0},
		{[]Submission{own(5), collected(0)}, 0, 0},
		{[]Submission{own(5), collected(5)}, 0, 0},
		{[]Submission{own(9), own(2), collected(5)}, 2, 0},
		{[]Submission{collected(5), own(2)}, 1, 0},
		{[]Submission{own(0), {}}, 1, 0},
		{[]Submission{{}, collected(0)}, 1, 1},
	} {
		if CountLatest.Choose(c.all) != c.all[c.latest] || CountBest.Choose(c.all) != c.all[c.best] {
			t.Errorf("%+v: got %+v and %+v", c, CountLatest.Choose(c.all), CountBest.Choose(c.all))
		}
	}
}

func TestExamEndsAtItsLimitOrDueDate(t *testing.T) {
	a := Assignment{Open: true, Settings: Settings{Exam: true, Minutes: 10, DueAt: 2000}}
	for r, want := range map[Record]int64{
		{}:                              2000,
		{Started: true, StartedAt: 100}: 700,
		{Started: true, StartedAt: 100, ExtraMinutes: 5}:   1000,
		{Started: true, StartedAt: 1900}:                   2000,
		{Started: true, StartedAt: 1900, ExtraMinutes: 5}:  2300,
		{Started: true, StartedAt: 1900, ExtendedTo: 9000}: 2500,
	} {
		if a.Phase(r, want-1) == Closed || a.Phase(r, want) != Closed {
			t.Errorf("%+v ends at %d, want %d", r, a.Deadline(r), want)
		}
	}
}

func TestUselessExtensionIsRejected(t *testing.T) {
	before := Record{Started: true}
	for _, c := range []struct {
		open                bool
		now, until, minutes int64
		want                string
	}{
		{true, 900, 0, 6, "<nil>"},
		{true, 900, 0, 5, "extra minutes must exceed 5"},
		{true, 900, 9000, 0, "extra minutes must exceed 5"},
		{true, 300, 9000, 0, "still ends at"},
		{false, 300, 0, 5, "would stay closed"},
		{false, 300, 9000, 0, "<nil>"},
	} {
		a := Assignment{Open: c.open, Settings: Settings{Exam: true, Minutes: 10, DueAt: 2000}}
		after := Record{Started: true, ExtendedTo: c.until, ExtraMinutes: c.minutes, AfterClose: c.until != 0}
		if err := a.checkExtension(before, after, c.now); !strings.Contains(fmt.Sprint(err), c.want) {
			t.Errorf("%+v: got %v", c, err)
		}
	}
}

func TestALaterDueDateOvertakesAnExtension(t *testing.T) {
	for due, want := range map[int64]bool{100: true, 200: false, 300: false} {
		a := Assignment{Open: true}
		a.DueAt = due
		if got := a.isExtended(Record{ExtendedTo: 200}); got != want {
			t.Errorf("due at %d: extended is %v", due, got)
		}
	}
}
