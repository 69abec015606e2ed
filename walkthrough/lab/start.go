package lab

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"sync"

	"kuberow/sqlstore"
	"kuberow/walkthrough/internal/escape"
	"kuberow/walkthrough/play"
	"kuberow/walkthrough/screen"
)

// A student's folder is called LAB-STUDENT and holds the task and the cluster, so that a lab goes on after a night, or a crash. Its terminal is
// the desk's: kubectl means this cluster and no other.

// aside is what only readers on GitHub need.
var aside = regexp.MustCompile(`(?m)^>.*\n\n?`)

// Work opens the terminal of a student, and returns when it has ended.
func (l *Lab) Work(ctx context.Context, student string, on screen.Screen, out io.Writer) (err error) {
	if err := CheckStudent(student); err != nil {
		return err
	}
	ctx, done := play.Attended(ctx)
	defer done()
	dir := l.Name + "-" + student
	if here, err := os.Getwd(); err == nil && filepath.Base(here) == dir { // who comes back may begin in it
		dir = "."
	}
	fmt.Fprintf(out, "Setting up the lab in %s.\n", dir)
	d, err := l.Begin(ctx, student, dir)
	if err != nil {
		return err
	}
	var resetting sync.Mutex // guards d: a reset runs to its end even if the student interrupts the command
	defer func() {
		resetting.Lock()
		defer resetting.Unlock()
		err = errors.Join(err, d.Close())
	}()
	task := l.attempt(student, d.Database()).names.ReplaceContext(ctx, escape.Text(string(l.files["task.md"])))
	taskFile, err := writeTask(d.Dir(), task)
	if err != nil {
		return fmt.Errorf("write the task: %w", err)
	}
	fmt.Fprintf(out, "\n%s", on.Markdown(aside.ReplaceAllString(task, "")+"\n\nThis text is also in `"+filepath.ToSlash(filepath.Join(dir, taskFile))+
		"`. Type `exit` to leave. Your work is saved, and the same `kuberow lab start` command resumes it."))
	return d.Terminal(ctx, play.Terminal{Prompt: l.Name, Heard: func(_ context.Context, words []string, status int) string {
		if status != 0 || !slices.Equal(words, ResetCommand) {
			return ""
		}
		resetting.Lock()
		defer resetting.Unlock()
		again, err := l.reset(ctx, d, student)
		if err != nil {
			return fmt.Sprintf("kuberow: %v\nClose this terminal, and start the lab again.\n", err)
		}
		d = again
		return "The lab was reset. Your previous cluster is in " + filepath.Join(".kuberow", before) + ".\n"
	}})
}

// ResetCommand is what a student types to begin anew.
var ResetCommand = []string{"kuberow", "lab", "reset"}

// Begin gives the desk of a student, in a folder or ("") a temporary one. What was begun there goes on.
func (l *Lab) Begin(ctx context.Context, student, dir string) (*play.Desk, error) {
	if err := CheckStudent(student); err != nil {
		return nil, err
	}
	old, err := claimFolder(ctx, dir)
	if err != nil {
		return nil, err
	}
	d, err := play.Open(ctx, play.Options{Dir: dir, Members: l.Members})
	if locked := new(sqlstore.Error); errors.As(err, &locked) && locked.Code == sqlstore.CodeLocked {
		return nil, fmt.Errorf("this lab is open in another terminal. To use its cluster from this one, change to the folder %s and run kuberow kubectl", dir)
	}
	if err != nil {
		return nil, err
	}
	a := l.attempt(student, d.Databases()...)
	switch whose, err := startOf(ctx, d.Database()); {
	case err != nil:
		return nil, errors.Join(err, d.Close())
	case whose != nil && (whose.Lab != l.Name || whose.Student != student):
		return nil, errors.Join(fmt.Errorf("%s already contains lab %s for student %s; use another directory", dir, screen.Plain(whose.Lab), screen.Plain(whose.Student)), d.Close())
	case whose != nil:
		return d, nil
	case old: // its start was cut short
		return l.reset(ctx, d, student)
	}
	if err := a.begin(ctx, d); err != nil {
		return nil, errors.Join(fmt.Errorf("set up lab %s: %w", l.Name, err), d.Close())
	}
	return d, nil
}

// before is where the cluster of before a reset lies.
const before = "before"

// reset puts a cluster aside and begins anew. The programs stay: one of them may be waiting for the answer.
func (l *Lab) reset(ctx context.Context, d *play.Desk, student string) (*play.Desk, error) {
	if err := d.Close(); err != nil {
		return nil, err
	}
	if err := archiveCluster(filepath.Join(d.Dir(), ".kuberow")); err != nil {
		return nil, fmt.Errorf("archive the previous cluster: %w", err)
	}
	return l.Begin(ctx, student, d.Dir())
}
