package lab

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"strings"

	"kuberow/walkthrough/classroom/internal/lms"
	"kuberow/walkthrough/classroom/submission"
)

// ErrNoSubmissions is returned for a folder or archive without any submission.
var ErrNoSubmissions = errors.New("no submissions found")

// An upload is a submission that was found.
type upload struct {
	path     string // of a temporary copy
	source   string
	inner    string // the part of source within the download
	digest   string
	uploader lms.Uploader
}

// collect copies the submissions in a file, folder or archive to dir, under numbers instead of their untrusted names.
func collect(ctx context.Context, from, dir string) (uploads []upload, skipped []Skipped, err error) {
	skipped, err = search(ctx, from, dir, func(f found) error {
		u := upload{
			path: filepath.Join(dir, fmt.Sprint(len(uploads), submission.Suffix)), source: f.path, inner: f.inner,
			digest: fmt.Sprintf("%x", sha256.Sum256(f.data)), uploader: lms.UploaderOf(f.inner),
		}
		uploads = append(uploads, u)
		return os.WriteFile(u.path, f.data, 0o600)
	})
	if err != nil {
		return nil, nil, fmt.Errorf("find submissions: %w", err)
	}
	if len(uploads) == 0 {
		var list strings.Builder
		section(&list, "skipped", skippedLines(skipped))
		return nil, nil, fmt.Errorf("%w in %s; expected files written by kuberow lab submit (*%s)%s",
			ErrNoSubmissions, from, submission.Suffix, strings.TrimRight(list.String(), "\n"))
	}
	return uploads, skipped, nil
}

const laterAttempt = "superseded by a later attempt"

// latestAttempts goes by the dates of the LMS. Without them, [Class.addLatest] goes by the clusters' histories.
func latestAttempts(uploads []upload) (latest []upload, earlier []Skipped) {
	var paths []string
	for _, u := range uploads {
		paths = append(paths, u.inner)
	}
	for i, standing := range lms.Standings(paths) {
		if standing == lms.Superseded {
			earlier = append(earlier, Skipped{File: uploads[i].source, Reason: laterAttempt})
		} else {
			latest = append(latest, uploads[i])
		}
	}
	return latest, earlier
}

// series identifies the submissions that certainly come from one student, or is empty. A name alone is not enough,
// since two students can share one: the LMS account, or the cluster and the folder, must be the same too.
func (v *verdict) series() string {
	switch h := &v.Handin; {
	case h.Results == nil:
	case h.Uploader.ID != "":
		return fmt.Sprintln(submission.Slug(h.Student), h.Uploader.System, h.Uploader.ID)
	case !h.renamed():
		return fmt.Sprintln(submission.Slug(h.Student), v.Cluster, path.Dir(h.File))
	}
	return ""
}

func (h *Handin) renamed() bool {
	return !strings.Contains(submission.Slug(path.Base(h.File)), submission.Slug(h.Student))
}

// addLatest adds the latest submission of each series, and lists the others as skipped.
func (c *Class) addLatest(verdicts []verdict) {
	latest := map[string]*verdict{}
	for i := range verdicts {
		v := &verdicts[i]
		best := latest[v.series()]
		if best == nil || cmp.Or(cmp.Compare(v.Created, best.Created), cmp.Compare(v.Revision, best.Revision)) > 0 {
			latest[v.series()] = v
		}
	}
	delete(latest, "")
	for i, v := range verdicts {
		if best := latest[v.series()]; best == nil || best == &verdicts[i] {
			c.Handins = append(c.Handins, v.Handin)
		} else {
			reason := "superseded by " + best.Handin.File
			if v.Handin.hasScore() {
				reason += "; it scored " + v.Handin.outOf()
			}
			c.Skipped = append(c.Skipped, Skipped{File: v.Handin.File, Reason: reason})
		}
	}
}

// annotate notes what the teacher may want to look into. selfNamed is set if a submission contains its student's name.
func (c *Class) annotate(selfNamed bool) {
	count := map[string]int{}
	graded, _ := c.split()
	for _, h := range graded {
		count[submission.Slug(h.Student)]++
	}
	for i := range c.Handins {
		h := &c.Handins[i]
		if h.Uploader.Late {
			h.Notes = append(h.Notes, "marked late by "+h.Uploader.System)
		}
		if h.Results == nil {
			continue
		}
		if count[submission.Slug(h.Student)] > 1 {
			h.Notes = append(h.Notes, "another submission has the same student name")
		}
		if selfNamed && h.Uploader.ID == "" && h.renamed() {
			h.Notes = append(h.Notes, "the file is not named after the student in it")
		}
	}
}
