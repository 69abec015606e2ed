package sqlshell

import (
	"fmt"
	"io"
	"strings"
	"unicode/utf8"
)

// table prints rows in boxes where these fit, else each column on a line of its own, as sqlite3 -line does.
func table(out io.Writer, columns []string, rows [][]string, width int) {
	var boxes strings.Builder
	box(&boxes, columns, rows)
	top, _, _ := strings.Cut(boxes.String(), "\n")
	if width == 0 || utf8.RuneCountInString(top) <= width {
		fmt.Fprint(out, boxes.String())
		return
	}
	longest := 0
	for _, c := range columns {
		longest = max(longest, utf8.RuneCountInString(c))
	}
	for i, row := range rows {
		if i > 0 {
			fmt.Fprintln(out)
		}
		for j, cell := range row {
			fmt.Fprintf(out, "%*s = %s\n", longest, columns[j], cell)
		}
	}
}

// box prints rows as sqlite3 -box does, so that what a book shows and what the screen shows are the same.
func box(out io.Writer, columns []string, rows [][]string) {
	widths := make([]int, len(columns))
	for i, c := range columns {
		widths[i] = utf8.RuneCountInString(c)
	}
	for _, row := range rows {
		for i, cell := range row {
			for line := range strings.SplitSeq(cell, "\n") {
				widths[i] = max(widths[i], utf8.RuneCountInString(line))
			}
		}
	}
	rule := func(left, middle, right string) {
		parts := make([]string, len(widths))
		for i, w := range widths {
			parts[i] = strings.Repeat("─", w+2)
		}
		fmt.Fprintln(out, left+strings.Join(parts, middle)+right)
	}
	rule("┌", "┬", "┐")
	for i, c := range columns {
		space := widths[i] - utf8.RuneCountInString(c)
		fmt.Fprintf(out, "│ %s%s%s ", strings.Repeat(" ", space/2), c, strings.Repeat(" ", space-space/2))
	}
	fmt.Fprintln(out, "│")
	rule("├", "┼", "┤")
	for _, row := range rows {
		printCells(out, row, widths)
	}
	rule("└", "┴", "┘")
}

// printCells prints a row; a cell of several lines makes it as high.
func printCells(out io.Writer, row []string, widths []int) {
	lines, height := make([][]string, len(row)), 1
	for i, cell := range row {
		lines[i] = strings.Split(cell, "\n")
		height = max(height, len(lines[i]))
	}
	for y := range height {
		for i, w := range widths {
			cell := ""
			if y < len(lines[i]) {
				cell = lines[i][y]
			}
			fmt.Fprintf(out, "│ %s%s ", cell, strings.Repeat(" ", w-utf8.RuneCountInString(cell)))
		}
		fmt.Fprintln(out, "│")
	}
}
