package lab

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"sync"
	"time"

	"kuberow/internal/base/lazyregexp"
	"kuberow/internal/base/screen"
	"kuberow/server"
	"kuberow/sqlstore"
	"kuberow/walkthrough/classroom/play"
	"kuberow/walkthrough/classroom/submission"
)

// A student's folder is called LAB-STUDENT and holds the task and the cluster, so that a lab goes on after a night, or a crash. Its terminal is
// the desk's: kubectl means this cluster and no other.

// aside is the line of a built-in lab that only readers on GitHub need.
var aside = lazyregexp.New("(?m)^> Start with `kuberow lab start .*\n\n?")

// Work opens the terminal of a student, and returns when it has ended.
func (l *Lab) Work(ctx context.Context, student string, on screen.Screen, out io.Writer) (err error) {
	if err := submission.CheckStudent(student); err != nil {
		return err
	}
	ctx, done := play.Attended(ctx)
	defer done()
	d, err := l.beginHere(ctx, student, out)
	if err != nil {
		return err
	}
	var resetting sync.Mutex // guards d and task: a reset runs to its end even if the student interrupts the command
	defer func() {
		resetting.Lock()
		defer resetting.Unlock()
		err = errors.Join(err, d.Close())
	}()
	task, err := l.openingScreen(ctx, d)
	if err != nil {
		return err
	}
	reset := func(context.Context, play.Request) play.Reply {
		resetting.Lock()
		defer resetting.Unlock()
		again, err := l.reset(ctx, d, student)
		if err != nil {
			return play.Reply{Text: fmt.Sprintf("kuberow: %v\nClose this terminal, and start the lab again.\n", err)}
		}
		d = again
		if task, err = l.openingScreen(ctx, d); err != nil { // the names may have changed
			return play.Reply{Text: fmt.Sprintf("kuberow: %v\n", err)}
		}
		return play.Reply{Text: l.resetMessage()}
	}
	repeat := func(_ context.Context, r play.Request) play.Reply {
		resetting.Lock()
		defer resetting.Unlock()
		return play.Reply{Text: "\n" + r.Screen.Markdown(task)}
	}
	var timeLeft reminder
	remind := func(context.Context, play.Request) play.Reply {
		resetting.Lock()
		defer resetting.Unlock()
		return play.Reply{Text: timeLeft.text(filepath.Join(d.Dir(), ".kuberow"), time.Now())}
	}
	opening := repeat(ctx, play.Request{Screen: on}).Text
	actions := play.Actions{play.Task: repeat, play.Reset: reset}
	if l.isPractice(ctx) {
		actions[play.Ran] = remind
		opening += remind(ctx, play.Request{}).Text
	}
	play.Fprint(ctx, out, opening)
	return d.Terminal(ctx, play.Terminal{Prompt: l.Name, Exercise: play.Lab, Actions: actions})
}

// Begin gives the desk of a student, in a folder or ("") a temporary one. What was begun there goes on.
func (l *Lab) Begin(ctx context.Context, student, dir string) (*play.Desk, error) {
	if l.Manifests {
		return nil, ErrManifests
	}
	if err := submission.CheckStudent(student); err != nil {
		return nil, err
	}
	old, err := claimFolder(ctx, dir)
	if err != nil {
		return nil, err
	}
	d, err := l.openDesk(ctx, student, dir, old)
	if locked := new(sqlstore.Error); errors.As(err, &locked) && locked.Code == sqlstore.CodeLocked {
		return nil, fmt.Errorf("this lab is open in another terminal. To use its cluster from this one, change to the folder %s and run kuberow kubectl", dir)
	}
	if err != nil {
		return nil, err
	}
	switch whose, failed := startOf(ctx, d.Database()); {
	case failed != nil:
		err = failed
	case whose == nil && old: // its setup was interrupted
		return l.reset(ctx, d, student)
	case whose == nil:
		err = l.attempt(student, d.Databases()...).begin(ctx, d)
	case whose.Lab != l.Name || submission.Slug(whose.Student) != submission.Slug(student):
		err = fmt.Errorf("%s already contains lab %s for student %s; use another directory",
			dir, screen.Plain(whose.Lab), screen.Plain(whose.Student))
	}
	if err == nil {
		err = l.writeFiles(ctx, d)
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("set up lab %s: %w", l.Name, err), d.Close())
	}
	return d, nil
}

// openDesk starts the lab's cluster. An existing one keeps the pod simulation mode that it has stored.
func (l *Lab) openDesk(ctx context.Context, student, dir string, existing bool) (*play.Desk, error) {
	mode := l.PodSimulation
	if existing {
		mode = ""
	}
	configure := func(c *server.Config) {
		c.Nodes = cmp.Or(l.Nodes, c.Nodes)
		c.Isolated = l.restricted
		c.Images = l.imagesOf(student)
		c.Graded = true
	}
	return play.Open(ctx, play.Options{
		Dir: dir, Members: l.Members, PodSimulation: mode, SystemPods: l.SystemPods, Restricted: l.restricted,
		Config: configure,
	})
}

// attemptAt returns the attempt of a desk whose setup has finished.
func (l *Lab) attemptAt(ctx context.Context, d *play.Desk) (*attempt, error) {
	for _, db := range d.Databases() { // a partitioned member may lack the marker
		s, err := startOf(ctx, db)
		if err != nil {
			return nil, err
		}
		if s != nil {
			return l.resume(s, d.Databases()...)
		}
	}
	return nil, errNotLab
}

func (l *Lab) writeFiles(ctx context.Context, d *play.Desk) error {
	a, err := l.attemptAt(ctx, d)
	if err != nil {
		return err
	}
	dir := d.Dir()
	return errors.Join(a.writeStarterFiles(dir), a.saveGiven(ctx, dir), l.saveCheck(dir), a.savePractice(ctx, d))
}

// openingScreen saves the task, and returns it as Markdown with the commands that every lab has.
func (l *Lab) openingScreen(ctx context.Context, d *play.Desk) (string, error) {
	a, err := l.attemptAt(ctx, d)
	if err != nil {
		return "", err
	}
	task := a.names.ReplaceMarkdown(ctx, screen.Escape(string(l.files["task.md"])))
	file, err := writeTask(d.Dir(), task)
	if err != nil {
		return "", fmt.Errorf("write the task: %w", err)
	}
	if play.Hosted(ctx) {
		return aside().ReplaceAllString(task, "") + l.hostedCommands(), nil
	}
	text := aside().ReplaceAllString(task, "") + "\n\n## Commands\n\n"
	if l.OffersCheck() {
		text += "| `kuberow lab check` | See which criteria you meet so far. |\n"
	} else if l.isPractice(ctx) {
		text += "| `kuberow lab check` | See the time left. It keeps running if you leave. |\n"
	}
	submit := "Write the file to send to your teacher."
	if l.isPractice(ctx) {
		submit = "Finish, and see your score and the solutions."
	}
	return text + "| `kuberow lab submit` | " + submit + " |\n" +
		"| `kuberow lab reset` | Start over with a new cluster. |\n" +
		"| `exit` | Leave. Start the lab again to resume your work. |\n\n" +
		"The task is also in `" + filepath.ToSlash(file) + "`.", nil
}

// hostedCommands is for the page of a class, which has buttons and needs no file.
func (l *Lab) hostedCommands() string {
	text := "\n\n## Using this page\n\nClick a command to paste it into the terminal, and press Enter to run it. " +
		"Ctrl-C stops one that keeps running. To read or edit a file, choose it in the **File** menu.\n\n"
	if l.OffersCheck() {
		text += "**Check** shows which criteria you meet so far. "
	}
	return text + "**Submit** gives your work to your teacher. " +
		"**Start over** gives you a new cluster and new files, and keeps what you have submitted."
}

func (l *Lab) resetMessage() string {
	text := "The lab was reset. Your previous cluster is in " + filepath.Join(".kuberow", before) + ".\n"
	if len(l.starterFiles()) > 0 {
		text += "Your files were kept. To restore a starter file, delete it and reset again.\n"
	}
	return text
}

// before is where the cluster of before a reset lies.
const before = "before"

// reset puts a cluster aside and begins anew. The programs stay: one of them may be waiting for the answer.
func (l *Lab) reset(ctx context.Context, d *play.Desk, student string) (*play.Desk, error) {
	if s, err := startOf(ctx, d.Database()); err == nil && s != nil {
		student = s.Student // another spelling would choose other names
	}
	if err := d.Close(); err != nil {
		return nil, err
	}
	if err := archiveCluster(filepath.Join(d.Dir(), ".kuberow")); err != nil {
		return nil, fmt.Errorf("archive the previous cluster: %w", err)
	}
	return l.Begin(ctx, student, d.Dir())
}
