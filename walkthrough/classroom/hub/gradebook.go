package hub

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"kuberow/walkthrough/classroom/internal/lms"
	"kuberow/walkthrough/classroom/lab"
)

// gradebook collects the columns for one download.
type gradebook struct {
	grades  map[int64][]grade // see byAssignment
	zeros   bool              // for missing work after the student's deadline
	columns []lms.Column
	notes   []string
}

func (h *hub) newGradebook(r *http.Request, assignments ...*assignment) (*gradebook, error) {
	grades, err := h.settledGrades(assignments...)
	return &gradebook{grades: byAssignment(grades), zeros: r.URL.Query().Has("zeros")}, err
}

// serveGradebook fills in the column of one assignment.
func (h *hub) serveGradebook(_ http.ResponseWriter, r *http.Request, a *assignment) (any, error) {
	query := r.URL.Query()
	scale, err := strconv.ParseFloat(cmp.Or(query.Get("scale"), "0"), 64)
	if valid := err == nil && scale >= 0 && scale <= maxPoints; !valid {
		return nil, errors.New("the maximum score must be a number up to 1000000")
	}
	b, err := h.newGradebook(r, a)
	if err != nil {
		return nil, err
	}
	b.add(lms.Column{Names: a.headings(), Only: true, Heading: query.Get("column"), Scale: scale}, a)
	return b.fill(r.Body)
}

// serveCourseGradebook fills in a column for each assignment, or for each week and each assignment that is in no week.
func (h *hub) serveCourseGradebook(_ http.ResponseWriter, r *http.Request) (any, error) {
	by := cmp.Or(r.URL.Query().Get("by"), "assignment")
	if by != "assignment" && by != "week" {
		return nil, fmt.Errorf("a gradebook is filled in by assignment or by week, not by %q", by)
	}
	all := h.graded()
	b, err := h.newGradebook(r, all...)
	if err != nil {
		return nil, err
	}
	for _, g := range h.groups(all) {
		var assignments []*assignment
		for _, id := range g.Assignments {
			assignments = append(assignments, h.assignment(id))
		}
		if by == "week" && g.OpensAt != 0 && assignments != nil {
			b.add(lms.Column{Names: []string{g.Label, g.Label + ": " + g.Title}}, assignments...)
			continue
		}
		for _, a := range assignments {
			b.add(lms.Column{Names: a.headings()}, a)
		}
	}
	return b.fill(r.Body)
}

// headings returns what a teacher may have called the assignment's column.
func (a *assignment) headings() []string {
	_, withoutKind, _ := strings.Cut(a.Title, ": ")
	return []string{a.grader.Name, a.Title, cmp.Or(withoutKind, a.Title)}
}

// fullMarks returns what the assignment is worth according to the grader, or else to the teacher's scores.
// It returns 0 for a lab without any score, because a lab's points are a result of its query.
func (a *assignment) fullMarks(grades []grade) float64 {
	var automatic, manual, usual float64
	for _, g := range grades {
		automatic = max(automatic, g.counted.Maximum)
		manual = max(manual, g.record.Maximum)
	}
	if !a.exercise.Traits().ManualSubmit { // it is either solved or not
		usual = 1
	}
	return cmp.Or(automatic, manual, usual)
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
func (a *assignment) countsFor(g *grade) bool {
	return !g.Excused && (!a.Optional || g.Points > 0 || g.Overridden)
}

// add converts an override with another maximum to what the assignment is worth.
func (t *total) add(g *grade, worth float64) {
	t.counts = true
	t.stillOpen = t.stillOpen || g.Phase != closed
	if g.hasEntry() || g.Failure != "" {
		t.hasEntry = true
		t.Ungraded = t.Ungraded || g.Maximum == 0
	}
	if g.Overridden {
		t.Points += g.Points * worth / g.Maximum
	} else {
		t.Points += g.Points
	}
}

// add appends a column with the sums of at least one assignment, unless it has nothing to enter.
func (b *gradebook) add(column lms.Column, assignments ...*assignment) {
	totals := make([]total, len(b.grades[assignments[0].ID]))
	var unknown []string
	for _, a := range assignments {
		worth := a.fullMarks(b.grades[a.ID])
		column.Maximum += worth
		if worth == 0 {
			unknown = append(unknown, a.Name)
		}
		for i, g := range b.grades[a.ID] {
			totals[i].Student = g.person.Name
			totals[i].File = g.person.Name
			totals[i].Person = g.person
			if a.countsFor(&g) {
				totals[i].add(&g, worth)
				b.noteUnfinished(&g, a)
			} else if g.Excused {
				totals[i].excused += worth
				totals[i].excusedFrom = append(totals[i].excusedFrom, a.grader.Name)
			}
		}
	}
	for _, t := range totals {
		entered := t.hasEntry || t.counts && b.zeros && !t.stillOpen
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
		b.note("The maximum of %s is unknown until someone has a score for %s.",
			column.Names[0], strings.Join(unknown, " and "))
	}
	if len(assignments) > 1 && slices.ContainsFunc(totals, func(t total) bool { return t.hasEntry && t.stillOpen }) {
		b.note("%s has open assignments, so its totals can still rise.", column.Names[0])
	}
	b.columns = append(b.columns, column)
}

func (b *gradebook) noteUnfinished(g *grade, a *assignment) {
	if g.Failure != "" {
		b.note("The work of %s for %s was %s", g.person.Name, a.grader.Name, g.status())
	} else if g.Extended && g.Phase != closed {
		b.note("%s has an extension, and can still submit.", g.person.Name)
	}
}

func (b *gradebook) note(format string, args ...any) {
	if text := fmt.Sprintf(format, args...) + "\n"; !slices.Contains(b.notes, text) {
		b.notes = append(b.notes, text)
	}
}

// filledGradebook is a copy of an exported gradebook with the scores, and a report on what was not entered.
type filledGradebook struct {
	File   []byte `json:"file"`
	Report string `json:"report"`
}

func (b *gradebook) fill(body io.Reader) (*filledGradebook, error) {
	if b.columns == nil {
		return nil, errors.New("nobody has a score yet")
	}
	exported, err := io.ReadAll(body)
	if err != nil {
		return nil, err
	}
	var log strings.Builder
	file, err := lab.FillGradebook(exported, b.columns, &log)
	return &filledGradebook{file, strings.Join(b.notes, "") + strings.TrimSpace(log.String())}, err
}
