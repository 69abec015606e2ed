package lesson

import (
	"context"
	"fmt"
	"io"
	"os"

	"kuberow/walkthrough/classroom/play"
	"kuberow/walkthrough/inspect/webui"
)

// shell runs the student's shell until it exits, or until a kuberow lesson command in it requests a transition.
func (s Session) shell(ctx context.Context, a *Attempt) (transition, error) {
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
	var next transition
	actions := s.actions(a, func(t transition) { next = t; hangUp() })
	if err := a.greet(ctx, actions); err != nil {
		return transition{}, err
	}
	a.whenSolved = func() string { return a.keepSolved(ctx) + s.recordSolved(a.Lesson) }
	if play.Hosted(ctx) { // the host submits the work, and offers what comes next
		a.whenSolved = func() string { a.keepSolved(ctx); return "" }
	}
	err := a.Desk.Terminal(shell, play.Terminal{
		Prompt: fmt.Sprintf("lesson %d", a.Number), Exercise: play.Lesson, Actions: actions,
	})
	if ctx.Err() == nil && shell.Err() != nil {
		err = nil
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	return next, err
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
	l, err := webui.Listen(ctx, "127.0.0.1", 0, "--page-port")
	if err != nil {
		return err
	}
	running := a.Desk.Cluster()
	config := webui.Config{Store: running.Store(), SQL: a.Desk.Database(), Kubeconfig: running.Kubeconfig()}
	webui.Own(ctx, l, config, &firstLine{out: os.Stdout})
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
