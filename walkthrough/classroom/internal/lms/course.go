package lms

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
)

// Column is the scores of one assignment, or the totals of several.
type Column struct {
	Names   []string // its possible headings, in order of preference; an added column gets the first
	Scores  []Score
	Roster  []Person // everyone in the class, even without a score
	Excused []Person // those who owe no work for it
	Maximum float64  // of the scores; 0 if it is unknown
	Scale   float64  // the maximum to convert them to; 0 for the one that the gradebook states

	Only    bool   // the gradebook is for this column only, so a heading such as Grade matches too
	Heading string // the teacher's choice, which replaces Names; may be empty
}

// CourseReport describes what FillColumns did. Its Filled counts the students who got any score.
type CourseReport struct {
	Report
	Columns []string // those that were filled in, with their maximum
}

// FillColumns returns a copy of a gradebook with the scores of a roster's students. It skips columns without scores.
func FillColumns(raw []byte, columns []Column) ([]byte, *CourseReport, error) {
	g, err := read(raw)
	if err != nil {
		return nil, nil, err
	}
	columns = slices.DeleteFunc(slices.Clone(columns), func(c Column) bool { return len(c.Scores) == 0 })
	places, skipped, err := g.place(columns)
	if err != nil {
		return nil, nil, err
	}
	f := filling{Gradebook: g, format: g.numberFormat(), entered: map[*student]bool{}}
	f.matchEveryone(columns)
	for i, c := range columns {
		if skipped[i] != nil {
			f.report.Unresolved = append(f.report.Unresolved, skipped[i].Error())
			continue
		}
		g.use(places[i], c.Names[0])
		f.fill(c)
	}
	f.report.Students = len(g.students)
	f.report.Filled = len(f.entered)
	filled, err := g.Bytes()
	return filled, &f.report, err
}

// place finds all columns before any is added. It skips those that are ambiguous, unless one is the only column.
func (g *Gradebook) place(columns []Column) (places []int, skipped []error, err error) {
	places = make([]int, len(columns))
	skipped = make([]error, len(columns))
	for i, c := range columns {
		places[i], skipped[i] = g.findColumn(c)
		if errors.Is(skipped[i], errSeveralColumns) {
			return nil, nil, fmt.Errorf("%w; enter one of them under Column", skipped[i])
		}
		if skipped[i] != nil && c.Only {
			return nil, nil, skipped[i]
		}
		if skipped[i] != nil {
			places[i] = noColumn
		}
	}
	for i, place := range places {
		if first := slices.Index(places, place); first != i && place != noColumn {
			heading := g.rows[g.header].value(place)
			const format = "%s: the column %q could also be %s; give it one of these names"
			skipped[i] = fmt.Errorf(format, columns[i].Names[0], heading, columns[first].Names[0])
			skipped[first] = fmt.Errorf(format, columns[first].Names[0], heading, columns[i].Names[0])
		}
	}
	return places, skipped, nil
}

// filling is the state of one call of FillColumns.
type filling struct {
	*Gradebook
	format  func(float64) string
	rowOf   map[Person]*student
	entered map[*student]bool
	report  CourseReport
}

// matchEveryone finds each student's row once, so that a mismatch is reported once.
func (f *filling) matchEveryone(columns []Column) {
	var people []Score
	var roster []Person
	seen := map[Person]bool{}
	for _, c := range columns {
		roster = c.Roster
		for _, score := range c.Scores {
			if !seen[score.Person] {
				seen[score.Person] = true
				people = append(people, Score{Student: score.Student, File: score.File, Person: score.Person})
			}
		}
	}
	f.roster = IndexPeople(roster)
	f.rowOf = map[Person]*student{}
	f.matchEach(people, &f.report.Report, func(s *student, score Score) { f.rowOf[score.Person] = s })
	f.omitExcused(columns)
}

// omitExcused keeps a student who is excused from every column out of the list of missing ones.
func (f *filling) omitExcused(columns []Column) {
	excusals := map[Person]int{}
	for _, c := range columns {
		for _, p := range c.Excused {
			excusals[p]++
		}
	}
	for p, count := range excusals {
		rows, err := f.match(Score{Student: p.Name, Person: p})
		if err == nil && count == len(columns) {
			f.report.Missing = slices.DeleteFunc(f.report.Missing, func(label string) bool { return label == rows[0].label })
		}
	}
}

// fill enters scores in the current column.
func (f *filling) fill(c Column) {
	own := Report{Column: f.rows[f.header].value(f.column)}
	defer f.report.merge(&own)
	scale := cmp.Or(c.Scale, f.Maximum(), c.Maximum)
	factor := 1.0
	if c.Maximum > 0 {
		factor = scale / c.Maximum
	} else if scale > 0 && slices.ContainsFunc(c.Scores, func(s Score) bool { return s.Points > 0 }) {
		own.Unresolved = []string{"the scores cannot be scaled, because their maximum is unknown"}
		return
	}
	f.report.Columns = append(f.report.Columns, own.Column+f.setMaximum(scale, &own))
	for _, score := range c.Scores {
		switch s := f.rowOf[score.Person]; {
		case s == nil:
		case score.Ungraded:
			own.unresolved(score, "the work could not be collected or graded")
		default:
			score.Points = math.Round(score.Points*factor*1e4) / 1e4
			if f.enter(s, score, f.format(score.Points), &own) {
				f.entered[s] = true
			}
		}
	}
}

// setMaximum writes the maximum of a new column, or checks that of an existing one. It returns a note for the report.
func (f *filling) setMaximum(scale float64, report *Report) (note string) {
	if scale > 0 {
		note = ", out of " + f.format(scale)
	}
	if f.added {
		f.checkAdded(report)
		if f.possible > 0 && scale > 0 {
			f.set(f.possible, f.column, f.format(scale))
		}
		return note + " (a new column)"
	}
	if stated := f.Maximum(); stated > 0 && stated != scale {
		report.warn("the gradebook's maximum is %v, but the scores are out of %v", stated, scale)
	}
	f.checkDisplay(report)
	return note
}

func (r *CourseReport) merge(own *Report) {
	for _, text := range own.Unresolved {
		r.Unresolved = append(r.Unresolved, own.Column+": "+text)
	}
	for _, text := range own.Warnings {
		r.warn("%s: %s", own.Column, text)
	}
}
