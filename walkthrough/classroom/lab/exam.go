package lab

import (
	"context"
	"errors"
	"os"
	"path/filepath"

	"kuberow/internal/base/screen"
	"kuberow/walkthrough/classroom/play"
)

// PackedForExam is like [Lab.Packed], but never includes the criteria or the grading query. It rejects a lab that cannot be an exam.
func (l *Lab) PackedForExam() ([]byte, error) {
	switch {
	case l.Members > 1:
		return nil, errors.New("an exam has a single member; remove members from lab.yaml")
	case l.SystemPods:
		return nil, errors.New("an exam cannot have systemPods, because a pod could read the administrator's " +
			"credentials from the control plane's node")
	}
	exam := *l
	exam.Check = false
	return exam.zip()
}

// OffersCheck reports whether students can check their work before they submit it.
func (l *Lab) OffersCheck() bool { return l.checkQuery() != nil || l.checkCriteria() != nil }

// WriteStudentFiles writes task.md and the starter files to dir, with the names of the student whose lab runs at d.
// It returns the task.
func (l *Lab) WriteStudentFiles(ctx context.Context, d *play.Desk, dir string) (task string, err error) {
	a, err := l.attemptAt(ctx, d)
	if err != nil {
		return "", err
	}
	task = a.names.ReplaceMarkdown(ctx, screen.Escape(string(l.files["task.md"])))
	if err := os.WriteFile(filepath.Join(dir, "task.md"), []byte(task), 0o600); err != nil {
		return "", err
	}
	return task, a.writeStarterFiles(dir)
}
