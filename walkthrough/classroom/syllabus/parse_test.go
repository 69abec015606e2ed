package syllabus

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

const sample = `opens: 8:00
weeks:
- title: Pods
  exercises: [1, {name: "drill:7", due: never}]
- break: Holidays
- title: Services
  due: Mon 17:00
  exercises:
  - 010
  - {name: ./final, opens: Friday 9:00, due: day 10 12:00, examMinutes: 90}
`

func TestDates(t *testing.T) {
	const want = `Week 1 1 2030-02-20T08:00 2030-02-26T23:59 0
Week 1 drill:7 2030-02-20T08:00  0
Week 2 010 2030-03-06T08:00 2030-03-11T17:00 0
Week 2 ./final 2030-03-08T09:00 2030-03-15T12:00 90
`
	wednesday := time.Date(2030, 2, 20, 0, 0, 0, 0, time.UTC)
	fromWindows := "\uFEFF" + strings.ReplaceAll(sample, "\n", " \t\r\n")
	for _, text := range []string{sample, fromWindows, "---\n" + sample + "---\n"} {
		weeks, err := Parse("plan.yaml", []byte(text))
		check(t, err)
		got := ""
		for _, w := range weeks {
			for _, e := range w.Exercises {
				got += fmt.Sprintln(w.Label, e.Name, e.Opens.Local(wednesday), e.Due.Local(wednesday), e.ExamMinutes)
			}
		}
		if got != want {
			t.Errorf("%q gives:\n%s", text, got)
		}
	}
}

func TestMistakesHaveTheirLine(t *testing.T) {
	for _, c := range []struct{ from, to, want string }{
		{"8:00", "never", `line 1: only "due"`},
		{"title: Pods", "title:", "line 3: expected a title"},
		{"title: Pods", "title: Pods: basics", "line 3: mapping values"},
		{"exercises: [", "exercise: [", `line 4: unknown field "exercise"`},
		{`[1, {name: "drill:7", due: never}]`, "1, 2", "line 4: expected a list"},
		{"never}]", "never}", "line 4 or below: did not find"},
		{"- break", "  break", "line 5: a break is an item"},
		{"- break", "  title", `line 5: the field "title" is repeated`},
		{"- break", "---\n- break", "line 5: a schedule is one"},
		{"Holidays", "2", "line 5: expected the name"},
		{"Holidays", "0 weeks", "line 5: a break lasts a whole number"},
		{"17:00", "17:00 pm", "line 7: invalid time"},
		{"Mon 17:00", "03/04/2030 17:00", "line 7: invalid time"},
		{"010", "", "line 9: the exercise needs a name"},
		{"day 10", "day 0", `line 10: invalid time "day 0 12:00"; the day`},
		{"90", "1.5", "line 10: examMinutes"},
		{
			sample, "weeks: [&w {title: A, exercises: [" + strings.Repeat("1,", 9000) + "]}" + strings.Repeat(",*w", 9000) + "]",
			"line 1: the schedule is too long",
		},
		{sample, "# nothing", "the file is empty"},
		{sample, "weeks: []", "line 1: the schedule has no weeks"},
	} {
		_, err := Parse("plan.yaml", []byte(strings.Replace(sample, c.from, c.to, 1)))
		if !strings.HasPrefix(fmt.Sprint(err), "plan.yaml: "+c.want) {
			t.Errorf("%.80q: got %v, want %s", c.to, err, c.want)
		}
	}
}
