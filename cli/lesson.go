package cli

import (
	"context"
	"errors"
	"fmt"
	"os"
	"regexp"
	"strings"

	"github.com/spf13/cobra"

	"kuberow/internal/base/archive"
	"kuberow/internal/base/screen"
	"kuberow/walkthrough/classroom/lesson"
	"kuberow/walkthrough/classroom/play"
	"kuberow/walkthrough/classroom/scenario"
	"kuberow/walkthrough/classroom/scenario/format"
)

func lessonCommand() *cobra.Command {
	var session lesson.Session
	var trust, nodeShell bool
	c := &cobra.Command{
		Use:   "lesson [N | FOLDER | ARCHIVE | GIT_URL]",
		Short: "Learn Kubernetes with interactive lessons",
		Long: `Open a shell with a private cluster for a lesson. Without an argument, resume
the lesson that you left, or start the first one that you have not solved.

Lessons need no Docker, kubectl or network, and do not touch your other
clusters. In the shell, Tab completes commands, k is short for kubectl,
kuberow lesson repeats the task, and exit saves your work.

A folder, archive or Git URL can also hold a Killercoda scenario. Its scripts
and your shell then run on simulated nodes, never on this machine. A source with
several scenarios is listed; add #PATH to open one.`,
		Example: "  kuberow lesson\n  kuberow lesson 2 --page\n  kuberow lesson week-3.zip\n" +
			"  kuberow lesson 'course.zip#pods'",
		Args: lessonArgs,
		RunE: func(c *cobra.Command, args []string) (err error) {
			if nodeShell {
				return runNodeShell(c)
			}
			if play.Inside() {
				r := play.Request{Exercise: play.Lesson, Action: play.Task, Reset: session.Reset}
				if len(args) > 0 {
					r.Action = play.Next
					r.Lesson = args[0]
				} else if r.Reset {
					r.Action = play.Reset
				}
				return send(c, r, nil)
			}
			if session.Lessons, err = lesson.All(); err != nil {
				return err
			}
			var l *lesson.Lesson
			if len(args) > 0 {
				var source *format.Source
				ctx := archive.AllowOffline(c.Context())
				l, source, err = findLessonOrScenarios(ctx, session.Lessons, args[0], loadWithTrust(trust))
				if err != nil {
					return err
				}
				if source != nil {
					return openScenarios(c, source, scenario.Options{Page: session.Page, Reset: session.Reset})
				}
			}
			return suggestLessonTrust(session.Run(c.Context(), l))
		},
	}
	c.Flags().BoolVar(&session.Page, "page", false, "Print a link to the web UI for the lesson's cluster")
	c.Flags().BoolVar(&session.Reset, "reset", false, "Start the lesson over instead of resuming it")
	c.Flags().BoolVar(&trust, "trust", false, lessonTrustUsage)
	c.Flags().BoolVar(&nodeShell, scenario.ShellFlag, false, "")
	c.Flags().Lookup(scenario.ShellFlag).Hidden = true
	c.AddCommand(lessonList(), lessonNew(), lessonNext(), lessonTest(),
		submitCommand(play.Lesson, "N | FOLDER | ARCHIVE | GIT_URL"),
		control(play.Lesson, play.Back, "Undo all changes since the exercise started"),
		control(play.Lesson, play.Check, "Show which checks of the exercise pass"),
		control(play.Lesson, play.Hint, "Show a hint for the exercise"),
		control(play.Lesson, play.Reset, "Restart the lesson"),
		control(play.Lesson, play.Solution, "Show a solution, after the last hint"))
	return c
}

var number = regexp.MustCompile(`^[0-9]+$`)

func lessonArgs(_ *cobra.Command, args []string) error {
	if len(args) == 0 || len(args) == 1 && number.MatchString(args[0]) {
		return nil
	}
	if _, err := os.Stat(args[0]); len(args) > 1 || err != nil && !strings.ContainsAny(args[0], `./\:#`) {
		var shown []string
		for _, arg := range args {
			shown = append(shown, archive.Redact(arg))
		}
		return Usage("expected a lesson number, folder, archive or Git URL, got %q; see kuberow lesson --help",
			strings.Join(shown, " "))
	}
	if play.Inside() {
		return unlessHosted(Usage("type exit to leave this shell before opening %s", archive.Redact(args[0])))
	}
	return nil
}

func findLesson(ctx context.Context, all []*lesson.Lesson, arg string, load lessonLoader) (*lesson.Lesson, error) {
	if number.MatchString(arg) {
		return lesson.Find(all, arg)
	}
	l, err := load(ctx, arg)
	return l, suggestLessonTrust(err)
}

func lessonNext() *cobra.Command {
	return &cobra.Command{
		Use: "next", Short: "Open the next lesson in the suggested order", Args: NoArgs,
		Long: `In a lesson's shell, move to the following lesson, and save this one if it is
unfinished. Elsewhere, open the first lesson that you have not solved.`,
		RunE: func(c *cobra.Command, _ []string) error {
			if play.Inside() {
				return send(c, play.Request{Exercise: play.Lesson, Action: play.Next}, nil)
			}
			all, err := lesson.All()
			if err != nil {
				return err
			}
			l, err := lesson.Next(all)
			if err != nil {
				return err
			}
			return lesson.Run(c.Context(), all, l, false)
		},
	}
}

func lessonNew() *cobra.Command {
	return &cobra.Command{
		Use: "new FOLDER", Short: "Create a working example lesson to edit", Example: "  kuberow lesson new week-3",
		RunE: func(c *cobra.Command, args []string) error {
			if len(args) != 1 || args[0] == "" {
				return Usage("expected the name of a new folder, as in: kuberow lesson new week-3")
			}
			dir := args[0]
			if err := lesson.Create(dir); err != nil {
				return err
			}
			if !strings.ContainsAny(dir, `/\`) { // it could be taken for a number or a subcommand
				dir = "./" + dir
			}
			_, err := fmt.Fprintf(c.OutOrStdout(), `Created %[1]s with:
  README.md    the text, and the commands that students type
  lesson.yaml  the setup, checks, hints and sample answers
  web.yaml     a starter file; students get every file but the two above

Test it:  kuberow lesson test %[1]s
Take it:  kuberow lesson %[1]s
Share it as a folder, an archive or a Git repository.
`, screen.Plain(screen.QuotePath(dir)))
			return err
		},
	}
}

func lessonList() *cobra.Command {
	return &cobra.Command{
		Use: "list", Short: "List the lessons by week, and your progress", Args: NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			all, err := lesson.All()
			if err != nil {
				return err
			}
			var text strings.Builder
			err = lesson.List(all, screen.Of(c.OutOrStdout()), &text)
			play.Fprint(c.Context(), c.OutOrStdout(), text.String())
			return err
		},
	}
}

func lessonTest() *cobra.Command {
	var verbose, trust bool
	c := &cobra.Command{
		Use: "test [N | FOLDER | ARCHIVE | GIT_URL]...", Short: "Test lessons with their sample answers",
		Long: `Test lessons with their sample answers.

A folder is taken to be your own, and is trusted unless it holds a scenario. On
a terminal, you are asked before it first runs a program on this machine. Pass
--trust to skip the question, or --trust=false for someone else's folder and to
test under the limits that apply to students.

For a Killercoda scenario, or a course of them, run the setup, the commands in
each step's text, and the checks, all on simulated nodes.`,
		Example: "  kuberow lesson test 2 -v\n  kuberow lesson test ./my-lesson",
		RunE: func(c *cobra.Command, args []string) error {
			all, err := lesson.All()
			if err != nil {
				return err
			}
			if len(args) == 0 {
				return lesson.Test(c.Context(), all, verbose, c.OutOrStdout())
			}
			var some []*lesson.Lesson
			var sources []*format.Source
			load := loadToTest(c, trust)
			for _, arg := range args {
				switch l, source, err := findLessonOrScenarios(c.Context(), all, arg, load); {
				case err != nil:
					return err
				case source != nil:
					sources = append(sources, source)
				default:
					some = append(some, l)
				}
			}
			if some != nil {
				err = lesson.Test(c.Context(), some, verbose, c.OutOrStdout())
			}
			for _, source := range sources {
				err = errors.Join(err, testScenarios(c, source, verbose))
			}
			return err
		},
	}
	c.Flags().BoolVarP(&verbose, "verbose", "v", false, "Print what a student would see")
	c.Flags().BoolVar(&trust, "trust", false, lessonTrustUsage)
	return c
}
