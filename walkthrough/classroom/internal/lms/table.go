package lms

import (
	"errors"
	"fmt"
	"slices"
	"strings"
)

// A Table is a CSV file that a teacher edits, in a spreadsheet or as text, and to which rows are only added.
type Table struct {
	sheet
	header   int
	headings []string // as fold returns them
}

// A Record is a row of a [Table].
type Record struct {
	Number int               // as a spreadsheet counts rows
	Cells  map[string]string // by heading, in lower case
}

// ReadTable finds the row that has all the headings, in any order and among others, and returns the rows below it.
func ReadTable(raw []byte, headings ...string) (*Table, []Record, error) {
	blank, text, err := decode(raw)
	if err != nil {
		return nil, nil, err
	}
	if blank.legacy {
		return nil, nil, errors.New("the file is not Unicode; " + saveAsUTF8)
	}
	for _, separator := range []string{",", ";", "\t", "|"} {
		t := &Table{sheet: blank}
		t.separator = separator
		err := t.split(text)
		if !t.findHeader(headings) {
			continue
		}
		if err != nil {
			return nil, nil, err
		}
		records, err := t.records()
		return t, records, err
	}
	return nil, nil, fmt.Errorf("no row has the headings %s", strings.Join(headings, ", "))
}

func (t *Table) findHeader(required []string) bool {
	for i, r := range t.rows[:min(len(t.rows), maxTitleRows)] {
		t.header = i
		t.headings = nil
		for column := range r.cells {
			t.headings = append(t.headings, fold(r.value(column)))
		}
		isAmbiguous := func(heading string) bool {
			first := slices.Index(t.headings, heading)
			return first < 0 || slices.Contains(t.headings[first+1:], heading)
		}
		if !slices.ContainsFunc(required, isAmbiguous) {
			return true
		}
	}
	return false
}

func (t *Table) records() (records []Record, err error) {
	for i := t.header + 1; i < len(t.rows); i++ {
		r := t.rows[i]
		if slices.Equal(r.cells, t.rows[t.header].cells) { // two files were joined
			continue
		}
		record := Record{Number: i + 1, Cells: map[string]string{}}
		for column := range r.cells {
			if column < len(t.headings) {
				record.Cells[t.headings[column]] = r.value(column)
			} else if r.value(column) != "" {
				return nil, fmt.Errorf("row %d has more cells than the header; quote values that contain %q",
					record.Number, t.separator)
			}
		}
		records = append(records, record)
	}
	return records, nil
}

// Appendix returns the bytes that add rows to the file, in its encoding, separator, line ending and order of columns.
func (t *Table) Appendix(rows []map[string]string) ([]byte, error) {
	ending := t.rows[t.header].ending
	if ending == "" {
		ending = "\n"
	}
	added := sheet{encoding: t.encoding, separator: t.separator}
	if t.rows[len(t.rows)-1].ending == "" {
		added.rows = []row{{ending: ending}}
	}
	for _, cells := range rows {
		added.rows = append(added.rows, row{ending: ending})
		for column, heading := range t.headings {
			added.set(len(added.rows)-1, column, cells[heading])
		}
	}
	return added.Bytes()
}
