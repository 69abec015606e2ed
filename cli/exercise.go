package cli

import (
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"kuberow/walkthrough/classroom/play"
)

// whichExercise lists the names that package exercise accepts.
const whichExercise = `
  19, lesson-19                  a built-in lesson
  repair                         a built-in lab
  drill:7, drill-7               the drill with this seed
  drill-7-faults-2               the same drill with two faults
  admin-drill:7, admin-drill-7   a drill that breaks the cluster itself
  ./week-3, week-3.zip           a lesson, lab or scenario: folder, archive or Git URL`

// control returns a command that sends an action to the lesson or drill whose shell it runs in.
func control(exercise play.Exercise, action play.Action, short string, aliases ...string) *cobra.Command {
	return &cobra.Command{
		Use: string(action), Aliases: aliases, Short: fmt.Sprintf("%s (in a %s's shell)", short, exercise), Args: NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			outside := Usage("%s works only in a %s's shell; start one with kuberow %[2]s", action, exercise)
			return send(c, play.Request{Exercise: exercise, Action: action}, outside)
		},
	}
}

// send prints the reply to a request. It returns outside if no session handles the request.
func send(c *cobra.Command, r play.Request, outside error) error {
	reply, err := play.Send(r)
	if errors.Is(err, errors.ErrUnsupported) {
		if play.Inside() && r.Exercise != play.Drill {
			return nil // another kind of session, which responds when the command exits
		}
		return outside
	}
	_, _ = fmt.Fprint(c.OutOrStdout(), reply.Output)
	play.Fprint(c.Context(), c.ErrOrStderr(), reply.Text)
	if reply.Failed || c.Context().Err() != nil {
		return ExitStatus(1)
	}
	return err
}
