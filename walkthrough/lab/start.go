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

	"kuberow/internal/datadir"
	"kuberow/sqlstore"
	"kuberow/walkthrough/play"
	"kuberow/walkthrough/screen"
)

// A student's folder is called LAB-STUDENT and holds the task and the cluster, so that a lab goes on after a night, or a crash. Its terminal is
// the desk's: kubectl means this cluster and no other.

// aside is what only readers on GitHub need.
var aside = regexp.MustCompile(`(?m)^>.*\n\n?`)

// Work opens the terminal of a student, and returns when it has ended.
func (l *Lab) Work(ctx context.Context, student string, on screen.Screen, out io.Writer) (err error) {
	ctx, done := play.Attended(ctx)
	defer done()
	dir := l.Name + "-" + student
	if here, err := os.Getwd(); err == nil && filepath.Base(here) == dir { // who comes back may begin in it
		dir = "."
	}
	fmt.Fprintf(out, "Making ready, in the folder %s.\n", dir)
	d, err := l.Begin(ctx, student, dir)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, d.Close()) }() // that of the last reset
	task := l.attempt(student, d.Database()).names.Replace(string(l.files["task.md"]))
	if err := os.WriteFile(filepath.Join(d.Dir(), "task.md"), []byte(task), 0o600); err != nil {
		return fmt.Errorf("write the task: %w", err)
	}
	fmt.Fprintf(out, "\n%s", on.Markdown(aside.ReplaceAllString(task, "")+"\n\nThis text is also in `"+filepath.ToSlash(filepath.Join(dir, "task.md"))+
		"`. `exit` closes this terminal; the line that opened it does so again, and all is as you left it."))
	return d.Terminal(ctx, play.Terminal{Prompt: l.Name, Heard: func(ctx context.Context, words []string, status int) string {
		if status != 0 || !slices.Equal(words, ResetCommand) {
			return ""
		}
		again, err := l.reset(ctx, d, student)
		if err != nil {
			return fmt.Sprintf("kuberow: %v\nClose this terminal, and start the lab again.\n", err)
		}
		d = again
		return "All is as it was when you began. What you had lies in " + filepath.Join(".kuberow", before) + ", until the next reset.\n"
	}})
}

// ResetCommand is what a student types to begin anew.
var ResetCommand = []string{"kuberow", "lab", "reset"}

// Begin gives the desk of a student, in a folder or ("") a temporary one. What was begun there goes on.
func (l *Lab) Begin(ctx context.Context, student, dir string) (*play.Desk, error) {
	if err := CheckStudent(student); err != nil {
		return nil, err
	}
	_, err := os.Stat(filepath.Join(datadir.FirstDir(filepath.Join(dir, ".kuberow")), "cluster.db"))
	old := dir != "" && err == nil
	d, err := play.Open(ctx, play.Options{Dir: dir, Members: l.Members})
	if locked := new(sqlstore.Error); errors.As(err, &locked) && locked.Code == sqlstore.CodeLocked {
		return nil, fmt.Errorf("this lab is open in another terminal. To work in two, go to the folder %s here: kuberow kubectl get pods, say, means the same cluster there", dir)
	}
	if err != nil {
		return nil, err
	}
	a := l.attempt(student, d.Databases()...)
	switch whose, err := startOf(ctx, d.Database()); {
	case err != nil:
		return nil, errors.Join(err, d.Close())
	case whose != nil && (whose.Lab != l.Name || whose.Student != student):
		return nil, errors.Join(fmt.Errorf("%s has the lab %s of %s: go to another folder", dir, whose.Lab, whose.Student), d.Close())
	case whose != nil:
		return d, nil
	case old: // its start was cut short
		return l.reset(ctx, d, student)
	}
	if err := a.begin(ctx, d); err != nil {
		return nil, errors.Join(fmt.Errorf("play the start of the lab %s: %w", l.Name, err), d.Close())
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
	data := filepath.Join(d.Dir(), ".kuberow")
	aside := filepath.Join(data, before)
	entries, err := os.ReadDir(data)
	if err == nil {
		err = errors.Join(os.RemoveAll(aside), os.Mkdir(aside, 0o700))
	}
	for _, e := range entries {
		if err == nil && !slices.Contains([]string{before, "bin", "shell"}, e.Name()) {
			err = os.Rename(filepath.Join(data, e.Name()), filepath.Join(aside, e.Name()))
		}
	}
	if err != nil {
		return nil, fmt.Errorf("put the old cluster aside: %w", err)
	}
	return l.Begin(ctx, student, d.Dir())
}
