package hub

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"

	"kuberow/walkthrough/classroom/hub/internal/classdb"
	"kuberow/walkthrough/classroom/hub/internal/coursework"
	"kuberow/walkthrough/classroom/internal/lms"
	"kuberow/walkthrough/classroom/lab"
)

// gradebook collects the columns for one download.
type gradebook struct {
	classdb.Gradebook
	grades map[int64][]classdb.Grade // see byAssignment
}

func (h *hub) newGradebook(r *http.Request, assignments ...*coursework.Assignment) (*gradebook, error) {
	grades, err := h.settledGrades(assignments...)
	b := &gradebook{grades: byAssignment(grades)}
	b.Zeros = r.URL.Query().Has("zeros")
	return b, err
}

// add appends a column with the sums of at least one assignment.
func (b *gradebook) add(column lms.Column, assignments ...*coursework.Assignment) {
	var all []classdb.Scores
	for _, a := range assignments {
		all = append(all, classdb.Scores{Assignment: &a.Assignment, Heading: a.Grader.Name, Grades: b.grades[a.ID]})
	}
	b.Add(column, all...)
}

// serveGradebook fills in the column of one assignment.
func (h *hub) serveGradebook(_ http.ResponseWriter, r *http.Request, a *coursework.Assignment) (any, error) {
	query := r.URL.Query()
	scale, err := strconv.ParseFloat(cmp.Or(query.Get("scale"), "0"), 64)
	if valid := err == nil && scale >= 0 && scale <= classdb.MaxPoints; !valid {
		return nil, errors.New("the maximum score must be a number up to 1000000")
	}
	b, err := h.newGradebook(r, a)
	if err != nil {
		return nil, err
	}
	b.add(lms.Column{Names: headings(a), Only: true, Heading: query.Get("column"), Scale: scale}, a)
	return b.fill(r.Body)
}

// serveCourseGradebook fills in a column for each assignment, or for each week and each assignment that is in no week.
func (h *hub) serveCourseGradebook(_ http.ResponseWriter, r *http.Request) (any, error) {
	by := cmp.Or(r.URL.Query().Get("by"), "assignment")
	if by != "assignment" && by != "week" {
		return nil, fmt.Errorf("a gradebook is filled in by assignment or by week, not by %q", by)
	}
	all := h.course.Graded()
	b, err := h.newGradebook(r, all...)
	if err != nil {
		return nil, err
	}
	for _, g := range h.course.Groups(all) {
		var assignments []*coursework.Assignment
		for _, id := range g.Assignments {
			assignments = append(assignments, h.course.Get(id))
		}
		if by == "week" && g.OpensAt != 0 && assignments != nil {
			b.add(lms.Column{Names: []string{g.Label, g.Label + ": " + g.Title}}, assignments...)
			continue
		}
		for _, a := range assignments {
			b.add(lms.Column{Names: headings(a)}, a)
		}
	}
	return b.fill(r.Body)
}

// headings returns what a teacher may have called the assignment's column.
func headings(a *coursework.Assignment) []string {
	_, withoutKind, _ := strings.Cut(a.Title, ": ")
	return []string{a.Grader.Name, a.Title, cmp.Or(withoutKind, a.Title)}
}

// filledGradebook is a copy of an exported gradebook with the scores, and a report on what was not entered.
type filledGradebook struct {
	File   []byte `json:"file"`
	Report string `json:"report"`
}

func (b *gradebook) fill(body io.Reader) (*filledGradebook, error) {
	if b.Columns == nil {
		return nil, errors.New("nobody has a score yet")
	}
	exported, err := io.ReadAll(body)
	if err != nil {
		return nil, err
	}
	var log strings.Builder
	file, err := lab.FillGradebook(exported, b.Columns, &log)
	return &filledGradebook{file, strings.Join(b.Notes, "") + strings.TrimSpace(log.String())}, err
}
