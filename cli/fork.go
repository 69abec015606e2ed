package cli

import (
	"fmt"

	"github.com/spf13/cobra"

	"kuberow/internal/base/screen"
	"kuberow/server/datadir"
)

func fork() *cobra.Command {
	var dir, when string
	var start bool
	c := &cobra.Command{
		Use:   "fork [--at REVISION_OR_TIME] [--serve] DIR",
		Short: "Create a new cluster from the current or an earlier state",
		Long: `Create an independent cluster in DIR from the current or an earlier state. Writes to one cluster
do not affect the other. The fork's pods are simulated unless you start it with
--container-runtime=docker. Existing files are never replaced.

REVISION_OR_TIME is ` + moments + `.`,
		Example: "  kuberow fork --at -5m before\n  kuberow serve --data-dir before --secure-port 0\n  kuberow fork --serve whatif",
		Args:    argCount(1, 1, "fork requires one target directory: kuberow fork --at -5m before"),
		RunE: func(c *cobra.Command, args []string) error {
			revision := int64(0)
			if when != "" {
				m, err := momentOf(c, dir, when)
				if err != nil {
					return err
				}
				if err := warnAboutMoment(c, dir, m, nil); err != nil {
					return err
				}
				revision = m.Revision
			}
			if err := datadir.Fork(c.Context(), dir, args[0], revision); err != nil {
				return err
			}
			notices, err := datadir.ForkNotices(c.Context(), args[0])
			if err != nil {
				return err
			}
			printNotices(c, notices)
			if !start {
				fmt.Fprintf(c.OutOrStdout(), "Created a fork in %s. Start it with: kuberow serve --data-dir %s --secure-port 0\n",
					args[0], screen.QuotePath(args[0]))
				return nil
			}
			serve, _, err := c.Root().Find([]string{"serve"})
			if err == nil {
				err = serve.ParseFlags([]string{"--data-dir", args[0], "--secure-port", "0"})
			}
			if err != nil {
				return err
			}
			serve.SetContext(c.Context())
			return serve.RunE(serve, nil)
		},
	}
	dataDir(c, &dir)
	c.Flags().BoolVar(&start, "serve", false, "Start a server on the fork")
	c.Flags().StringVar(&when, "at", "", "Revision or time to fork from (default: now)")
	return c
}
