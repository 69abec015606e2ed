package cli

import (
	"context"
	"errors"
	"fmt"
	"os"
	"sync"

	"github.com/spf13/cobra"

	"kuberow/internal/base/screen"
	"kuberow/walkthrough/classroom/lab"
	"kuberow/walkthrough/classroom/lesson"
	"kuberow/walkthrough/classroom/play"
)

// Without --trust, these sources can run programs on the host, unless they also hold a scenario:
//
//	lesson test           a folder; on a terminal, only after a question
//	lab start, lab test   any lab
//
// The grader runs only queries, and the hub runs exercises in containers.

const (
	lessonTrustUsage = "Let the lesson run programs and write files on this machine"
	labTrustUsage    = "Let the lab run programs on this machine even if it holds a scenario"
)

// lessonLoader reads a lesson that is not built in, and decides how far it is trusted.
type lessonLoader func(ctx context.Context, from string) (*lesson.Lesson, error)

func loadWithTrust(trust bool) lessonLoader {
	return func(ctx context.Context, from string) (*lesson.Lesson, error) { return lesson.Load(ctx, from, trust) }
}

// loadToTest is the loader of kuberow lesson test.
func loadToTest(c *cobra.Command, trust bool) lessonLoader {
	var terminal sync.Mutex // lessons are tested concurrently
	return func(ctx context.Context, from string) (*lesson.Lesson, error) {
		info, err := os.Stat(from)
		isFolder := err == nil && info.IsDir()
		if !isFolder || c.Flags().Changed("trust") {
			return lesson.Load(ctx, from, trust)
		}
		return lesson.LoadOwn(ctx, from, askToTrust(c, from, &terminal))
	}
}

// askToTrust returns a function that asks once, and then repeats the answer. Without a terminal, it returns nil.
func askToTrust(c *cobra.Command, folder string, terminal *sync.Mutex) func(command string) bool {
	in, _ := c.InOrStdin().(*os.File)
	out := c.ErrOrStderr()
	if !screen.Of(out).Terminal {
		out = c.OutOrStdout()
	}
	if !screen.Of(in).Terminal || !screen.Of(out).Terminal {
		return nil
	}
	var once sync.Once
	var trusted bool
	return func(command string) bool {
		once.Do(func() {
			terminal.Lock()
			defer terminal.Unlock()
			trusted = screen.Confirm(c.Context(), in, out, fmt.Sprintf(
				"%s has a command that can reach outside its cluster:\n  %s\n%s?",
				screen.Plain(folder), screen.Plain(command), lessonTrustUsage))
		})
		return trusted
	}
}

// openLabToRun reads a lab whose commands will run on this machine.
func openLabToRun(ctx context.Context, from string, trust bool) (*lab.Lab, error) {
	l, err := lab.Open(ctx, from)
	if err != nil {
		return nil, err
	}
	if !trust && l.RestrictScenario() {
		fmt.Fprintln(os.Stderr, "kuberow: this lab holds a scenario, so it runs no host programs without --trust")
	}
	return l, nil
}

func suggestLessonTrust(err error) error {
	if errors.Is(err, play.ErrRestricted) {
		return fmt.Errorf("%w\nIf you trust the lesson's author, pass --trust", err)
	}
	return err
}
