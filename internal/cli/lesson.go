package cli

import (
	"os"
	"regexp"

	"github.com/spf13/cobra"

	"kuberow/walkthrough/lesson"
	"kuberow/walkthrough/play"
	"kuberow/walkthrough/screen"
)

func lessonCommand() *cobra.Command {
	var page bool
	c := &cobra.Command{
		Use:   "lesson [N]",
		Short: "Learn Kubernetes with interactive lessons",
		Long: `Open a shell with a temporary cluster for lesson N, or for the first lesson that you have not solved.

Lessons need no Docker, kubectl or network, and do not touch your other clusters. Typing exit deletes the cluster.
If you created or edited files, their temporary directory is kept and its path is printed.`,
		Example: "  kuberow lesson\n  kuberow lesson 2 --page",
		Args: func(_ *cobra.Command, args []string) error {
			if len(args) > 1 || len(args) == 1 && !number.MatchString(args[0]) {
				return Usage("expected a lesson number, got %q; see kuberow lesson list", args)
			}
			return nil
		},
		RunE: func(c *cobra.Command, args []string) error {
			if play.Inside() { // the lesson answers at the end of this process
				return nil
			}
			all, err := lesson.All()
			if err != nil {
				return err
			}
			var l *lesson.Lesson
			if len(args) == 0 {
				l, err = lesson.Next(all)
			} else {
				l, err = lesson.Find(all, args[0])
			}
			if err != nil {
				return err
			}
			return lesson.Run(c.Context(), all, l, page)
		},
	}
	c.Flags().BoolVar(&page, "page", false, "Print a link to the web UI for the lesson's cluster")
	c.AddCommand(lessonList(), lessonTest())
	for word, does := range map[string]string{"hint": "Show a hint for the exercise", "reset": "Restart the lesson", "back": "Undo all changes since the exercise started"} {
		c.AddCommand(&cobra.Command{
			Use: word, Short: does + " (in a lesson's shell)", Args: NoArgs,
			RunE: func(*cobra.Command, []string) error {
				if play.Inside() {
					return nil
				}
				return Usage("%s works only in a lesson's shell; start one with kuberow lesson", word)
			},
		})
	}
	return c
}

var number = regexp.MustCompile(`^[0-9]+$`)

func lessonList() *cobra.Command {
	return &cobra.Command{
		Use: "list", Short: "List the lessons and your progress", Args: NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			all, err := lesson.All()
			if err != nil {
				return err
			}
			return lesson.List(all, screen.Of(os.Stdout), c.OutOrStdout())
		},
	}
}

func lessonTest() *cobra.Command {
	var verbose bool
	c := &cobra.Command{
		Use: "test [DIR | N]...", Short: "Test lessons with their sample answers",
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
			for _, arg := range args {
				var l *lesson.Lesson
				if number.MatchString(arg) {
					l, err = lesson.Find(all, arg)
				} else {
					l, err = lesson.Open(arg)
				}
				if err != nil {
					return err
				}
				some = append(some, l)
			}
			return lesson.Test(c.Context(), some, verbose, c.OutOrStdout())
		},
	}
	c.Flags().BoolVarP(&verbose, "verbose", "v", false, "Print what a student would see")
	return c
}
