package lms

import (
	"fmt"
	"html"
	"slices"
	"strings"
	"unicode"

	"kuberow/internal/base/screen"
)

// commentHeadings are those of Moodle's grading worksheet and of Blackboard, in the form that fold returns.
var commentHeadings = strings.Fields("feedbackcomments feedbackalskommentar feedbackparcommentaires " +
	"comentariosderetroalimentacion feedbacktolearner")

// maxComment keeps a cell within what a spreadsheet can hold.
const maxComment = 6000

// commentColumn returns the column of comments on the grade column, or noColumn. Moodle's gradebook has one for each
// assignment.
func (g *Gradebook) commentColumn() int {
	graded := splitHeading(g.rows[g.header].value(g.column))
	found := g.columnsWhere(func(text string, _ role) bool {
		h := splitHeading(text)
		isOwn := h.stem == graded.stem && slices.Contains([]string{"feedback", "retroalimentacion"}, fold(h.suffix))
		return isOwn || slices.Contains(commentHeadings, fold(text))
	})
	if len(found) != 1 || found[0] == g.column || g.added {
		return noColumn
	}
	return found[0]
}

// comment keeps a comment that the gradebook has, which may be the teacher's own.
func (g *Gradebook) comment(s *student, feedback string, report *Report) {
	if feedback == "" {
		return
	}
	column := g.commentColumn()
	if column == noColumn {
		return
	}
	text := asHTML(feedback)
	if old := g.rows[s.row].value(column); old != "" && old != "-" && old != text {
		report.warn("%s: kept the comment that the gradebook has", s.label)
		return
	}
	g.set(s.row, column, text)
	for _, format := range g.columnsWhere(func(text string, _ role) bool { return fold(text) == "feedbackformat" }) {
		g.set(s.row, format, "HTML")
	}
}

// asHTML escapes a text, because these systems show a comment as HTML. The result is ASCII, so it fits any encoding.
func asHTML(text string) string {
	var b strings.Builder
	b.WriteString("<p>")
	for _, r := range html.EscapeString(screen.Cut(strings.TrimSpace(text), maxComment)) {
		switch {
		case r == '\n':
			b.WriteString("<br>")
		case r > unicode.MaxASCII:
			fmt.Fprintf(&b, "&#%d;", r)
		default:
			b.WriteRune(r)
		}
	}
	return b.String() + "</p>"
}
