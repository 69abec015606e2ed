package lab

// A hosted class receives submissions one by one, and knows whose they are. These are the steps of Grade and of the
// exports that it needs separately.

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"kuberow/walkthrough/classroom/submission"
)

// GradeEach returns one outcome per file, in order. They keep their Marks, for [Class.Compare].
func (l *Lab) GradeEach(ctx context.Context, files [][]byte, each time.Duration) ([]Handin, error) {
	dir, err := os.MkdirTemp("", "kuberow-lab-")
	if err != nil {
		return nil, fmt.Errorf("create a temporary directory: %w", err)
	}
	defer func() { _ = os.RemoveAll(dir) }()
	uploads := make([]upload, len(files))
	for i, file := range files {
		uploads[i].path = filepath.Join(dir, fmt.Sprint(i, submission.Suffix))
		if err := os.WriteFile(uploads[i].path, file, 0o600); err != nil {
			return nil, err
		}
	}
	verdicts, err := l.gradeAll(ctx, dir, uploads, Grading{Timeout: each})
	handins := make([]Handin, len(verdicts))
	for i, v := range verdicts {
		handins[i] = v.Handin
	}
	return handins, err
}

// Compare finds the copies among outcomes of [Lab.GradeEach], and rejects those whose criteria differ from the rest.
func (c *Class) Compare() {
	c.agree()
	c.findCopies()
}

// Cell joins texts for a CSV file, so that a spreadsheet does not take them for a formula.
func Cell(texts ...string) string { return cell(texts...) }
