package cli

import (
	"github.com/spf13/cobra"

	"kuberow/server/datadir"
)

func check() *cobra.Command {
	var dir string
	c := &cobra.Command{
		Use: "check", Short: "Check the schema and consistency of cluster.db", Args: NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			return datadir.Check(c.Context(), dir, c.OutOrStdout())
		},
	}
	dataDir(c, &dir)
	return cleansUpOnBrokenPipe(c)
}
