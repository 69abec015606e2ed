package lesson

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"strings"
	"sync"

	"kuberow/internal/base/screen"
	"kuberow/server"
	"kuberow/walkthrough/classroom/internal/pager"
	"kuberow/walkthrough/classroom/play"
	"kuberow/walkthrough/classroom/submission"
	"kuberow/walkthrough/inspect/ripple"
	"kuberow/walkthrough/internal/cmdline"
)

// Attempt is one student's cluster and position in a lesson: first in the guided steps, then in the exercise.
type Attempt struct {
	*Lesson
	Desk  *play.Desk
	home  string // the parent of its directory; empty if that is temporary
	seed  string
	names *play.Chosen
	on    screen.Screen
	guess string

	unpacked   map[string]string // checksums of the starter files, by path
	whenSolved func() string     // returns the closing text; may be nil

	mu      sync.Mutex // guards the fields below, because commands can run concurrently
	step    int        // index in steps; the last one is the exercise
	typed   int        // completed commands of that step
	reached int        // completed commands in all, before some had to be repeated; see repeat.go
	strayed bool       // the student made a write that no step asked for
	facts   []fact
	hints   map[int]int  // how many were shown, by check
	begun   *play.Chosen // names as they were when the exercise began
	newest  int64        // origin of the last command that wrote
	solved  bool

	parsedWords []string // of the expected command; parsing it builds all of kubectl's commands
	parsed      cmdline.Command

	exerciseStart int64 // the revision at which the exercise began
	sawSolution   bool  // before solving it
	solvedWork    *submission.Work
}

// Start sets up a cluster in a temporary directory with the starter files. The seed chooses the names.
func (l *Lesson) Start(ctx context.Context, seed string, on screen.Screen) (*Attempt, error) {
	return l.start(ctx, "", seed, on)
}

func (l *Lesson) start(ctx context.Context, home, seed string, on screen.Screen) (*Attempt, error) {
	desk, err := l.newDesk(ctx, home, "")
	if err != nil {
		return nil, err
	}
	a := &Attempt{Lesson: l, Desk: desk, home: home, seed: seed, names: l.Names.Choose(seed, desk.Databases()...), on: on}
	if err := a.setUp(ctx); err != nil {
		return nil, errors.Join(fmt.Errorf("set up lesson %d: %w", l.Number, err), a.leave(io.Discard))
	}
	return a, nil
}

func (a *Attempt) setUp(ctx context.Context) (err error) {
	if a.unpacked, err = a.unpackTo(a.Desk); err != nil {
		return err
	}
	for _, entry := range a.Setup {
		for _, line := range lines(entry) {
			output, status, err := a.Desk.Type(ctx, a.names.ReplaceContext(ctx, line))
			if err == nil && status != 0 {
				err = errors.New(screen.Escape(output))
			}
			if err != nil {
				return fmt.Errorf("%s: %w", line, err)
			}
		}
	}
	if len(a.Setup) > 0 {
		_ = server.EndLessonSetup(ctx, a.Desk.Cluster()) // a setup may partition the members, and this is only a label
	}
	_, _, err = a.lastWrite(ctx)
	return err
}

// back returns a new attempt at the beginning of the exercise.
func (a *Attempt) back(ctx context.Context) (*Attempt, error) {
	b, err := a.restore(ctx)
	if err != nil {
		return nil, err
	}
	if err := restoreFiles(a.Desk.Dir(), b.Desk.Dir()); err != nil {
		return nil, errors.Join(err, b.leave(io.Discard))
	}
	b.step = a.step
	b.hints = a.hints
	b.sawSolution = a.sawSolution
	if err := b.exercise(ctx); err != nil {
		return nil, errors.Join(err, b.leave(io.Discard))
	}
	return b, nil
}

// restore starts the copy that exercise made. Several members cannot be copied at one instant, so they are set up
// again, and their exercise must not depend on the guided steps.
func (a *Attempt) restore(ctx context.Context) (*Attempt, error) {
	if a.Members > 1 {
		return a.start(ctx, a.home, a.seed, a.on)
	}
	desk, err := a.newDesk(ctx, a.home, a.copy())
	if err != nil {
		return nil, err
	}
	b := &Attempt{Lesson: a.Lesson, Desk: desk, home: a.home, seed: a.seed, names: a.begun.On(desk.Database()), on: a.on}
	if b.unpacked, err = b.unpackTo(desk); err != nil {
		return nil, errors.Join(err, b.leave(io.Discard))
	}
	return b, nil
}

// lastWrite returns the origin of the last command that wrote, and whether it is new since the previous call.
func (a *Attempt) lastWrite(ctx context.Context) (origin int64, isNew bool, err error) {
	origin, err = ripple.Newest(ctx, a.Desk.Database())
	if err != nil && !errors.Is(err, ripple.ErrNobody) {
		return 0, false, err
	}
	isNew = origin > a.newest
	a.newest = origin
	return origin, isNew, nil
}

func (a *Attempt) command() command { return a.steps[a.step].commands[a.typed] }

// exercising says whether the lesson waits for facts.
func (a *Attempt) exercising() bool { return a.step == len(a.steps)-1 }

// awaited is the command that the student types next.
func (a *Attempt) awaited() string {
	return a.names.Replace(a.command().line)
}

// prose lays out Markdown of the lesson, with the attempt's names.
func (a *Attempt) prose(text string) string {
	return a.on.Markdown(a.names.ReplaceMarkdown(context.Background(), text))
}

// toType shows it so that it can be copied.
func (a *Attempt) toType() string {
	lead := "Type this:"
	if a.on.Browser && a.step+a.typed == 0 {
		lead = "Click this command to paste it into the terminal, or type it there. Then press Enter:"
	}
	return lead + "\n\n" + a.on.Paint(screen.Typed, a.awaited()) + "\n\n"
}

// answersGuess reports whether the text of this step has the answer. Unless the author marked one, that is the step
// that ends the experiment.
func (a *Attempt) answersGuess() bool {
	if a.answerStep > 0 {
		return a.step == a.answerStep
	}
	return a.step > 0 && strings.Contains(a.steps[a.step].text, "\n## ")
}

// tell gives the text of a step, and what to type after it.
func (a *Attempt) tell(ctx context.Context) (string, error) {
	text := a.steps[a.step].text
	if a.guess != "" && a.answersGuess() {
		text = "You guessed: " + a.guess + "\n\n" + text
		a.guess = ""
	}
	text = a.on.Markdown(a.names.ReplaceMarkdown(ctx, text))
	if !a.exercising() {
		return text + a.toType(), nil
	}
	return text + a.exerciseHelp(), a.exercise(ctx)
}

// copy is a file with the cluster as it was when the exercise began, with all its history: what is checked asks for that.
func (a *Attempt) copy() string { return filepath.Join(a.Desk.Dir(), clusterDir, "exercise.db") }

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
	a.exerciseStart = a.Desk.Cluster().Store().Revision()
	if _, _, err := a.lastWrite(ctx); err != nil {
		return err
	}
	saveErr := saveFiles(a.Desk.Dir())
	facts, err := a.ask(ctx)
	copy(a.facts, facts)
	return errors.Join(saveErr, err)
}

const checkerFailed = "The checker failed"

// Heard is [Attempt.Ran] for a command that is assumed to have exited as the lesson expects.
func (a *Attempt) Heard(ctx context.Context, words []string) string {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.respond(ctx, words, !a.exercising() && a.command().fails)
}

// Ran reports a command and its exit status, and returns the text to print after its output.
func (a *Attempt) Ran(ctx context.Context, words []string, status int) string {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.respond(ctx, words, status != 0)
}

func (a *Attempt) respond(ctx context.Context, words []string, failed bool) string {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	step := a.step
	typed := a.typed
	text, err := a.answer(ctx, words, failed)
	if err != nil {
		text += fmt.Sprintf("%s: %v\n", checkerFailed, screen.Escape(err.Error()))
		again := "reset"
		if a.exercising() {
			again = "back"
		}
		text += a.on.Markdown("`kuberow lesson " + again + "` restores the cluster.") // a view may have been dropped
	}
	if text == "" {
		return ""
	}
	used := 2 // a command and one line of output
	if step != a.step || typed != a.typed {
		used = a.steps[step].commands[typed].rows(a.on)
	}
	return pager.Break("\n"+text, a.on, used)
}

// rows estimates how much of the screen a command's output fills, so that the next text does not push it away.
func (c command) rows(on screen.Screen) int {
	if c.sample == "" {
		return on.Height / 2
	}
	return pager.Rows(c.line+"\n"+c.sample, on)
}

func (a *Attempt) answer(ctx context.Context, words []string, failed bool) (string, error) {
	if err := a.Desk.Settle(ctx); err != nil {
		return "", err
	}
	if a.exercising() {
		return a.judge(ctx)
	}
	return a.advance(ctx, words, failed)
}
