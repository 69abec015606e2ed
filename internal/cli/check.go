package cli

import (
	"github.com/spf13/cobra"

	"kuberow/internal/server"
)

func check() *cobra.Command {
	var dir string
	c := &cobra.Command{
		Use: "check", Short: "check that cluster.db keeps its invariants", Args: NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			return server.Check(c.Context(), dir, c.OutOrStdout())
		},
	}
	dataDir(c, &dir)
	return c
}
