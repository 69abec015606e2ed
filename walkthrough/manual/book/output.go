package book

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"
)

// Printed returns a program's output as a chapter shows it: without trailing spaces or trailing empty lines.
func Printed(output string) string {
	var b strings.Builder
	for line := range strings.Lines(strings.TrimRight(output, " \n")) {
		b.WriteString(strings.TrimRight(line, " \n") + "\n")
	}
	return b.String()
}

// FormatTable lays out a header and its rows like sqlite3 -header -column.
func FormatTable(rows [][]string) string {
	rules := make([]string, len(rows[0]))
	for _, row := range rows {
		for i, cell := range row {
			rules[i] = strings.Repeat("-", max(len(rules[i]), utf8.RuneCountInString(cell)))
		}
	}
	var b strings.Builder
	for _, row := range slices.Concat(rows[:1], [][]string{rules}, rows[1:]) {
		for i, cell := range row {
			fmt.Fprintf(&b, "%-*s  ", len(rules[i]), cell)
		}
		b.WriteByte('\n')
	}
	return Printed(b.String())
}

var rule = regexp.MustCompile(`-+`)

// ParseTable reverses FormatTable. It returns nil for a text without a header.
func ParseTable(text string) (rows [][]string) {
	lines := strings.Split(strings.TrimSuffix(text, "\n"), "\n")
	if len(lines) < 2 {
		return nil
	}
	columns := rule.FindAllStringIndex(lines[1], -1)
	for _, line := range slices.Concat(lines[:1], lines[2:]) {
		padded := []rune(fmt.Sprintf("%-*s", len(lines[1]), line))
		var row []string
		for _, column := range columns {
			row = append(row, strings.TrimRight(string(padded[column[0]:column[1]]), " "))
		}
		rows = append(rows, row)
	}
	return rows
}
