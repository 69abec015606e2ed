package lab

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"

	"kuberow/internal/base/screen"
	"kuberow/server/datadir"
	"kuberow/walkthrough/classroom/play"
	"kuberow/walkthrough/classroom/submission"
)

// SavedAttempt is a lab that a student has started.
type SavedAttempt struct{ Student, Dir string }

// SavedAttempts returns the attempts that [Lab.Work] can resume from the working directory. That directory comes first,
// if it is one.
func (l *Lab) SavedAttempts(ctx context.Context) []SavedAttempt {
	return slices.DeleteFunc(l.findAttempts(ctx), l.isRenamed)
}

// isRenamed reports whether an attempt resumes only from inside its folder, which may be a backup.
func (l *Lab) isRenamed(a SavedAttempt) bool { return a.Dir != "." && a.Dir != l.folderOf(a.Student) }

func (l *Lab) findAttempts(ctx context.Context) (all []SavedAttempt) {
	if student := l.studentIn(ctx, "."); student != "" {
		all = append(all, SavedAttempt{student, "."})
	}
	entries, _ := os.ReadDir(".") // a name still finds its folder
	for _, entry := range entries {
		dir := entry.Name()
		if !strings.Contains(dir, l.Name) {
			continue
		}
		if student := l.studentIn(ctx, dir); student != "" {
			all = append(all, SavedAttempt{student, dir})
		}
	}
	return all
}

func (l *Lab) folderOf(student string) string { return l.Name + "-" + submission.Slug(student) }

// studentIn returns "" unless dir holds a readable attempt at this lab. Opening any other folder reports its problem.
func (l *Lab) studentIn(ctx context.Context, dir string) string {
	db, err := datadir.OpenReadOnly(filepath.Join(dir, ".kuberow"))
	if err != nil {
		return ""
	}
	defer db.Close()
	s, err := startOf(ctx, db)
	if err != nil || s == nil || s.Lab != l.Name || submission.CheckStudent(s.Student) != nil {
		return ""
	}
	return s.Student
}

// beginHere resumes the student's attempt in or below the working directory, or starts one, and says which it does.
func (l *Lab) beginHere(ctx context.Context, student string, out io.Writer) (*play.Desk, error) {
	ctx, stop := signal.NotifyContext(ctx, os.Interrupt) // no shell takes Ctrl-C yet
	defer stop()
	dir := l.folderOf(student)
	if here, err := os.Getwd(); err == nil && filepath.Base(here) == dir {
		dir = "."
	}
	saved := l.findAttempts(ctx)
	isOwn := func(a SavedAttempt) bool {
		return submission.Slug(a.Student) == submission.Slug(student) && !l.isRenamed(a)
	}
	if i := slices.IndexFunc(saved, isOwn); i >= 0 {
		dir = saved[i].Dir
		fmt.Fprintf(out, "Resuming the lab of %s in %s%c\n", screen.Plain(saved[i].Student), dir, filepath.Separator)
	} else {
		for _, other := range saved {
			fmt.Fprintf(out, "The attempt of %s stays in %s; to resume it, start the lab in that folder.\n",
				screen.Plain(other.Student), screen.Plain(other.Dir))
		}
		fmt.Fprintf(out, "Setting up the lab in %s.\n", dir)
	}
	d, err := l.Begin(ctx, student, dir)
	if ctx.Err() == nil {
		return d, err
	}
	interrupted := errors.New("interrupted; run the same command to start the lab again")
	if err == nil {
		return nil, errors.Join(interrupted, d.Close())
	}
	return nil, interrupted
}
