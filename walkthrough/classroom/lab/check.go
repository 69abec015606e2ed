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

	"kuberow/walkthrough/classroom/internal/manifests"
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

// gradesMoreThanCheck reports whether the teacher's criteria or query are more than students get.
func (l *Lab) gradesMoreThanCheck() bool {
	hasPrivateQuery := l.files["grade.sql"] != nil && !bytes.Equal(l.files["grade.sql"], l.checkQuery())
	return hasPrivateQuery || len(l.criteria) > len(l.checkCriteria())
}

// hideAllBut hides the criteria that the only student's check omits, and keeps only the check's causes.
// If the check has none of their titles, nothing tells which are meant to be private, so all are shown.
func (c *Class) hideAllBut(check *Handin) {
	h := &c.Handins[0]
	omitted := resultsNotIn(h.Results, check.Results)
	if len(omitted) == len(h.Results) && check.Results != nil {
		return
	}
	for _, r := range omitted {
		c.hidden = append(c.hidden, r.Criterion)
	}
	c.onlyChecked = resultsNotIn(check.Results, h.Results)
	isCause := func(f manifests.Finding) bool { return f.Type == manifests.Failing }
	causes := slices.DeleteFunc(check.Findings, func(f manifests.Finding) bool { return !isCause(f) })
	h.Findings = append(slices.DeleteFunc(h.Findings, isCause), causes...)
}

func resultsNotIn(results, others []Result) []Result {
	return slices.DeleteFunc(slices.Clone(results), func(r Result) bool {
		return slices.ContainsFunc(others, func(other Result) bool { return other.Criterion == r.Criterion })
	})
}

// checker returns the lab with the students' criteria and query in place of the teacher's.
func (l *Lab) checker() *Lab {
	c := *l
	c.files = maps.Clone(l.files)
	c.files["grade.sql"] = l.checkQuery()
	c.criteria = l.checkCriteria()
	c.HiddenPoints = l.hiddenPoints()
	c.Handout = false
	c.checking = true
	return &c
}

func (l *Lab) saveCheck(dir string) error {
	path := filepath.Join(dir, ".kuberow", checkFile)
	if !l.OffersCheck() {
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
	class, err := l.checker().Grade(ctx, file, time.Minute)
	if err != nil {
		return nil, err
	}
	class.Handins[0].hiddenPoints = l.hiddenPoints()
	return &class.Handins[0], nil
}
