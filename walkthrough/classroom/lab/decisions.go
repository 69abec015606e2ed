package lab

// A decision belongs to one student's work, not to one run of the grader. So it survives a corrected lab or a new
// download, and lapses when the work changes.

import (
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"golang.org/x/text/unicode/norm"

	"kuberow/walkthrough/classroom/internal/criteria"
)

// An Override is a score that the teacher gave in place of the sum of the criteria.
type Override struct {
	Points  float64 `json:"points"`
	Maximum float64 `json:"maximum"`
	Reason  string  `json:"reason"`
}

// Decide applies the teacher's decisions to a class that has not been scaled. After an error, no score may be used.
// The class must have been graded with them, by [Lab.GradeWith].
func (l *Lab) Decide(c *Class, d *Decisions) error {
	if err := d.read(); err != nil { // the teacher may have saved it during the grading
		return err
	}
	return cmp.Or(d.checkDays(c, d.penalty), d.applyTo(c))
}

// checkDecisions tries the decisions on submissions that are not graded yet. It accepts nil.
func (l *Lab) checkDecisions(c *Class, d *Decisions) error {
	if d == nil || l.criteria == nil {
		return nil
	}
	trial := Class{Handins: slices.Clone(c.Handins)}
	for i := range trial.Handins {
		h := &trial.Handins[i]
		h.Notes = nil
		for _, criterion := range l.criteria {
			r := Result{Criterion: criterion.Name, Review: "not graded yet"}
			r.setWorth(criterion.Points)
			h.Results = append(h.Results, r)
		}
	}
	known := *d
	if l.files["grade.sql"] != nil { // only grading tells its criteria, and the total
		known.rows = slices.DeleteFunc(slices.Clone(d.rows), func(row decision) bool {
			return !slices.ContainsFunc(l.criteria, func(c criteria.Criterion) bool { return cellKey(c.Name) == cellKey(row.criterion) })
		})
	}
	return known.applyTo(&trial)
}

func (d *Decisions) applyTo(c *Class) error {
	maximum := c.maximum()
	var mistakes []error
	for i := range c.Handins {
		h := &c.Handins[i]
		if h.unreadable != "" {
			h.Notes = append(h.Notes, "no decision can apply, because the work could not be read: "+h.unreadable)
			continue
		}
		h.identifyWork()
		decided := map[string]decision{}
		for _, row := range d.rows {
			if row.work != h.work || row.points == "" || row.isDaysLate() {
				continue
			}
			first, isRepeated := decided[cellKey(row.criterion)]
			if !isRepeated {
				decided[cellKey(row.criterion)] = row
				mistakes = append(mistakes, d.mistakeIn(row, h.apply(row, maximum)))
			} else if first.points != row.points {
				mistakes = append(mistakes, d.mistakeIn(row, fmt.Errorf("it contradicts row %d", first.row)))
			}
		}
		d.deductDays(h)
		h.Points = int(h.Score())
	}
	return errors.Join(mistakes...)
}

// identifyWork includes the student's name, so that a copy does not inherit the original's decisions.
func (h *Handin) identifyWork() {
	h.work = fmt.Sprintf("w%.8x", sha256.Sum256([]byte(norm.NFC.String(h.Student)+"\n"+h.digest)))
}

// cellKey ignores what a spreadsheet or a teacher may change in a name: its case, its spaces, its leading zeros, and
// the quote that guards against formulas.
func cellKey(name string) string {
	return strings.TrimLeft(norm.NFC.String(strings.ToLower(nameCell(name))), "'0")
}

func nameCell(name string) string { return cell(strings.Join(strings.Fields(name), " ")) }

// apply enters one row. classMaximum stands in for that of a submission that could not be graded.
func (h *Handin) apply(row decision, classMaximum float64) error {
	if cellKey(row.student) != cellKey(h.Student) {
		return fmt.Errorf("it names %q, but its work is that of %q", said(row.student), h.Student)
	}
	if cellKey(row.criterion) == wholeScore {
		stated, _ := row.statedMaximum()
		return h.override(row, cmp.Or(classMaximum, stated))
	}
	if h.Results == nil { // the report says why it has no score
		return nil
	}
	isNamed := func(r Result) bool { return cellKey(r.Criterion) == cellKey(row.criterion) }
	i := slices.IndexFunc(h.Results, isNamed)
	if i < 0 {
		return fmt.Errorf("the lab has no criterion %q; to override the score, write %s", said(row.criterion), wholeScore)
	}
	if slices.ContainsFunc(h.Results[i+1:], isNamed) {
		return fmt.Errorf("the lab has several criteria named %q; rename one, or override the score", said(row.criterion))
	}
	return h.Results[i].decide(row)
}

func (h *Handin) override(row decision, maximum float64) error {
	points, err := row.pointsOf(maximum)
	if err != nil {
		return err
	}
	if row.reason == "" {
		return errors.New("an override needs a reason")
	}
	h.Override = &Override{Points: points, Maximum: maximum, Reason: row.reason}
	if h.Refused != "" {
		h.Notes = append(h.Notes, "not graded automatically: "+h.Refused)
		h.Refused = ""
	}
	h.Notes = append(h.Notes, "the teacher set the score: "+row.reason)
	return nil
}

func (r *Result) decide(row decision) error {
	points, err := row.pointsOf(r.worth())
	if err != nil {
		return err
	}
	wasAsked := r.undecided() || row.question != ""
	if !wasAsked && row.reason == "" {
		return fmt.Errorf("the grader has decided %q, so changing its points needs a reason", r.Criterion)
	}
	r.Awarded = &points
	r.Passed = row.points != "failed" && round(points) == round(r.worth())
	r.Review = ""
	r.Remedy = ""
	r.Seen = strings.TrimSuffix("decided by the teacher: "+row.reason, ": ")
	r.CommonSeen = ""
	r.Details = ""
	return nil
}

// pointsOf returns the row's share of what a criterion or the lab is worth.
func (row decision) pointsOf(worth float64) (float64, error) {
	switch row.points {
	case "passed":
		return worth, nil
	case "failed":
		return 0, nil
	}
	points, _ := parseNumber(row.points) // checkForm has accepted it
	if stated, _ := row.statedMaximum(); row.maximum != "" && round(stated) != round(worth) {
		return 0, fmt.Errorf("its maximum is %q, but %q is worth %s; correct the maximum, and check the points",
			said(row.maximum), said(row.criterion), formatPoints(worth))
	}
	if points < round(min(0, worth)) || points > round(max(0, worth)) {
		return 0, fmt.Errorf("points must be from 0 to %s, not %s", formatPoints(worth), row.points)
	}
	return points, nil
}

// Update adds the rows that the file lacks for a class that [Lab.Decide] has seen, and that has not been scaled.
// It reports to log what it added, and which decisions did not apply.
func (d *Decisions) Update(c *Class, log io.Writer) error {
	section(log, "decisions that were not applied", d.unapplied(c))
	var open, totals []map[string]string
	for _, h := range c.Handins {
		if h.work == "" {
			continue
		}
		for _, r := range h.Results {
			if r.undecided() && h.withheld() && !d.has(h.work, r.Criterion) {
				open = append(open, h.blankRow(r.Criterion, r.worth(), r.Review))
			}
		}
		if c.maximum() != 0 && !d.has(h.work, wholeScore) {
			totals = append(totals, h.blankRow(wholeScore, c.maximum(), ""))
		}
	}
	late := d.lateRows(c)
	if rows := slices.Concat(open, totals, late); len(rows) > 0 {
		if err := d.add(rows); err != nil {
			return fmt.Errorf("add rows to the decisions: %w", err)
		}
		_, _ = fmt.Fprintf(log, "\nAdded %s to %s: %d to decide, and %d in which you can override a total.\n",
			plural(float64(len(rows)), "row"), d.path, len(open), len(totals))
	}
	if late != nil {
		_, _ = fmt.Fprintf(log, "In the rows %s, enter a student's days under points.\n", daysLateRow)
	}
	return nil
}

func (d *Decisions) has(work, criterion string) bool {
	return slices.ContainsFunc(d.rows, func(row decision) bool {
		return row.work == work && cellKey(row.criterion) == cellKey(criterion)
	})
}

func (h *Handin) blankRow(criterion string, worth float64, question string) map[string]string {
	return map[string]string{
		"student": nameCell(h.Student), "criterion": nameCell(criterion), "maximum": maximumPrefix + formatPoints(worth),
		"question": cell(question), "file": cell(h.File), "work": h.work,
	}
}

// unapplied lists the decisions for work that is not in the class, unless the teacher has decided again.
func (d *Decisions) unapplied(c *Class) (lines []string) {
	works := map[string]bool{}
	students := map[string]bool{}
	for _, h := range c.Handins {
		works[h.work] = true
		students[cellKey(h.Student)] = true
	}
	subject := func(row decision) [2]string { return [2]string{cellKey(row.student), cellKey(row.criterion)} }
	current := map[[2]string]bool{}
	for _, row := range d.rows {
		if row.points != "" && works[row.work] {
			current[subject(row)] = true
		}
	}
	for _, row := range d.rows {
		about := fmt.Sprintf("row %d, %s, %s: ", row.row, row.student, row.criterion)
		switch {
		case row.points == "":
		case row.isDaysLate():
			if len(c.Handins) > 1 && !slices.ContainsFunc(c.Handins, func(h Handin) bool { return row.isAbout(&h) }) {
				lines = append(lines, about+"no submission has this student and file")
			}
		case current[subject(row)]:
		case students[cellKey(row.student)]:
			lines = append(lines, about+"it lapsed, because the work has changed")
		case len(c.Handins) > 1: // otherwise the teacher asked for one student
			lines = append(lines, about+"no submission has this student")
		}
	}
	return lines
}
