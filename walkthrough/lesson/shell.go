package lesson

import (
	"context"
	"fmt"
	"io"
	"os"
	"slices"
	"strconv"
	"strings"

	"kuberow/internal/screen"
	"kuberow/walkthrough/page"
	"kuberow/walkthrough/play"
)

// shell runs the student's shell until it exits, or until a kuberow lesson command in it requests a transition.
func (s Session) shell(ctx context.Context, a *Attempt, fresh bool) (transition, error) {
	shell, hangUp := context.WithCancel(ctx)
	defer hangUp()
	if s.Page {
		if err := a.servePage(shell); err != nil {
			return transition{}, err
		}
	}
	if err := a.save(); err != nil {
		return transition{}, err
	}
	if err := a.greet(ctx, fresh); err != nil {
		return transition{}, err
	}
	a.whenSolved = func() string { return s.recordSolved(a.Lesson) }
	var next transition
	heard := func(ctx context.Context, words []string, status int) (text string) {
		a.mu.Lock()
		defer a.mu.Unlock()
		a.on = screen.Of(os.Stdout) // the window may have been resized
		if len(words) < 2 || words[0] != "kuberow" || words[1] != "lesson" {
			text = a.respond(ctx, words, status != 0)
		} else if status == 0 && shell.Err() == nil {
			if text, next = s.control(ctx, a, words[2:]); next != (transition{}) {
				hangUp()
			}
		}
		if err := a.save(); err != nil {
			text += fmt.Sprintf("Your position could not be saved: %v\n", err)
		}
		return text
	}
	err := a.Desk.Terminal(shell, play.Terminal{Prompt: fmt.Sprintf("lesson %d", a.Number), Heard: heard})
	if ctx.Err() == nil && shell.Err() != nil {
		err = nil
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	return next, err
}

// control handles a kuberow lesson command that was typed in a lesson's shell.
func (s Session) control(ctx context.Context, a *Attempt, args []string) (string, transition) {
	reset := slices.Contains(args, "--reset")
	args = slices.DeleteFunc(args, func(arg string) bool { return arg == "--page" || arg == "--reset" })
	word, stay := strings.Join(args, " "), transition{}
	switch {
	case word == "reset" || word == "" && reset:
		return "", transition{lesson: a.Lesson, reset: true}
	case word == "next" || word == "" && a.solved:
		if next := s.after(a.Lesson); next != nil {
			return "", transition{lesson: next}
		}
		return a.on.Markdown("There is no next lesson. Type `exit` to leave."), stay
	case word == "":
		return "\n" + a.task(), stay
	case word == "solution":
		return "\n" + a.solution(), stay
	case (word == "back" || word == "check") && !a.exercising():
		return "You have not reached the exercise yet. " + a.toType(), stay
	case word == "back":
		return "", transition{back: true}
	case word == "check":
		return a.afterChecking(ctx, a.checklist), stay
	case word == "hint":
		return a.afterChecking(ctx, a.hint), stay
	}
	if _, err := strconv.Atoi(word); err != nil { // list, new, test and --help have printed their own output
		return "", stay
	}
	l, err := Find(s.Lessons, word)
	if err != nil {
		return fmt.Sprintln(err), stay
	}
	return "", transition{lesson: l, reset: reset, byNumber: true}
}

// afterChecking runs the checks before a report, because pods can have become ready since the last command.
func (a *Attempt) afterChecking(ctx context.Context, report func() string) string {
	if a.exercising() && !a.solved {
		if text := a.respond(ctx, nil, false); a.solved || strings.Contains(text, checkerFailed) {
			return text
		}
	}
	return "\n" + report()
}

func (s Session) after(l *Lesson) *Lesson {
	if l.source != "" {
		return nil
	}
	return After(s.Lessons, l)
}

// recordSolved saves the student's progress in the course, and returns Markdown that says how to continue.
func (s Session) recordSolved(l *Lesson) string {
	if l.source != "" {
		return "Type `exit` to leave."
	}
	text := "This was the last lesson. Type `exit` to leave."
	if next := s.after(l); next != nil {
		text = fmt.Sprintf("Run `kuberow lesson next` for lesson %d, %q, or `exit` to stop.", next.Number, next.Title)
	}
	if err := remember(l); err != nil {
		text += fmt.Sprintf("\n\nYour progress could not be saved: %v", err)
	}
	return text
}

func (a *Attempt) servePage(ctx context.Context) error {
	l, err := page.Listen(ctx, "127.0.0.1", 0, "--page-port")
	if err != nil {
		return err
	}
	running := a.Desk.Cluster()
	config := page.Config{Store: running.Store(), SQL: a.Desk.Database(), Kubeconfig: running.Kubeconfig()}
	page.Own(ctx, l, config, &firstLine{out: os.Stdout})
	return nil
}

// firstLine passes on only the first write. The web UI prints a new link after each visit, which would interrupt typing.
type firstLine struct {
	out  io.Writer
	done bool
}

func (f *firstLine) Write(p []byte) (int, error) {
	if f.done {
		return len(p), nil
	}
	f.done = true
	return f.out.Write(p)
}
