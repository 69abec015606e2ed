package lab

import (
	"errors"
	"fmt"
	"slices"
)

// The days by which a student was late are a decision about the student, so they outlast a resubmission.

// daysLateRow stands in the column criterion.
const daysLateRow = "(days late)"

const maxDaysLate = 1000

// Late is the deduction from a score.
type Late struct {
	Days    float64 `json:"days"`
	Percent float64 `json:"percent"` // for all of them
}

func (row decision) isDaysLate() bool { return cellKey(row.criterion) == daysLateRow }

// isAbout goes by the name. The file decides between namesakes.
func (row decision) isAbout(h *Handin) bool {
	return row.isDaysLate() && cellKey(row.student) == cellKey(h.Student) &&
		(!h.hasNamesake || cellKey(row.file) == cellKey(h.File))
}

// checkDays rejects days that would have no effect or contradict each other. It accepts nil.
func (d *Decisions) checkDays(c *Class, penalty float64) error {
	if d == nil {
		return nil
	}
	d.penalty = penalty
	names := map[string]int{}
	for _, h := range c.Handins {
		names[cellKey(h.Student)]++
	}
	for i, h := range c.Handins {
		c.Handins[i].hasNamesake = names[cellKey(h.Student)] > 1
	}
	var mistakes []error
	for _, row := range d.rows {
		days, _ := parseNumber(row.points)
		differs := func(h Handin) bool { return row.isAbout(&h) && d.daysLate(&h) != days }
		hasFile := func(h Handin) bool { return cellKey(row.file) == cellKey(h.File) }
		switch {
		case !row.isDaysLate() || row.points == "":
		case days > 0 && penalty == 0:
			mistakes = append(mistakes, d.mistakeIn(row, errors.New("days late need --late-penalty, in percent for each day")))
		case names[cellKey(row.student)] == 0 && slices.ContainsFunc(c.Handins, hasFile):
			mistakes = append(mistakes, d.mistakeIn(row, fmt.Errorf("its file is not that of %q", said(row.student))))
		case slices.ContainsFunc(c.Handins, differs):
			mistakes = append(mistakes, d.mistakeIn(row, fmt.Errorf("an earlier row has other days for %s", said(row.student))))
		}
	}
	return errors.Join(mistakes...)
}

// daysLate accepts nil.
func (d *Decisions) daysLate(h *Handin) float64 {
	if d == nil {
		return 0
	}
	for _, row := range d.rows {
		if days, isSet := parseNumber(row.points); isSet && row.isAbout(h) {
			return days
		}
	}
	return 0
}

// deductDays leaves a score that the teacher has set.
func (d *Decisions) deductDays(h *Handin) {
	if days := d.daysLate(h); days > 0 && h.Override == nil {
		h.Late = &Late{days, min(100, round(days*d.penalty))}
		h.Notes = append(h.Notes, fmt.Sprintf("%s late, which costs %s%% of the score", plural(days, "day"), formatPoints(h.Late.Percent)))
	}
}

// lateRows returns a row for each student who has none, if there is a penalty.
func (d *Decisions) lateRows(c *Class) (rows []map[string]string) {
	for _, h := range c.Handins {
		if d.penalty > 0 && !slices.ContainsFunc(d.rows, func(row decision) bool { return row.isAbout(&h) }) {
			rows = append(rows, map[string]string{"student": nameCell(h.Student), "criterion": daysLateRow, "file": cell(h.File)})
		}
	}
	return rows
}
