package cli

import (
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"kuberow/internal/base/screen"
	"kuberow/walkthrough/classroom/lab"
	"kuberow/walkthrough/classroom/play"
)

// showTimeLeft is lab check in a practice exam. It reports whether the command has nothing more to do.
func showTimeLeft(c *cobra.Command, dir string) (done bool, err error) {
	practice, err := lab.OpenPractice(dir)
	if practice == nil {
		return false, err
	}
	fmt.Fprintln(c.OutOrStdout(), practice.TimeLeft(time.Now()), "To finish and see your score, run kuberow lab submit.")
	return !practice.OffersCheck(), nil
}

// showReview completes lab submit in a practice exam. It reports whether the lab is one.
func showReview(c *cobra.Command, dir, submission string) (done bool, err error) {
	practice, err := lab.OpenPractice(dir)
	if practice == nil {
		return false, err
	}
	out := c.OutOrStdout()
	fmt.Fprintf(out, "Wrote %s. You can keep working and submit again.\n\n", submission)
	review, err := practice.Review(c.Context(), submission)
	if err != nil {
		return true, err
	}
	play.Fprint(c.Context(), out, screen.Of(out).Markdown(review))
	return true, nil
}
