package lab

import (
	"bytes"
	"context"
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"time"

	"kuberow/walkthrough/internal/manifests"
)

// checkFile, in the data directory, is the packed lab if it offers a check.
const checkFile = "check.zip"

// checkQuery returns the query that students may run, or nil.
func (l *Lab) checkQuery() []byte {
	if l.files["check.sql"] == nil && l.Check {
		return l.files["grade.sql"]
	}
	return l.files["check.sql"]
}

// hasPrivateQuery reports whether grade.sql is more than students get.
func (l *Lab) hasPrivateQuery() bool {
	return l.files["grade.sql"] != nil && !bytes.Equal(l.files["grade.sql"], l.checkQuery())
}

// hideAllBut hides the criteria that the only student's check omits. Causes are reported only after a failure, so
// it keeps the check's.
func (c *Class) hideAllBut(check *Handin) {
	h := &c.Handins[0]
	for _, r := range h.Results {
		if !slices.ContainsFunc(check.Results, func(visible Result) bool { return visible.Criterion == r.Criterion }) {
			c.hidden = append(c.hidden, r.Criterion)
		}
	}
	isCause := func(f manifests.Finding) bool { return f.Type == manifests.Failing }
	causes := slices.DeleteFunc(check.Findings, func(f manifests.Finding) bool { return !isCause(f) })
	h.Findings = append(slices.DeleteFunc(h.Findings, isCause), causes...)
}

// checker returns the lab with the students' query in place of the teacher's.
func (l *Lab) checker() *Lab {
	c := *l
	c.files = maps.Clone(l.files)
	c.files["grade.sql"] = l.checkQuery()
	return &c
}

func (l *Lab) saveCheck(dir string) error {
	path := filepath.Join(dir, ".kuberow", checkFile)
	if l.checkQuery() == nil {
		if err := os.Remove(path); !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		return nil
	}
	packed, err := l.zip()
	if err != nil {
		return err
	}
	return os.WriteFile(path, packed, 0o600)
}

// Check runs the students' query for the lab in a data directory. It grades a temporary submission,
// so that it sees exactly what the teacher will.
func Check(ctx context.Context, dir string, settled func(context.Context, int64) (bool, error)) (*Handin, error) {
	scratch, err := os.MkdirTemp("", "kuberow-lab-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(scratch)
	file, _, err := handIn(ctx, dir, scratch, settled)
	if err != nil {
		return nil, err
	}
	if !exists(filepath.Join(dir, checkFile)) {
		return nil, errors.New("this lab offers no check; compare your work with task.md, then run kuberow lab submit")
	}
	l, err := Open(ctx, filepath.Join(dir, checkFile))
	if err != nil {
		return nil, err
	}
	class, err := l.checker().Grade(ctx, file, time.Minute, func(int, int) {})
	if err != nil {
		return nil, err
	}
	return &class.Handins[0], nil
}
