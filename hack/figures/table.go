package figures

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// RatioColumn is the heading of a column with cells such as "2.04" or "2.04 (1.27 to 2.17)".
const RatioColumn = "Ratio"

// A Table has a label in the first cell of each row.
type Table struct {
	Title   string `json:",omitempty"`
	Columns Row
	Rows    []Row
}

// A Row is stored as a line of a Markdown table, which keeps results and their diffs short. No cell contains "|".
type Row []string

// ParseRow reads a line of a Markdown table.
func ParseRow(line string) Row {
	line = strings.TrimPrefix(strings.TrimSuffix(line, "|"), "|")
	var row Row
	for cell := range strings.SplitSeq(line, "|") {
		row = append(row, strings.TrimSpace(cell))
	}
	return row
}

func (r Row) String() string { return "| " + strings.Join(r, " | ") + " |" }

// MarshalText implements encoding.TextMarshaler.
func (r Row) MarshalText() ([]byte, error) { return []byte(r.String()), nil }

// UnmarshalText implements encoding.TextUnmarshaler.
func (r *Row) UnmarshalText(text []byte) error {
	*r = ParseRow(string(text))
	return nil
}

// Markdown renders the table without its title. The first textColumns are aligned left, and the others right.
func (t Table) Markdown(textColumns int) string {
	rule := "|" + strings.Repeat("---|", textColumns) + strings.Repeat("--:|", len(t.Columns)-textColumns)
	lines := []string{t.Columns.String(), rule}
	for _, row := range t.Rows {
		lines = append(lines, row.String())
	}
	return strings.Join(lines, "\n")
}

// A ratio summarizes the rounds of a comparison.
type ratio struct {
	text                string
	median, worst, best float64
}

var ratioCell = regexp.MustCompile(`^([\d.]+)(?: \(([\d.]+) to ([\d.]+)\))?$`)

func (t Table) hasRatios() bool { return slices.Contains(t.Columns, RatioColumn) }

// ratios returns each row's ratio by its label.
func (t Table) ratios() (map[string]ratio, error) {
	column := slices.Index(t.Columns, RatioColumn)
	ratios := map[string]ratio{}
	for _, row := range t.Rows {
		if column < 0 || column >= len(row) {
			return nil, fmt.Errorf("the row %s has no ratio", row)
		}
		r, err := parseRatio(row[column])
		if err != nil {
			return nil, err
		}
		ratios[row[0]] = r
	}
	return ratios, nil
}

func parseRatio(cell string) (ratio, error) {
	match := ratioCell.FindStringSubmatch(strings.ReplaceAll(cell, ",", ""))
	if match == nil {
		return ratio{}, fmt.Errorf("%q is not a ratio", cell)
	}
	var values [3]float64
	for i := range values {
		value, err := strconv.ParseFloat(cmp.Or(match[i+1], match[1]), 64) // a single round has no range
		if err != nil {
			return ratio{}, err
		}
		values[i] = max(value, 0.004) // less is printed as 0.00, which has no place on a log scale
	}
	return ratio{cell, values[0], values[1], values[2]}, nil
}
