package cli

import (
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"kuberow/internal/base/screen"
	"kuberow/walkthrough/classroom/drill"
	"kuberow/walkthrough/classroom/play"
	"kuberow/walkthrough/classroom/submission"
)

// submitCommand returns the submit command of lessons or drills.
func submitCommand(exercise play.Exercise, argument string) *cobra.Command {
	var student string
	var level drill.Options
	c := &cobra.Command{
		Use: "submit [" + argument + "]", Short: "Write a submission file for your teacher", Args: cobra.MaximumNArgs(1),
		Long: fmt.Sprintf(`Write a file with the cluster's history and your result, for kuberow lab grade.
In a %[1]s's shell, submit the current %[1]s, even if it is not solved.
Elsewhere, submit the %[1]s that you name, or else the last one that you solved.`, exercise),
		RunE: func(c *cobra.Command, args []string) error {
			work, dir, err := findWork(c, exercise, args, level.Admin)
			if err == nil && work == nil {
				return nil
			}
			if err == nil && student == "" {
				student, err = askForName(c.Context(), c.InOrStdin(), c.ErrOrStderr())
			}
			if err != nil {
				return err
			}
			path, err := work.Save(student, dir)
			if err == nil {
				_, err = fmt.Fprintf(c.OutOrStdout(), "Wrote %s\nSend it to your teacher.\n", screen.Plain(path))
			}
			return err
		},
	}
	c.Flags().StringVar(&student, "student", "", "Your full name or email address, as your teacher knows it")
	if exercise == play.Drill {
		levelFlag(c, &level)
	}
	return c
}

// findWork returns what to submit, and the directory for the file. It returns no work if a class hub took it.
func findWork(c *cobra.Command, exercise play.Exercise, args []string, admin bool) (*submission.Work, string, error) {
	if play.Inside() {
		if len(args) > 0 {
			return nil, "", unlessHosted(Usage("type exit to leave this shell before submitting %s", args[0]))
		}
		reply, err := play.Send(play.Request{Exercise: exercise, Action: play.Submit})
		if errors.Is(err, errors.ErrUnsupported) {
			err = unlessHosted(Usage("this is not a %s's shell; type exit first", exercise))
		}
		play.Fprint(c.Context(), c.ErrOrStderr(), reply.Text)
		if err == nil && reply.Failed {
			err = ExitStatus(1)
		}
		return reply.Work, reply.Dir, err
	}
	name := strings.Join(args, "")
	switch {
	case name == "":
	case exercise == play.Drill:
		name = drill.Options{Seed: name, Admin: admin}.Name()
	default:
		var err error
		if name, err = submissionName(c.Context(), name); err != nil {
			return nil, "", err
		}
	}
	work, err := submission.Kept(string(exercise), name)
	return work, "", err
}
