package cli

import (
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"

	"kuberow/internal/base/screen"
	"kuberow/server/datadir"
)

func clock() *cobra.Command {
	var dir string
	var by time.Duration
	c := &cobra.Command{
		Use:   "clock [+DURATION]",
		Short: "Print or advance the cluster's clock",
		Long: `Print the cluster's time, or advance the running server's clock by a duration such as +1h or +90s.

Timers fire in order. Press Ctrl-C to stop early. The clock cannot move backward.

Real containers and clients keep this machine's time. kubectl describe shows the age of a new
event as <invalid>, unless you use kuberow kubectl. kubectl get uses the server's clock.`,
		Example: "  kuberow clock +1h",
		Args: func(_ *cobra.Command, args []string) (err error) {
			if len(args) == 0 {
				return nil
			}
			if by, err = time.ParseDuration(args[0]); err != nil || by < time.Second || len(args) > 1 {
				return Usage("clock accepts one duration of at least a second, such as +90s or +24h (there is no unit for days), got %q",
					args)
			}
			return nil
		},
		RunE: func(c *cobra.Command, _ []string) error {
			progress, erase := clockProgress(c.ErrOrStderr(), by)
			defer erase()
			return datadir.ClockWithProgress(c.Context(), dir, by, c.OutOrStdout(), progress)
		},
	}
	serverDir(c.Flags(), &dir)
	return c
}

// clockProgress updates one line on a terminal, once a move has taken a second.
func clockProgress(out io.Writer, by time.Duration) (show func(gone time.Duration), erase func()) {
	start := time.Now()
	isShown := false
	erase = func() {
		if isShown {
			_, _ = fmt.Fprint(out, "\r\x1b[K")
		}
		isShown = false
	}
	return func(gone time.Duration) {
		erase()
		if screen.Of(out).Terminal && time.Since(start) > time.Second && gone < by.Truncate(time.Second) {
			_, _ = fmt.Fprintf(out, "%s of %s; press Ctrl-C to stop", gone, by)
			isShown = true
		}
	}, erase
}
