package lab

// The teacher's decisions are a CSV file. The grader only adds rows to it, and the teacher fills in their points and
// reasons.

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"kuberow/internal/base/lazyregexp"
	"kuberow/walkthrough/classroom/internal/lms"
)

const (
	// With the byte order mark, Excel reads and saves the file as UTF-8. work is last, so that an unquoted comma
	// cannot shift it unnoticed.
	decisionsHeader = "\uFEFFstudent,criterion,points,maximum,reason,question,file,work\n"
	// wholeScore stands in the column criterion for an override.
	wholeScore = "(total)"
	// maximumPrefix keeps a spreadsheet from turning 2.5 into a date.
	maximumPrefix = "of "
)

// Decisions is the file in which a teacher decides criteria and overrides scores.
type Decisions struct {
	path  string
	isNew bool // the file is missing or empty
	table *lms.Table
	rows  []decision

	penalty float64 // in percent for each day late
}

// A decision is a row. It decides nothing while its points are empty.
type decision struct {
	row                int
	student, criterion string
	points, maximum    string
	reason, question   string
	file, work         string
}

// OpenDecisions reads a file, which need not exist yet. It rejects one that a student could have supplied.
func OpenDecisions(path, submissions string) (*Decisions, error) {
	inside, err := isInside(path, submissions)
	if err != nil {
		return nil, fmt.Errorf("find the decisions: %w", err)
	}
	if inside {
		return nil, fmt.Errorf("the decisions %s are among the submissions; keep the file outside %s", path, submissions)
	}
	d := &Decisions{path: path}
	return d, d.read()
}

// isInside follows links. The file need not exist, but its folder must.
func isInside(file, dir string) (bool, error) {
	file, err := filepath.Abs(file)
	if err != nil {
		return false, err
	}
	if !exists(file) {
		file = filepath.Dir(file)
	}
	if file, err = filepath.EvalSymlinks(file); err != nil {
		return false, err
	}
	outer, _ := os.Stat(dir) // it is nil for a path into an archive, and then equals no file
	for ; ; file = filepath.Dir(file) {
		info, err := os.Stat(file)
		if err != nil {
			return false, err
		}
		if os.SameFile(info, outer) {
			return true, nil
		}
		if file == filepath.Dir(file) {
			return false, nil
		}
	}
}

func (d *Decisions) read() error {
	if info, err := os.Stat(d.path); err == nil && info.Size() > maxGradebookBytes {
		return fmt.Errorf("the decisions %s are larger than %d MB", d.path, maxGradebookBytes>>20)
	}
	raw, err := os.ReadFile(d.path)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("read the decisions: %w", err)
	}
	d.isNew = len(raw) == 0
	if d.isNew {
		raw = []byte(decisionsHeader)
	}
	table, records, err := lms.ReadTable(raw, "student", "criterion", "points", "maximum", "reason", "work")
	if err != nil {
		return fmt.Errorf("read the decisions %s: %w", d.path, err)
	}
	d.table = table
	d.rows = nil
	var mistakes []error
	for _, r := range records {
		row := decision{
			row: r.Number, student: r.Cells["student"], criterion: r.Cells["criterion"],
			points: strings.ToLower(r.Cells["points"]), maximum: r.Cells["maximum"],
			reason:   strings.Join(strings.Fields(r.Cells["reason"]), " "), // reports give it one line
			question: r.Cells["question"], file: r.Cells["file"], work: strings.ToLower(r.Cells["work"]),
		}
		d.rows = append(d.rows, row)
		mistakes = append(mistakes, d.mistakeIn(row, row.checkForm()))
	}
	return errors.Join(mistakes...)
}

func (d *Decisions) mistakeIn(row decision, err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("%s, row %d: %w", d.path, row.row, err)
}

// workForm starts with a letter, so that no spreadsheet takes it for a number.
var workForm = lazyregexp.New(`^w[0-9a-f]{16}$`)

// checkForm finds the mistakes that show before any submission is graded.
func (row decision) checkForm() error {
	number, isNumber := parseNumber(row.points)
	switch {
	case row.points == "":
		return nil
	case row.isDaysLate() && (!isNumber || number < 0 || number > maxDaysLate):
		return fmt.Errorf("points must be a number of days from 0 to %d, not %q", maxDaysLate, said(row.points))
	case row.isDaysLate():
		return nil
	case !isNumber && row.points != "passed" && row.points != "failed":
		return fmt.Errorf("points must be a number, passed or failed, not %q", said(row.points))
	case !workForm().MatchString(row.work):
		return fmt.Errorf("work is %q; copy it from a row that the grader wrote for this student", said(row.work))
	}
	return nil
}

var decimalNumber = lazyregexp.New(`^[+-]?\d*[.,]?\d+(e[+-]?\d+)?$`)

// parseNumber accepts a decimal point or comma.
func parseNumber(text string) (float64, bool) {
	number, err := strconv.ParseFloat(strings.Replace(text, ",", ".", 1), 64)
	return number, err == nil && decimalNumber().MatchString(text)
}

// statedMaximum returns what the criterion was worth when the row was written.
func (row decision) statedMaximum() (float64, bool) {
	return parseNumber(strings.TrimPrefix(strings.Join(strings.Fields(strings.ToLower(row.maximum)), " "), maximumPrefix))
}

// add appends to the file, so that it cannot lose what the teacher wrote.
func (d *Decisions) add(rows []map[string]string) error {
	text, err := d.table.Appendix(rows)
	if err != nil {
		return err
	}
	if d.isNew {
		text = append([]byte(decisionsHeader), text...)
	}
	f, err := os.OpenFile(d.path, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	_, err = f.Write(text)
	return errors.Join(err, f.Close())
}
