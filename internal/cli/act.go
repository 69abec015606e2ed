package cli

import (
	"strconv"
	"time"

	"github.com/spf13/cobra"

	"kuberow/golden/cluster"
)

// The commands that change something in a running server. They tell it through the file.

func controllersCommand() *cobra.Command {
	var dir string
	c := &cobra.Command{
		Use: "controllers", Short: "list the controllers of the running server, stop one, or let it go on",
		Long: `List the controllers of the running server, stop one, or let it go on. A cluster in which one part is missing shows what that part does:
without the scheduler pods wait for a node, without the kubelet they never start. One that goes on sees what it missed. A new start runs all.`,
		Example: "  kuberow controllers list\n  kuberow controllers stop scheduler\n  kuberow controllers start scheduler",
		Args: func(_ *cobra.Command, args []string) error {
			if len(args) > 0 {
				return Usage("controllers can list, stop NAME and start NAME, and got %q", args[0])
			}
			return nil
		},
		RunE: func(c *cobra.Command, _ []string) error {
			return cluster.Controllers(c.Context(), dir, c.OutOrStdout())
		},
	}
	serverDir(c.PersistentFlags(), &dir)
	c.AddCommand(&cobra.Command{
		Use: "list", Short: "say which controllers there are and whether they run, as without a word", Args: NoArgs, RunE: c.RunE,
	})
	for use, running := range map[string]bool{"stop": false, "start": true} {
		c.AddCommand(&cobra.Command{
			Use: use + " NAME", Short: use + " a controller, by its long or short name: deployment-controller, scheduler",
			Args: func(_ *cobra.Command, args []string) error {
				if len(args) != 1 {
					return Usage("%s wants the name of one controller; kuberow controllers list has them", use)
				}
				return nil
			},
			RunE: func(c *cobra.Command, args []string) error { return cluster.Switch(c.Context(), dir, args[0], running) },
		})
	}
	return c
}

func compact() *cobra.Command {
	var dir string
	var revision int64
	c := &cobra.Command{
		Use:   "compact [REVISION]",
		Short: "forget the history before a revision, as etcd does every few minutes",
		Long: `Forget the history before a revision, or before now. What lives stays as it is, and so does why it is there.
Who watches from an earlier revision, or lists one, is answered with 410 Gone and has to list anew: the error that
every client of Kubernetes must live with, and seldom meets where somebody looks.

API servers have etcd compacted every five minutes. kuberow keeps much more: see --retain-revisions of kuberow serve.`,
		Example: `  kuberow compact
  kuberow compact 300
  kuberow kubectl get --raw '/api/v1/pods?watch=1&resourceVersion=299'`,
		Args: func(_ *cobra.Command, args []string) (err error) {
			if len(args) == 0 {
				return nil
			}
			if revision, err = strconv.ParseInt(args[0], 10, 64); err != nil || revision < 1 || len(args) > 1 {
				return Usage("compact wants the revision that the history shall begin at, and got %q", args)
			}
			return nil
		},
		RunE: func(c *cobra.Command, _ []string) error {
			return cluster.Compact(c.Context(), dir, revision, c.OutOrStdout())
		},
	}
	serverDir(c.Flags(), &dir)
	return c
}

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
			return cluster.Clock(c.Context(), dir, by, c.OutOrStdout())
		},
	}
	serverDir(c.Flags(), &dir)
	return c
}
