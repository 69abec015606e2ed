package classdb

import (
	"fmt"
	"slices"
	"strings"

	"kuberow/walkthrough/classroom/internal/lms"
)

// Gradebook collects the columns for one download.
type Gradebook struct {
	Zeros   bool // for missing work after the student's deadline
	Columns []lms.Column
	Notes   []string // lines about what the teacher should check
}

// Scores is everyone's grades for one assignment. In each Scores of a gradebook, the students have the same order.
type Scores struct {
	*Assignment
	Heading string // the assignment's name in an export
	Grades  []Grade
}

// total is one student's sum in a column.
type total struct {
	lms.Score
	hasEntry, stillOpen bool
	counts              bool     // at least one assignment does for this student
	excusedFrom         []string // the names of assignments
	excused             float64  // what those are worth
}

// countsFor reports whether a grade belongs in a gradebook. An optional assignment has only the points that students
// earned, because the hub also collects work that they gave up when it was removed from the schedule.
func (a *Assignment) countsFor(g *Grade) bool {
	return !g.Excused && (!a.Optional || g.Points > 0 || g.Overridden)
}

// add converts the score to what the assignment is worth.
func (t *total) add(g *Grade) {
	t.counts = true
	t.stillOpen = t.stillOpen || g.Phase != Closed
	if g.HasEntry() || g.Failure != "" {
		t.hasEntry = true
		t.Ungraded = t.Ungraded || g.Maximum == 0
	}
	switch {
	case g.Maximum == 0:
	case g.Worth > 0:
		t.Points += g.entered().outOf(g.Worth)
	case g.Overridden: // a proportion of an unknown maximum
		t.Ungraded = true
	default:
		t.Points += g.Points
	}
}

// Add appends a column with the sums of at least one assignment, unless it has nothing to enter.
func (b *Gradebook) Add(column lms.Column, assignments ...Scores) {
	if len(assignments[0].Grades) == 0 {
		return
	}
	totals := make([]total, len(assignments[0].Grades))
	var unknown []string
	for _, a := range assignments {
		worth := a.Grades[0].Worth
		column.Maximum += worth
		if worth == 0 {
			unknown = append(unknown, a.Name)
		}
		for i, g := range a.Grades {
			totals[i].Student = g.Person.Name
			totals[i].File = g.Person.Name
			totals[i].Person = g.Person
			if a.countsFor(&g) {
				totals[i].add(&g)
				b.noteUnfinished(&g, a)
			} else if g.Excused {
				totals[i].excused += worth
				totals[i].excusedFrom = append(totals[i].excusedFrom, a.Heading)
			}
		}
	}
	for _, t := range totals {
		column.Roster = append(column.Roster, t.Person)
		entered := t.hasEntry || t.counts && b.Zeros && !t.stillOpen
		effect := "that week's total has only its other assignments, and is not scaled up"
		if !entered || t.Ungraded {
			effect = "that cell is unchanged"
		} else if t.excused > 0 && t.Points > 0 && unknown == nil {
			// A column has one maximum, so a smaller one is expressed by scaling the points.
			t.Points *= column.Maximum / (column.Maximum - t.excused)
			effect = "that week's total is scaled up from its other assignments"
		}
		if t.excusedFrom != nil {
			b.note("%s is excused from %s; %s.", t.Student, strings.Join(t.excusedFrom, " and "), effect)
		}
		if t.excusedFrom != nil && !t.counts {
			column.Excused = append(column.Excused, t.Person)
		}
		if entered {
			t.Absent = !t.hasEntry
			column.Scores = append(column.Scores, t.Score)
		}
	}
	if column.Scores == nil {
		return
	}
	if unknown != nil {
		column.Maximum = 0
		b.note("The maximum of %s is unknown, because the setup of %s could not be graded; Assignments says why.",
			column.Names[0], strings.Join(unknown, " and "))
	}
	if len(assignments) > 1 && slices.ContainsFunc(totals, func(t total) bool { return t.hasEntry && t.stillOpen }) {
		b.note("%s has open assignments, so its totals can still rise.", column.Names[0])
	}
	b.Columns = append(b.Columns, column)
}

func (b *Gradebook) noteUnfinished(g *Grade, a Scores) {
	if g.Failure != "" {
		b.note("The work of %s for %s was %s", g.Person.Name, a.Heading, g.Status())
	} else if g.Extended && g.Phase != Closed {
		b.note("%s has an extension, and can still submit.", g.Person.Name)
	}
}

func (b *Gradebook) note(format string, args ...any) {
	if text := fmt.Sprintf(format, args...) + "\n"; !slices.Contains(b.Notes, text) {
		b.Notes = append(b.Notes, text)
	}
}
