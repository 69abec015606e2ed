package cli

import (
	"time"

	"github.com/spf13/cobra"

	"kuberow/internal/datadir"
)

func clock() *cobra.Command {
	var dir string
	var by time.Duration
	c := &cobra.Command{
		Use:   "clock [+DURATION]",
		Short: "print the cluster's time, or move it forward",
		Long: `Print the cluster's time. With a duration, such as +1h or +90s, the running server's clock first goes forward by it, from
one timer to the next: nodes go on sending heartbeats, events expire and CronJobs fire as in an hour of waiting. Ctrl-C
stops it on the way. Time does not go back.

What runs in real containers has the time of this machine, and so have clients: kubectl describe, which counts ages
itself, calls young objects <invalid>; kubectl get asks the server.`,
		Example: "  kuberow clock +1h",
		Args: func(_ *cobra.Command, args []string) (err error) {
			if len(args) == 0 {
				return nil
			}
			if by, err = time.ParseDuration(args[0]); err != nil || by < time.Second || len(args) > 1 {
				return Usage("clock wants to know how far to go forward, such as +1h or +90s, and got %q", args)
			}
			return nil
		},
		RunE: func(c *cobra.Command, _ []string) error {
			return datadir.Clock(c.Context(), dir, by, c.OutOrStdout())
		},
	}
	serverDir(c.Flags(), &dir)
	return c
}
