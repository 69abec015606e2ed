package lesson

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"path/filepath"
	"slices"

	"golang.org/x/term"

	"kuberow/internal/base/screen"
	"kuberow/server/datadir"
	"kuberow/walkthrough/classroom/internal/pager"
	"kuberow/walkthrough/classroom/play"
)

// Session runs lessons in this process's terminal.
type Session struct {
	Lessons []*Lesson // the course, in which "next" and numbers are looked up
	Page    bool      // serve the web UI, and print its link
	Reset   bool      // discard a saved attempt at the first lesson
}

// Run runs lessons, starting with l, until the student leaves.
func Run(ctx context.Context, all []*Lesson, l *Lesson, withPage bool) error {
	return Session{Lessons: all, Page: withPage}.Run(ctx, l)
}

// Run runs lessons until the student leaves. If l is nil, it starts with the most recent unfinished lesson,
// or else with the first unsolved one.
func (s Session) Run(ctx context.Context, l *Lesson) (err error) {
	if !term.IsTerminal(int(os.Stdin.Fd())) || !term.IsTerminal(int(os.Stdout.Fd())) {
		return errors.New("lessons need an interactive terminal")
	}
	ctx, stop := play.Attended(ctx)
	defer stop()
	next := transition{lesson: l, reset: s.Reset}
	if l == nil {
		next.lesson, err = s.current(ctx)
	}
	for err == nil && next.lesson != nil {
		next, err = s.take(ctx, next)
	}
	if errors.Is(err, context.Canceled) { // by Ctrl-C, or because the terminal was closed
		return nil
	}
	return err
}

// transition is what follows a lesson's shell. The zero value leaves.
type transition struct {
	lesson *Lesson
	reset  bool // discard the attempt
	back   bool // restart the exercise
}

func (s Session) current(ctx context.Context) (*Lesson, error) {
	for _, saved := range savedAttempts(attemptsDir()) {
		resumes := func(l *Lesson) bool { return l.id() == saved.Lesson && l.keeps(ctx, saved) }
		if i := slices.IndexFunc(s.Lessons, resumes); i >= 0 {
			return s.Lessons[i], nil
		}
	}
	return Next(s.Lessons)
}

// take runs one lesson.
func (s Session) take(ctx context.Context, t transition) (transition, error) {
	a, err := open(ctx, t)
	for err == nil {
		if t, err = s.shell(ctx, a); err != nil || !t.back {
			return t, errors.Join(err, a.close(ctx, t))
		}
		before := a
		if a, err = before.back(ctx); err != nil {
			return t, errors.Join(err, before.close(ctx, transition{}))
		}
		if err = before.leave(os.Stdout); err != nil {
			return t, errors.Join(err, a.leave(os.Stdout))
		}
	}
	return t, err
}

// open resumes the saved attempt at a lesson, or starts a fresh one.
func open(ctx context.Context, t transition) (*Attempt, error) {
	ctx, stop := signal.NotifyContext(ctx, os.Interrupt) // no shell takes Ctrl-C yet
	defer stop()
	home, err := play.AttemptsHome(attemptsName)
	if err != nil {
		play.WarnUnsaved(err)
	}
	l, on := t.lesson, screen.Of(os.Stdout)
	for _, saved := range savedAttempts(home) {
		if saved.Lesson != l.id() {
			continue
		}
		if !t.reset && l.keeps(ctx, saved) {
			fmt.Println("Resuming where you left off. To start over, run: kuberow lesson reset")
			return l.resume(ctx, saved, on)
		}
		if err := datadir.ReportRescued(ctx, filepath.Join(saved.dir, clusterDir), io.Discard); err != nil && !t.reset {
			return nil, fmt.Errorf("%w, or pass --reset", err)
		}
		if l.changedSince(saved) {
			fmt.Println("This lesson has changed since you left it, so it starts over.")
		}
		if err := discard(saved.dir, saved.Files, os.Stdout); err != nil {
			return nil, err
		}
	}
	return l.start(ctx, home, rand.Text(), on)
}

// close stops the cluster, and keeps the attempt if it can be resumed.
func (a *Attempt) close(ctx context.Context, next transition) error {
	a.mu.Lock()
	defer a.mu.Unlock()
	if next.reset && next.lesson == a.Lesson || a.home == "" || !a.keeps(ctx, a.state()) {
		return a.leave(os.Stdout)
	}
	if err := errors.Join(a.save(), a.Desk.Close()); err != nil || next.lesson != nil {
		return err
	}
	how := "Run `kuberow lesson` to resume."
	if a.source != "" {
		how = "Open the lesson again to resume."
	}
	fmt.Print(a.on.Markdown("Your work is saved. " + how))
	return nil
}

// greet prints the introduction and asks for a guess, unless the student is past that. Then it repeats the task.
func (a *Attempt) greet(ctx context.Context, actions play.Actions) error {
	if !a.awaitsGuess() || play.Hosted(ctx) { // a host asks for the guess itself
		play.Print(ctx, pager.Break(a.heading()+a.task(), a.on, 2)) // below the notice about resuming or files
		return nil
	}
	play.Print(ctx, actions[play.Intro](ctx, play.Request{Screen: a.on}).Text)
	guess, err := ask(ctx, "Your guess: ")
	if err == nil {
		play.Print(ctx, actions[play.Guess](ctx, play.Request{Guess: guess, Screen: a.on}).Text)
	}
	return err
}

// awaitsGuess reports whether the student has neither guessed nor completed a command.
func (a *Attempt) awaitsGuess() bool {
	return a.guess == "" && a.step+a.typed+a.reached == 0 && a.begun == nil
}

// ask reads the answer to a question, unless the student leaves.
func ask(ctx context.Context, question string) (string, error) {
	ctx, stop := signal.NotifyContext(ctx, os.Interrupt)
	defer stop()
	fmt.Print(question)
	answer := make(chan string, 1)
	go func() {
		line, _ := screen.Ask(os.Stdin) // at the end of input the guess is what there is
		answer <- line
	}()
	select {
	case line := <-answer:
		return line, nil
	case <-ctx.Done():
		fmt.Println()
		return "", ctx.Err()
	}
}
