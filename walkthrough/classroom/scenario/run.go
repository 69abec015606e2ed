package scenario

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"sync"

	"kuberow/internal/base/screen"
	"kuberow/walkthrough/classroom/play"
	"kuberow/walkthrough/classroom/scenario/format"
	"kuberow/walkthrough/inspect/webui"
)

// ShellFlag is the hidden flag with which kuberow lesson connects its terminal to the control plane node.
const ShellFlag = "node-shell"

// Options are the flags of kuberow lesson.
type Options struct {
	Page  bool // serve the web UI, and print its link
	Reset bool // discard the saved attempt
}

// Run starts or resumes a scenario on the standard streams, and returns when the student leaves its shell.
func Run(ctx context.Context, s *format.Scenario, o Options) error {
	if !screen.Of(os.Stdin).Terminal || !screen.Of(os.Stdout).Terminal {
		return errors.New("scenarios need an interactive terminal; in a script, use kuberow lesson test")
	}
	ctx, stop := play.Attended(ctx)
	defer stop()
	for {
		current, err := openSession(ctx, s, o.Reset)
		if err == nil {
			o.Reset, err = current.run(ctx, o.Page)
		}
		if errors.Is(err, context.Canceled) { // by Ctrl-C, or because the terminal was closed
			return nil
		}
		if err != nil || !o.Reset {
			return err
		}
	}
}

// openSession resumes or sets up an attempt, and prints its current page.
func openSession(ctx context.Context, s *format.Scenario, reset bool) (*session, error) {
	on := screen.Of(os.Stdout)
	home, err := play.AttemptsHome("scenarios", s.Location[:16])
	if err != nil {
		return nil, fmt.Errorf("create a directory for the scenario: %w", err)
	}
	if !reset {
		if err := adoptMoved(s, home); err != nil {
			return nil, fmt.Errorf("resume the moved scenario: %w; pass --reset to start it over", err)
		}
	}
	a, err := resume(ctx, s, home, reset)
	if err != nil {
		return nil, err
	}
	if a != nil {
		fmt.Println("Resuming where you left off. To start over, run: kuberow lesson reset")
		resumed := &session{attempt: a}
		play.Print(ctx, resumed.heading(on)+resumed.pageText(on))
		return resumed, nil
	}
	dir, err := os.MkdirTemp(home, "attempt-") // a class hub recognizes a new attempt by its directory
	if err != nil {
		return nil, err
	}
	if a, err = newAttempt(ctx, s, dir); err != nil {
		return nil, errors.Join(err, play.DiscardAttempt(dir))
	}
	fresh := &session{attempt: a}
	if err := fresh.begin(ctx, on); err != nil {
		return nil, errors.Join(err, a.close(), play.DiscardAttempt(dir))
	}
	return fresh, nil
}

func (s *session) begin(ctx context.Context, on screen.Screen) error {
	ctx, stop := signal.NotifyContext(ctx, os.Interrupt)
	defer stop()
	play.Print(ctx, s.heading(on))
	s.announceSetup()
	s.setupOutput = s.setUp(ctx)
	if err := ctx.Err(); err != nil {
		return err
	}
	s.Start = s.desk.Cluster().Store().Revision()
	play.Print(ctx, s.pageText(on))
	return s.save()
}

// run opens the student's shell, and stops the cluster when that exits.
func (s *session) run(ctx context.Context, withPage bool) (reset bool, err error) {
	s.shell, s.hangUp = context.WithCancel(ctx)
	if withPage {
		err = s.servePage(s.shell)
	}
	if err == nil {
		err = s.desk.Terminal(s.shell, play.Terminal{
			Command: []string{"lesson", "--" + ShellFlag}, Exercise: play.Lesson, Actions: s.actions(),
		})
	}
	s.hangUp()
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.reset {
		return true, s.close()
	}
	s.collectJobs()
	if err = errors.Join(err, s.save(), s.close()); err == nil {
		play.Print(ctx, "Your work is saved. Open the scenario again to resume.\n")
	}
	return false, err
}

func (s *session) servePage(ctx context.Context) error {
	listener, err := webui.Listen(ctx, "127.0.0.1", 0, "--page-port")
	if err != nil {
		return err
	}
	running := s.desk.Cluster()
	config := webui.Config{Store: running.Store(), SQL: s.desk.Database(), Kubeconfig: running.Kubeconfig()}
	webui.Own(ctx, listener, config, new(firstLink))
	return nil
}

// firstLink prints only the first write. The web UI prints a new link after each visit, which would interrupt typing.
type firstLink struct{ once sync.Once }

func (f *firstLink) Write(link []byte) (int, error) {
	f.once.Do(func() { fmt.Print(string(link)) })
	return len(link), nil
}
