package wire

import (
	"fmt"
	"strings"

	"kuberow/internal/base/screen"
)

// fewRows are shown of a table that has many.
const fewRows = 5

// heading is a column of a Table.
type heading struct {
	name string
	at   int // place among the cells
}

// headings gives the columns that kubectl prints, and counts those that it has for -o wide.
func headings(o any) (shown []heading, wide int) {
	for i, c := range items(o, "columnDefinitions") {
		if fmt.Sprint(at(c, "priority")) == "0" {
			shown = append(shown, heading{strings.ToUpper(text(c, "name")), i})
		} else {
			wide++
		}
	}
	return shown, wide
}

// table tells a Table that the server made: its columns, and the first rows.
func table(o object, s style) []string {
	columns, wide := headings(o)
	rows := items(o, "rows")
	title := fmt.Sprintf("Table of %s and %s", screen.Count(len(columns)+wide, "column"), screen.Count(len(rows), "row"))
	if version := text(o, "metadata", "resourceVersion"); version != "" {
		title += ", resourceVersion " + version
	}
	if len(rows) == 0 {
		return []string{title}
	}
	shown := rows
	if len(rows) > fewRows && !s.whole {
		shown = rows[:fewRows]
	}
	lines := aligned(columns, shown)
	if wide > 0 {
		lines[0] += fmt.Sprintf("  (%d more with -o wide)", wide)
	}
	if rest := len(rows) - len(shown); rest > 0 {
		lines = append(lines, "and "+screen.Count(rest, "other row"))
	}
	return append([]string{title}, lines...)
}

// noteTable keeps the rows, for the events of a watch that follows.
func (s *seen) noteTable(o any) {
	if columns := items(o, "columnDefinitions"); len(columns) > 0 {
		s.columns = nil
		for _, c := range columns {
			s.columns = append(s.columns, strings.ToUpper(text(c, "name")))
		}
	}
	if s.rows == nil {
		s.rows = map[string][]any{}
	}
	for _, row := range items(o, "rows") {
		s.rows[rowName(row)] = items(row, "cells")
	}
}

func rowName(row any) string {
	return text(row, "object", "metadata", "namespace") + "/" + text(row, "object", "metadata", "name")
}

// rowEvent tells the rows that came through a watch: what changed in one that was seen, else its cells.
func (s *seen) rowEvent(o any) (lines []string) {
	columns, _ := headings(o)
	for _, row := range items(o, "rows") {
		cells, before := items(row, "cells"), s.rows[rowName(row)]
		if before == nil || len(columns) > 0 || len(cells) == 0 {
			return aligned(columns, items(o, "rows"))
		}
		var changed []string
		for i, cell := range cells {
			if i < min(len(before), len(s.columns)) && fmt.Sprint(before[i]) != fmt.Sprint(cell) && s.columns[i] != "AGE" {
				changed = append(changed, fmt.Sprintf("%s %v → %v", s.columns[i], before[i], cell))
			}
		}
		if len(changed) == 0 {
			changed = []string{"nothing that is in a column"}
		}
		lines = append(lines, fmt.Sprint(cells[0])+"  "+strings.Join(changed, ", "))
	}
	return lines
}

// aligned puts headings, if there are any, and cells into columns.
func aligned(columns []heading, rows []any) []string {
	var lines []screen.Row
	if len(columns) > 0 {
		var names []string
		for _, c := range columns {
			names = append(names, c.name)
		}
		lines = append(lines, screen.Row{Forms: [][]string{names}})
	}
	for _, row := range rows {
		var texts []string
		for i, cell := range items(row, "cells") {
			if len(columns) == 0 && i < fewRows {
				texts = append(texts, fmt.Sprint(cell))
			}
		}
		for _, c := range columns {
			text := ""
			if cells := items(row, "cells"); c.at < len(cells) {
				text = fmt.Sprint(cells[c.at])
			}
			texts = append(texts, text)
		}
		lines = append(lines, screen.Row{Forms: [][]string{texts}})
	}
	var b strings.Builder
	screen.Table(&b, 0, lines) // a Builder takes all
	return strings.Split(strings.TrimSuffix(b.String(), "\n"), "\n")
}
