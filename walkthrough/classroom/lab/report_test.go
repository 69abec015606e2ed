package lab_test

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"kuberow/walkthrough/classroom/lab"
)

// class is one in which somebody tries to act on the teacher's terminal and spreadsheet.
func class() *lab.Class {
	pass := func(student string, first, second, third bool) lab.Handin {
		h := lab.Handin{Student: student, Results: []lab.Result{
			{Criterion: "till runs", Points: 3, Passed: first, Seen: "till-5c9d9c7f58-2mv54 crashes at revision 97", Hint: "Why?"},
			{Criterion: "mail runs", Points: 4, Passed: second, Seen: "no pod"},
			{Criterion: "till was always open", Points: 1, Passed: third, Seen: "always", Hint: "This counts when it runs."}}}
		for _, r := range h.Results {
			if r.Passed {
				h.Points += r.Points
			}
		}
		return h
	}
	other := pass("grace", false, true, false)
	other.Results[0].Seen = "till-7f55f6fc8f-mkz4c crashes at revision 312"
	return &lab.Class{Lab: "repair", Copies: [][]string{{"ada", "tim"}}, Handins: []lab.Handin{
		pass("ada", true, true, true), pass("brian", false, true, false), other, pass("ken", true, true, true),
		{Student: "=cmd()", Refused: "its name is \x1b[2J\u202e"}, {Student: "tim", Refused: "it is ada's"},
	}}
}

func TestGradingShowsWhereAClassGotStuck(t *testing.T) {
	var out strings.Builder
	class().Table(&out)
	const want = `repair: 4 of 6 submissions graded. 2 scored the full 8 points; the median is 6. Criterion 1 failed most often.

   criterion            passed             most common failure
 1 till runs             2 ███████         2 × till crashes
 2 mail runs             4 ██████████████
 3 till was always open  2 ███████

points  1 2 3   students
     8  ● ● ●   ada, ken
     4  · ● ·   brian, grace

not graded
  =cmd(): its name is \x1b[2J\u202e
  tim: it is ada's

submitted the same cluster
  ada, tim

A submission cannot prove who did the work.
`
	if d := cmp.Diff(want, out.String()); d != "" {
		t.Errorf("-want +got:\n%s", d)
	}
}

func TestNothingInASpreadsheetIsAFormula(t *testing.T) {
	var out strings.Builder
	if err := class().CSV(&out); err != nil {
		t.Fatal(err)
	}
	const want = `student,points,till runs,mail runs,till was always open,not graded because,copies,source file,maximum,feedback,notes
ada,8,3,4,1,,,,8,,
brian,4,0,4,0,,,,8,till runs: till-5c9d9c7f58-2mv54 crashes at revision 97. Why? | till was always open: always. This counts when it runs.,
grace,4,0,4,0,,,,8,till runs: till-7f55f6fc8f-mkz4c crashes at revision 312. Why? | till was always open: always. This counts when it runs.,
ken,8,3,4,1,,,,8,,
'=cmd(),,,,,its name is \x1b[2J\u202e,,,,,
tim,,,,,it is ada's,,,,,
`
	if d := cmp.Diff(want, out.String()); d != "" {
		t.Errorf("-want +got:\n%s", d)
	}
}
