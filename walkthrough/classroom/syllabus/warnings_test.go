package syllabus

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"
)

func TestWarningsHaveBothDates(t *testing.T) {
	pause := func(name string) string { return "weeks:\n- title: A\n- break: " + name + "\n- title: B" }
	const twoWeeks = "weeks:\n- {title: A, exercises: [1]}\n- {title: B, exercises: [2]}"
	for _, c := range []struct{ text, want string }{
		{"due: 23:59\n" + twoWeeks, "line 1: 23:59 alone means the week's first day, Monday, September 2, " +
			"but with AM or PM it would mean Sunday, September 8;"},
		{"due: 23:59\nweeks: [{title: A, due: 5pm, exercises: [1]}]", "line 1: 23:59 alone"},
		{"due: 23:59\nweeks: [{title: A, due: Friday, exercises: [1]}]", ""},
		{"due: Feb 29\nweeks: [{title: A, due: '17:00', exercises: [1]}]", "it would mean 2031-02-29"},
		{"opens: 9:00\ndue: 11:59 PM\n" + twoWeeks, ""},
		{"sessions: [{title: A, opens: '9:00', due: '17:00', exercises: [1]}]", ""},
		{pause("Easter, ten days"), `line 3: the break "Easter, ten days" ends on Sunday, September 15, ` +
			"not on Wednesday, September 18;"},
		{pause("3 days"), "September 15, not on Wednesday, September 11"},
		{pause("14 days"), "September 15, not on Sunday, September 22"},
		{pause("1,5 weeks"), "September 15, not on Thursday, September 19"},
		{pause("2 weeks and 3 days"), "September 22, not on Wednesday, September 25"},
		{pause("7 days"), ""},
		{pause("2 weeks, 14 days"), ""},
		{pause("Labor Day"), ""},
	} {
		weeks, err := Parse("plan.yaml", []byte(c.text))
		check(t, err)
		got := Warnings(weeks, monday)
		if len(got) != min(len(c.want), 1) || !strings.Contains(strings.Join(got, ""), c.want) {
			t.Errorf("%q: got %q, want %q", c.text, got, c.want)
		}
	}
}

// The reference is the same schedule, written with AM and PM.
func TestWarningWhereverTheClockFormatMatters(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	times := []string{"", "", "TIME", "TIME", "noon", "Monday", "Wed TIME", "day 1", "day 9", "Sep 4", "Sep 20 TIME"}
	fields := func() (text string) {
		for _, name := range []string{"opens", "due"} {
			if value := times[random.IntN(len(times))]; value != "" {
				text += fmt.Sprintf("%s: %q,\n", name, value)
			}
		}
		return text
	}
	for range 300 {
		start := monday.AddDate(0, 0, random.IntN(3))
		text := fmt.Sprintf("{%s weeks: [{title: A}, {%s title: B, exercises: [{%s name: 1}, 2]}]}",
			fields(), fields(), fields())
		read := func(clock string) (dates, warnings []string) {
			weeks, err := Parse("plan.yaml", []byte(strings.ReplaceAll(text, "TIME", clock)))
			check(t, err)
			for _, m := range momentsOf(weeks) {
				dates = append(dates, m.Local(start))
			}
			return dates, Warnings(weeks, start)
		}
		dates, warnings := read("17:00")
		others, none := read("5:00 PM")
		if differ := fmt.Sprint(dates) != fmt.Sprint(others); differ != (warnings != nil) || none != nil {
			t.Errorf("%s\nfrom %s gives %v or %v, and the warnings %q and %q",
				text, start.Format(time.DateOnly), dates, others, warnings, none)
		}
	}
}

func momentsOf(weeks []Week) (all []Moment) {
	for _, w := range weeks {
		all = append(all, w.Opens)
		for _, e := range w.Exercises {
			all = append(all, e.Opens, e.Due)
		}
	}
	return all
}
