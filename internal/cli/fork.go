package cli

import (
	"fmt"

	"github.com/spf13/cobra"

	"kuberow/internal/datadir"
)

func fork() *cobra.Command {
	var dir, when string
	var start bool
	c := &cobra.Command{
		Use:   "fork [--at MOMENT] [--serve] DIR",
		Short: "copy the cluster as it is, or as it was, into a new directory, to go on from there",
		Long: `Copy the cluster as it is, or as it was at a moment, into a new directory. The copy is a cluster of its own: start it, or open its cluster.db.
Neither sees what the other writes. Its pods are simulated unless --container-runtime=docker asks for containers.

A moment is ` + moments + `.`,
		Example: "  kuberow fork --at -5m before\n  kuberow serve --data-dir before --secure-port 0\n  kuberow fork --serve whatif",
		Args: func(_ *cobra.Command, args []string) error {
			if len(args) != 1 {
				return Usage("fork wants the new directory: kuberow fork --at -5m before")
			}
			return nil
		},
		RunE: func(c *cobra.Command, args []string) error {
			revision := int64(0)
			if when != "" {
				m, err := momentOf(c.Context(), dir, when)
				if err != nil {
					return err
				}
				revision = m.Revision
			}
			if err := datadir.Fork(c.Context(), dir, args[0], revision); err != nil {
				return err
			}
			if !start {
				fmt.Fprintf(c.OutOrStdout(), "%s is a cluster of its own now: kuberow serve --data-dir %s --secure-port 0\n", args[0], args[0])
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
	c.Flags().BoolVar(&start, "serve", false, "start it at once, as kuberow serve would")
	c.Flags().StringVar(&when, "at", "", "the moment at which it begins (default: now)")
	return c
}
