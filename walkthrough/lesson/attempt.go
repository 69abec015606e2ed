package lesson

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"kuberow/walkthrough/internal/escape"
	"kuberow/walkthrough/play"
	"kuberow/walkthrough/ripple"
	"kuberow/walkthrough/screen"
)

// Attempt is a student at a lesson. First the lesson waits for its own commands, one after the other; then for facts.
type Attempt struct {
	*Lesson
	Desk  *play.Desk
	seed  string
	names *play.Chosen
	on    screen.Screen
	guess string

	unpacked map[string]string // the lesson's files as they were written to the student's directory

	whenSolved func() string // gives the last words; nil for none

	mu     sync.Mutex // of all below; a terminal can be two, with tmux
	step   int        // whose commands are awaited; the last is the exercise
	typed  int        // of them
	facts  []fact
	begun  *play.Chosen // names as they were when the exercise began
	newest int64        // origin of the student's last line that wrote
	solved bool
}

// Start gives a student a cluster that is set up, and a directory with the lesson's files. The seed chooses the names.
func (l *Lesson) Start(ctx context.Context, seed string, on screen.Screen) (*Attempt, error) {
	desk, err := play.Open(ctx, play.Options{Members: l.Members, PodSimulation: l.PodSimulation})
	if err != nil {
		return nil, err
	}
	a := &Attempt{Lesson: l, Desk: desk, seed: seed, names: l.Names.Choose(seed, desk.Databases()...), on: on}
	if err := a.unpack(); err != nil {
		return nil, errors.Join(err, desk.Close())
	}
	for _, entry := range l.Setup {
		for _, line := range lines(entry) {
			output, status, err := desk.Type(ctx, a.names.ReplaceContext(ctx, line))
			if err == nil && status != 0 {
				err = errors.New(escape.Text(output))
			}
			if err != nil {
				return nil, errors.Join(fmt.Errorf("set up lesson %d: %s: %w", l.Number, line, err), desk.Close())
			}
		}
	}
	return a, nil
}

// unpack puts the lesson's files into the student's directory.
func (a *Attempt) unpack() error {
	chosen := a.names.On() // what is asked of the cluster is not there yet
	a.unpacked = map[string]string{}
	for name, text := range a.files {
		name, text = chosen.Replace(name), chosen.Replace(text)
		a.unpacked[name] = text
		if err := a.Desk.WriteFile(name, text); err != nil {
			return fmt.Errorf("write lesson file: %w", err)
		}
	}
	return nil
}

// leave stops the cluster. The directory stays if the student has created or edited a file in it.
func (a *Attempt) leave(out io.Writer) error {
	entries, err := os.ReadDir(a.Desk.Dir())
	if err != nil && !errors.Is(err, os.ErrNotExist) || slices.ContainsFunc(entries, a.writtenByStudent) {
		a.Desk.KeepFiles()
		fmt.Fprintf(out, "\nYour files from this attempt are kept in %s\n", a.Desk.Dir())
	}
	return a.Desk.Close()
}

func (a *Attempt) writtenByStudent(e os.DirEntry) bool {
	original, ours := a.unpacked[e.Name()]
	if !ours {
		return e.Name() != ".kuberow"
	}
	text, err := os.ReadFile(filepath.Join(a.Desk.Dir(), e.Name()))
	return err != nil || string(text) != original
}

// back gives another attempt, with the cluster as it was when the exercise began. Several members cannot be copied in one moment: they begin anew, and the
// exercise of such a lesson needs nothing of what was typed before it.
func (a *Attempt) back(ctx context.Context) (*Attempt, error) {
	if a.Members > 1 {
		b, err := a.Start(ctx, a.seed, a.on)
		if err != nil {
			return nil, err
		}
		b.step = a.step
		if err := b.exercise(ctx); err != nil {
			return nil, errors.Join(err, b.Desk.Close())
		}
		return b, nil
	}
	desk, err := play.Open(ctx, play.Options{Begin: a.copy(), PodSimulation: a.PodSimulation})
	if err != nil {
		return nil, err
	}
	b := &Attempt{Lesson: a.Lesson, Desk: desk, names: a.begun.On(desk.Database()), on: a.on, step: a.step}
	if err = errors.Join(b.unpack(), b.exercise(ctx)); err != nil {
		return nil, errors.Join(err, desk.Close())
	}
	return b, nil
}

// exercising says whether the lesson waits for facts.
func (a *Attempt) exercising() bool { return a.step == len(a.steps)-1 }

// awaited is the command that the student types next.
func (a *Attempt) awaited() string {
	return a.names.Replace(a.steps[a.step].commands[a.typed].line)
}

// toType shows it so that it can be copied.
func (a *Attempt) toType() string {
	return "Type this:\n\n" + a.on.Paint(screen.Typed, a.awaited()) + "\n\n"
}

// tell gives the text of a step, and what to type after it.
func (a *Attempt) tell(ctx context.Context) (string, error) {
	text := a.steps[a.step].text
	if a.guess != "" && a.step > 0 && strings.Contains(text, "\n## ") { // the experiment is over
		text, a.guess = "You guessed: "+a.guess+"\n\n"+text, ""
	}
	text = a.on.Markdown(a.names.ReplaceContext(ctx, text))
	if !a.exercising() {
		return text + a.toType(), nil
	}
	return text + a.on.Markdown("Stuck? `kuberow lesson hint` shows a hint, and `kuberow lesson back` undoes your changes from here on."), a.exercise(ctx)
}

// copy is a file with the cluster as it was when the exercise began, with all its history: what is checked asks for that.
func (a *Attempt) copy() string { return filepath.Join(a.Desk.Dir(), ".kuberow", "exercise.db") }

// exercise begins it.
func (a *Attempt) exercise(ctx context.Context) (err error) {
	// Interrupting the checks must leave an exercise that the student can continue.
	a.facts = make([]fact, len(a.Checks))
	if a.Members < 2 {
		if err := a.Desk.Cluster().Store().Backup(context.WithoutCancel(ctx), a.copy()); err != nil {
			return err
		}
	}
	a.begun = a.names.On()
	if a.newest, err = ripple.Newest(ctx, a.Desk.Database()); err != nil && !errors.Is(err, ripple.ErrNobody) {
		return err
	}
	facts, err := a.ask(ctx)
	copy(a.facts, facts)
	return err
}

const checkerFailed = "The checker failed"

// Heard answers a command line.
func (a *Attempt) Heard(ctx context.Context, words []string) string {
	a.mu.Lock()
	defer a.mu.Unlock()
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	text, err := a.answer(ctx, words)
	if err != nil {
		text += fmt.Sprintf("%s, which is not your fault: %v\n", checkerFailed, escape.Text(err.Error()))
		again := "reset"
		if a.exercising() {
			again = "back"
		}
		text += a.on.Markdown("`kuberow lesson " + again + "` restores the cluster.") // unless it is the lesson's fault: somebody may have dropped a view
	}
	if text != "" {
		text = "\n" + text
	}
	return text
}

func (a *Attempt) answer(ctx context.Context, words []string) (string, error) {
	if err := a.Desk.Settle(ctx); err != nil {
		return "", err
	}
	if a.exercising() {
		return a.judge(ctx)
	}
	expected, err := play.Words(a.awaited())
	if err != nil {
		return "", err
	}
	if !slices.EqualFunc(words, expected, func(a, b string) bool { return slices.Equal(strings.Fields(a), strings.Fields(b)) }) {
		return "To continue, run this command:\n\n" + a.on.Paint(screen.Typed, a.awaited()) + "\n\n", nil
	}
	if a.typed++; a.typed < len(a.steps[a.step].commands) {
		return a.toType(), nil
	}
	a.step, a.typed = a.step+1, 0
	return a.tell(ctx)
}
