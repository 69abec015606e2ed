package lab

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"kuberow/walkthrough/classroom/internal/lms"
)

const maxGradebookBytes = 32 << 20

// Gradebook is an exported gradebook, and the path of its filled-in copy.
type Gradebook struct {
	book   *lms.Gradebook
	output string
	files  ownFiles
	clones bool // the submissions are repositories
}

// OpenGradebook reads a gradebook. An empty column is detected, and an empty output is a new file next to path.
// With a cache, the output may replace the copy that was written for the same lab, column and submissions.
func (l *Lab) OpenGradebook(path, column, output, submissions string, cache *Cache) (*Gradebook, error) {
	files := ownFiles{cache, fmt.Sprintf("gradebook %q %q %q", l.Name, column, filepath.Clean(submissions))}
	if info, err := os.Stat(path); err == nil && info.Size() > maxGradebookBytes {
		return nil, fmt.Errorf("the gradebook %s is larger than %d MB", path, maxGradebookBytes>>20)
	}
	raw, err := os.ReadFile(path) // not textfile: the copy keeps the encoding and line endings
	if err != nil {
		return nil, fmt.Errorf("read the gradebook: %w", err)
	}
	book, err := lms.Parse(raw, column, l.Name, "Lab: "+l.Title(), l.Title())
	if err != nil {
		return nil, fmt.Errorf("read the gradebook %s: %w", path, err)
	}
	if output == "" {
		ext := filepath.Ext(path)
		stem := strings.TrimSuffix(path, ext) + "-graded"
		output = stem + ext
		for n := 2; !files.mayWrite(output); n++ {
			output = fmt.Sprintf("%s-%d%s", stem, n, ext)
		}
	}
	if !files.mayWrite(output) {
		return nil, existsError(output)
	}
	return &Gradebook{book, output, files, l.Manifests}, nil
}

// Maximum returns the highest score that the gradebook states for its column, or 0.
func (g *Gradebook) Maximum() float64 { return g.book.Maximum() }

// Fill writes the copy with the scores of a class, and reports to log what it could not fill in.
func (g *Gradebook) Fill(c *Class, log io.Writer) error {
	if c.sample().Results == nil && c.maximum() == 0 {
		return fmt.Errorf("%s was not written, because no submission could be graded", g.output)
	}
	var scores []lms.Score
	for _, h := range c.Handins {
		scores = append(scores, lms.Score{
			Student: h.Student, File: h.File, Uploader: h.Uploader, Points: h.Score(), Feedback: c.feedbackFor(&h),
			Ungraded: h.Results == nil && !h.hasScore(), Withheld: h.withheld(), Clone: g.clones && h.Uploader.ID == "",
		})
	}
	return g.Enter(scores, c.maximum(), log)
}

// Enter is [Gradebook.Fill] for scores that need not come from the grader. They are out of maximum.
func (g *Gradebook) Enter(scores []lms.Score, maximum float64, log io.Writer) error {
	report := g.book.Fill(scores, maximum)
	filled, err := g.book.Bytes()
	if err == nil {
		err = g.files.write(g.output, filled)
	}
	if err != nil {
		return fmt.Errorf("write the gradebook: %w", err)
	}
	reportExceptions(log, report)
	_, err = fmt.Fprintf(log, "\nWrote %s: filled in %q for %d of %s.\n",
		g.output, report.Column, report.Filled, plural(float64(report.Students), "student"))
	if g.Maximum() == 0 {
		_, _ = fmt.Fprintf(log, "The scores are out of %s.\n", plural(maximum, "point"))
	}
	return err
}

// FillGradebook returns a copy of an exported gradebook with the scores of a roster's students, in any number of
// columns. It reports to log what it could not fill in.
func FillGradebook(exported []byte, columns []lms.Column, log io.Writer) ([]byte, error) {
	filled, report, err := lms.FillColumns(exported, columns)
	if err != nil {
		return nil, fmt.Errorf("fill in the gradebook: %w", err)
	}
	_, err = fmt.Fprintf(log, "Filled in %s for %d of %s.\n",
		plural(float64(len(report.Columns)), "column"), report.Filled, plural(float64(report.Students), "student"))
	reportExceptions(log, report.Report)
	section(log, "columns", report.Columns)
	return filled, err
}

func reportExceptions(log io.Writer, report lms.Report) {
	section(log, "missing: no submission found", report.Missing)
	section(log, "not entered in the gradebook", report.Unresolved)
	section(log, "check before importing", report.Warnings)
}
