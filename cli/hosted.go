package cli

import (
	"errors"

	"github.com/spf13/cobra"

	"kuberow/walkthrough/classroom/play"
)

// unlessHosted replaces an error that advises leaving the shell. In a class, that only opens the same shell again.
func unlessHosted(err error) error {
	if play.InsideHosted() {
		return Usage("this shell belongs to one assignment; to open another, use the menu at the top of the page")
	}
	return err
}

// submitToHost submits a lab without a file, and reports whether a class was there to take it.
func submitToHost(c *cobra.Command) (taken bool, err error) {
	if !play.InsideHosted() {
		return false, nil
	}
	reply, err := play.Send(play.Request{Exercise: play.Lab, Action: play.Submit})
	if errors.Is(err, errors.ErrUnsupported) {
		return false, nil
	}
	play.Fprint(c.Context(), c.OutOrStdout(), reply.Output+reply.Text)
	if err == nil && reply.Failed {
		err = ExitStatus(1)
	}
	return true, err
}
