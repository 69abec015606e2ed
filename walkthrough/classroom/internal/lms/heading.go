package lms

import (
	"slices"
	"strings"
	"unicode"

	"kuberow/internal/base/lazyregexp"
)

// heading is an assignment's name with what an LMS adds to it: "Assignment: repair (Real)", or "repair (1234)".
// Moodle translates both additions, and the punctuation between the kind and the name.
type heading struct {
	whole  string
	stem   string // without the suffix
	kind   string // empty if there is none
	name   string // the stem without the kind
	suffix string // without its parentheses
}

var (
	headingSuffix = lazyregexp.New(`^(.*?)\s*[(（]([^()（）]*)[)）]$`)
	headingKind   = lazyregexp.New(`^([\pL\pM\pZ'’-]+?)\pZ?[:：]\pZ?(.*)$`)
)

func splitHeading(text string) heading {
	h := heading{whole: text, stem: text, name: text}
	if match := headingSuffix().FindStringSubmatch(text); match != nil {
		h.stem = match[1]
		h.name = match[1]
		h.suffix = match[2]
	}
	// Several words are a kind only in Moodle's form. "Reading quiz: repair" is the teacher's name for something else.
	if match := headingKind().FindStringSubmatch(h.stem); match != nil {
		if h.namesDisplay() || !strings.ContainsFunc(match[1], unicode.IsSpace) {
			h.kind = match[1]
			h.name = match[2]
		}
	}
	return h
}

func (h heading) names(name string) bool {
	return strings.EqualFold(h.whole, name) || fold(h.stem) == fold(name) || fold(h.name) == fold(name)
}

// namesDisplay reports whether the suffix is a word, like Moodle's display types, and not an ID.
func (h heading) namesDisplay() bool {
	return h.suffix != "" && !strings.ContainsFunc(h.suffix, unicode.IsDigit)
}

// notPoints are labels of other columns, in the form that fold returns. withPoints also works without knowing them.
var notPoints = strings.Fields("feedback retroalimentacion percentage percent porcentaje pourcentage prozent " +
	"percentuale porcentagem percentagem letter letra lettre lettera")

// withPoints narrows the columns that have an assignment's name to those that can hold its points.
func (g *Gradebook) withPoints(columns []int) []int {
	var candidates, moodle []int
	stems := map[string]bool{}
	for _, column := range columns {
		h := splitHeading(g.rows[g.header].value(column))
		labeled := slices.Contains(notPoints, fold(h.kind)) || slices.Contains(notPoints, fold(h.suffix))
		if labeled || g.anyCell(column, isPercentage) {
			continue
		}
		candidates = append(candidates, column)
		if h.namesDisplay() && !g.anyCell(column, isNoMoodleGrade) {
			moodle = append(moodle, column)
			stems[h.stem] = true
		}
	}
	// Moodle exports an item's points before its percentage and its letter, which look alike until it is graded.
	otherItem := func(column int) bool { return !stems[splitHeading(g.rows[g.header].value(column)).stem] }
	if len(stems) == 1 && !slices.ContainsFunc(candidates, otherItem) {
		return moodle[:1]
	}
	return candidates
}

func (g *Gradebook) anyCell(column int, matches func(string) bool) bool {
	return slices.ContainsFunc(g.students, func(s *student) bool { return matches(g.rows[s.row].value(column)) })
}

func isPercentage(cell string) bool {
	digits, found := strings.CutSuffix(cell, "%")
	_, err := number(strings.TrimSpace(digits))
	return found && err == nil
}

// isNoMoodleGrade is true for an empty cell, because Moodle exports a missing grade as a dash.
func isNoMoodleGrade(cell string) bool {
	_, err := number(cell)
	return err != nil && cell != "-"
}
