package screen

import (
	"math"
	"regexp"
	"strings"
	"unicode/utf8"
)

// notes end a cell, as in "image nginx, 2 more (inferred)". Without them, it would claim too much, so they are cut last.
var notes = regexp.MustCompile(`(, \d+ more)?( \([a-z ]+\))*$`)

// shortestText is how much of a cell remains beside its notes.
const shortestText = 8

// roomForNotes returns the width that each column needs to keep its notes.
func roomForNotes(rows []Row, form int) []int {
	least := make([]int, len(rows[0].Forms[form]))
	for _, row := range rows {
		for i, cell := range row.Forms[form] {
			least[i] = max(least[i], shortestText+len(notes.FindString(cell)))
		}
	}
	return least
}

// shrink narrows the widest columns until a line fits, but none below its least width.
func shrink(columns, least []int, width int) {
	for sum(columns, math.MaxInt) > width {
		widest := -1
		for i, column := range columns {
			if column > max(least[i], 1) && (widest < 0 || column > columns[widest]) {
				widest = i
			}
		}
		if widest < 0 {
			return
		}
		columns[widest]--
	}
}

func cutCell(cell string, width int) string {
	if utf8.RuneCountInString(cell) <= width {
		return cell
	}
	end := notes.FindString(cell)
	if width < shortestText+len(end) {
		return Cut(cell, width)
	}
	return Cut(strings.TrimSuffix(cell, end), width-len(end)) + end
}
