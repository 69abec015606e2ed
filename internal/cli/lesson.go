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
		Short: "learn Kubernetes row by row: a question, an experiment, an exercise",
		Long: `Open a terminal with a cluster for a lesson: the next one that you have not solved, or the one with a number.

It needs no Docker, no kubectl and no network, and touches no other cluster. exit leaves it, and the cluster is gone then.
In that terminal, kuberow lesson hint helps with the exercise, back undoes all since its beginning, and reset begins the lesson anew.`,
		Example: "  kuberow lesson\n  kuberow lesson 2 --page",
		Args: func(_ *cobra.Command, args []string) error {
			if len(args) > 1 || len(args) == 1 && !number.MatchString(args[0]) {
				return Usage("lesson takes the number of one, and got %q; kuberow lesson list has them", args)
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
	c.Flags().BoolVar(&page, "page", false, "also show the cluster in a browser: prints a link")
	c.AddCommand(lessonList(), lessonTest())
	for word, does := range map[string]string{"hint": "help with the exercise", "reset": "begin the lesson anew", "back": "go back to the beginning of the exercise"} {
		c.AddCommand(&cobra.Command{
			Use: word, Short: "in the terminal of a lesson: " + does, Args: NoArgs,
			RunE: func(*cobra.Command, []string) error {
				if play.Inside() {
					return nil
				}
				return Usage("%s is for the terminal of a lesson: kuberow lesson opens one", word)
			},
		})
	}
	return c
}

var number = regexp.MustCompile(`^[0-9]+$`)

func lessonList() *cobra.Command {
	return &cobra.Command{
		Use: "list", Short: "list the lessons, and which you have solved", Args: NoArgs,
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
		Use: "test [DIR | N]...", Short: "try the right and wrong ways that lessons bring along",
		Example: "  kuberow lesson test walkthrough/lessons/02-the-undead-pod -v",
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
	c.Flags().BoolVarP(&verbose, "verbose", "v", false, "print what a student sees")
	return c
}
