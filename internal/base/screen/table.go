package screen

import (
	"fmt"
	"io"
	"math"
	"strings"
	"unicode/utf8"
)

// Row is a line of a table, told at full length and then shorter and shorter, in the same columns each time.
type Row struct {
	Forms [][]string
	Below []string // lines that belong to it
}

// Table prints rows in columns. All rows take the first form that fits the width: the longest one whole, a shorter one also when its long
// columns must be cut. Then the widest gives way first. A column without text takes no room.
func Table(out io.Writer, width int, rows []Row) error {
	if len(rows) == 0 {
		return nil
	}
	form, columns := 0, columnsOf(rows, 0)
	for most := math.MaxInt; width > 0 && sum(columns, most) > width && form+1 < len(rows[0].Forms); most = readable {
		form++
		columns = columnsOf(rows, form)
	}
	if width > 0 && sum(columns, math.MaxInt) > width {
		shrink(columns, roomForNotes(rows, form), width)
		shrink(columns, make([]int, len(columns)), width)
	}
	for _, row := range rows {
		var line strings.Builder
		for i, cell := range row.Forms[form] {
			if columns[i] > 0 {
				fmt.Fprintf(&line, "%-*s%*s", columns[i], cutCell(Plain(cell), columns[i]), gap, "")
			}
		}
		for _, text := range append([]string{line.String()}, row.Below...) {
			if _, err := fmt.Fprintln(out, Cut(Plain(text), width)); err != nil {
				return err
			}
		}
	}
	return nil
}

// gap is between two columns; readable is how much of a long one should be left.
const gap, readable = 2, 24

// columnsOf gives the width of each column of a form.
func columnsOf(rows []Row, form int) []int {
	widths := make([]int, len(rows[0].Forms[form]))
	for _, row := range rows {
		for i, cell := range row.Forms[form] {
			widths[i] = max(widths[i], utf8.RuneCountInString(Plain(cell)))
		}
	}
	return widths
}

// sum is the width of a line whose columns have at most so much each.
func sum(columns []int, most int) int {
	sum := -gap
	for _, w := range columns {
		if w > 0 {
			sum += min(w, most) + gap
		}
	}
	return sum
}
