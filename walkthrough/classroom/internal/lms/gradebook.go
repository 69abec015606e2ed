package lms

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"kuberow/internal/base/lazyregexp"
)

// Gradebook is an exported table with one row per student, and one column to fill in.
type Gradebook struct {
	sheet
	header   int // index of the row
	possible int // index of Canvas's Points Possible row; 0 if there is none
	roles    []role
	layout   layout
	students []*student
	index    *Index[*student]
	roster   *Index[Person] // the class, if it is known
	column   int
	added    bool // the column is new
	headless bool // see dropHeader
}

// Score is the result of one submission.
type Score struct {
	Student  string // as written in the submission
	File     string
	Uploader Uploader
	Points   float64
	Ungraded bool
	Feedback string // plain text, for the column of comments
	Withheld bool   // it has no score until the teacher decides a criterion
	Person   Person // from a roster, if there is one; its accounts outrank Student
	Absent   bool   // a zero for missing work, which replaces no score
	Clone    bool   // Student is the name of a folder or archive, which may have a prefix before the username
}

// Report describes what Fill did.
type Report struct {
	Column           string
	Filled, Students int
	Missing          []string // students without a submission
	Unresolved       []string // submissions that were not entered, with the reason
	Warnings         []string
}

// Parse reads a gradebook. If column is empty, it looks for the assignment's column, by its name and then by its
// titles, or adds one.
func Parse(raw []byte, column, assignment string, titles ...string) (*Gradebook, error) {
	g, err := read(raw)
	if err != nil {
		return nil, err
	}
	place, err := g.findColumn(Column{Names: append([]string{assignment}, titles...), Only: true, Heading: column})
	if errors.Is(err, errSeveralColumns) {
		return g, fmt.Errorf("%w; choose one with --column", err)
	}
	if err == nil {
		g.use(place, assignment)
	}
	return g, err
}

func read(raw []byte) (*Gradebook, error) {
	blank, text, err := decode(raw)
	if err != nil {
		return nil, err
	}
	g, err := findHeader(blank, text)
	if errors.Is(err, errNoIdentity) && blank.legacy {
		return nil, fmt.Errorf("%w; the file is not Unicode, so %s", err, saveAsUTF8)
	}
	if err != nil {
		return nil, err
	}
	g.roster = IndexPeople(nil)
	return g, g.readStudents()
}

var summary = lazyregexp.New(`(?i)^(totals?|average):?$`)

func (g *Gradebook) readStudents() error {
	g.students = nil
	g.index = NewIndex(nil, func(s *student) Person { return s.person })
	g.layout.findFullNames(g.rows[g.firstBelowHeader():])
	for i := g.firstBelowHeader(); i < len(g.rows); i++ {
		switch r, s := g.rows[i], g.studentAt(i); {
		case slices.ContainsFunc(r.cells, func(cell string) bool { return fold(cell) == "pointspossible" }):
			g.possible = i
		case r.value(0) == "Points" && r.value(1) == "" && len(g.students) == 0: // Google Classroom
			g.possible = i
		case r.value(0) == "Date" && r.value(1) == "" && len(g.students) == 0:
		case len(s.keys) == 0, summary().MatchString(r.value(0)), slices.Equal(r.cells, g.rows[g.header].cells):
		case r.value(len(g.roles)) != "":
			return fmt.Errorf("row %d has more cells than the header; quote values that contain %q", i+1, g.separator)
		default:
			g.students = append(g.students, s)
			g.index.Add(s, s.terms()...)
		}
	}
	if len(g.students) == 0 {
		return errors.New("there are no students below the header")
	}
	return nil
}

// Fill enters each score that belongs to exactly one student who has no other. total is the highest possible score.
func (g *Gradebook) Fill(scores []Score, total float64) Report {
	report := Report{Column: g.rows[g.header].value(g.column), Students: len(g.students)}
	format := g.numberFormat()
	g.checkColumn(total, format(total), &report)
	g.matchEach(g.withoutClonePrefix(scores), &report, func(s *student, score Score) {
		if g.enter(s, score, format(score.Points), &report) {
			report.Filled++
			g.comment(s, score.Feedback, &report)
		}
	})
	return report
}

// Matches returns the number of students to whom at least one of the scores belongs.
func (g *Gradebook) Matches(scores []Score) int {
	matched := map[*student]bool{}
	for _, score := range g.withoutClonePrefix(scores) {
		if rows, err := g.match(score); err == nil {
			matched[rows[0]] = true
		}
	}
	return len(matched)
}

// matchEach calls use for each score that has a row to itself, and reports the other scores and rows.
func (g *Gradebook) matchEach(scores []Score, report *Report, use func(*student, Score)) {
	matched := map[*student][]Score{}
	mentioned := map[*student]bool{}
	if g.legacy {
		report.warn("the gradebook is not Unicode, so only its ASCII values can match; to match all, %s", saveAsUTF8)
	}
	for _, score := range scores {
		rows, err := g.match(score)
		for _, s := range rows {
			mentioned[s] = true
		}
		switch {
		case err != nil:
			report.unresolved(score, err.Error())
		case score.Ungraded:
			report.unresolved(score, "this submission of "+labels(rows)+" could not be graded")
		default:
			matched[rows[0]] = append(matched[rows[0]], score)
		}
	}
	for _, s := range g.students {
		if !mentioned[s] {
			report.Missing = append(report.Missing, s.label)
		}
		for _, score := range matched[s] {
			if n := len(matched[s]); n > 1 {
				report.unresolved(score, fmt.Sprintf("one of %d submissions that match %s", n, s.label))
			} else if score.Withheld {
				g.withhold(s, score, report)
			} else {
				use(s, score)
			}
		}
	}
}

// withhold changes no cell, so it points out a score that the gradebook already has.
func (g *Gradebook) withhold(s *student, score Score, report *Report) {
	reason := "the score of " + s.label + " is withheld until you decide"
	if old := g.rows[s.row].value(g.column); old != "" && old != "-" {
		reason += fmt.Sprintf("; the gradebook still has %q", old)
	}
	report.unresolved(score, reason)
}

func (r *Report) unresolved(score Score, reason string) {
	r.Unresolved = append(r.Unresolved, score.File+": "+reason)
}

func (r *Report) warn(format string, args ...any) {
	r.Warnings = append(r.Warnings, fmt.Sprintf(format, args...))
}

// placeholder is what Blackboard exports for an attempt without a grade. The grade of an earlier one may follow.
var placeholder = lazyregexp.New(`(?i)^(?:Needs (?:Grading|Marking)|In Progress) ?(?:\((.*)\))?$`)

// enter keeps text such as Canvas's EX (excused). Moodle exports a missing grade as a dash.
func (g *Gradebook) enter(s *student, score Score, text string, report *Report) (entered bool) {
	old := placeholder().ReplaceAllString(g.rows[s.row].value(g.column), "$1")
	switch points, err := number(old); {
	case old == "" || old == "-", old == "0" && s.ids[github] != "": // GitHub Classroom has no empty cells
	case err != nil, score.Absent && points != 0:
		report.unresolved(score, fmt.Sprintf("kept %q for %s; the score is %s", old, s.label, text))
		return false
	case points != score.Points:
		report.warn("%s: replaced %s with %s", s.label, old, text)
	}
	if score.Person.SharedAccount(s.person) == "" && !slices.Contains(s.keys, key(score.Student)) {
		report.warn("%s: matched by the upload; the submission names %q", s.label, score.Student)
	}
	g.set(s.row, g.column, text)
	return true
}

func (g *Gradebook) checkColumn(total float64, text string, report *Report) {
	if g.added {
		report.warn("added the column %q; to fill in an existing one, pass --column", report.Column)
		g.checkAdded(report)
		if g.possible > 0 {
			g.set(g.possible, g.column, text)
		}
		return
	}
	if stated := g.Maximum(); stated > 0 && stated != total {
		report.warn("the gradebook's maximum is %v, but the scores are out of %s", stated, text)
	}
	g.checkDisplay(report)
}

// checkDisplay warns of a column that the LMS will not import as points.
func (g *Gradebook) checkDisplay(report *Report) {
	if g.possible > 0 && g.rows[g.possible].value(g.column) == "(read only)" {
		report.warn("the column %q is read-only in Canvas; choose an assignment's column", report.Column)
	}
}

// checkAdded warns of a new column that the LMS will not import as points.
func (g *Gradebook) checkAdded(report *Report) {
	if slices.ContainsFunc(g.rows[g.header].cells, blackboardColumn().MatchString) {
		report.warn("Blackboard imports a new column as text, worth 0 points; " +
			"create it in the Grade Center, and download the gradebook again")
	}
}

var (
	blackboardColumn = lazyregexp.New(`\[Total Pts:|\]\s*\|\d+`)
	displayedAs      = lazyregexp.New(`\[Total Pts: [\d.,]+ (Percentage|Letter|Complete/Incomplete)\]`)
)

// Maximum returns the highest score that the gradebook states for the column, or 0.
func (g *Gradebook) Maximum() float64 {
	stated := g.rows[g.students[0].row].value(slices.Index(g.roles, maximum))
	if g.possible > 0 {
		stated = g.rows[g.possible].value(g.column)
	}
	if m := statedMaximum().FindStringSubmatch(pointsSuffix().FindString(g.rows[g.header].value(g.column))); m != nil {
		stated = m[1]
	}
	if points, err := number(stated); err == nil && points > 0 && !math.IsInf(points, 0) && !g.added {
		return points
	}
	return 0
}

func number(text string) (float64, error) {
	return strconv.ParseFloat(strings.Replace(text, ",", ".", 1), 64)
}

// decimal excludes three digits after the mark, which may be thousands.
var decimal = lazyregexp.New(`^\d+([.,])(\d\d?|\d{4,})$`)

// numberFormat uses the file's usual decimal mark. Without examples, semicolons imply a decimal comma.
func (g *Gradebook) numberFormat() func(float64) string {
	count := map[string]int{}
	for _, r := range g.rows[g.header+1:] {
		for i := range r.cells {
			if m := decimal().FindStringSubmatch(r.value(i)); m != nil {
				count[m[1]]++
			}
		}
	}
	mark := "."
	if count[","] > count["."] || len(count) == 0 && g.separator == ";" {
		mark = ","
	}
	return func(points float64) string {
		return strings.Replace(strconv.FormatFloat(points, 'f', -1, 64), ".", mark, 1)
	}
}
