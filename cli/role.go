package cli

import (
	"fmt"

	"github.com/jmoiron/sqlx"
	"github.com/spf13/cobra"

	"kuberow/api/traffic"
)

func roleCommand() *cobra.Command {
	var dir, name string
	var clusterWide bool
	c := &cobra.Command{
		Use:   "role USER",
		Short: "Print the smallest role that allows a user's recorded requests",
		Long: `Print the smallest role that allows a user's requests, including those that were denied: a Role for each
namespace, and a ClusterRole for the rest. The server must have run with --record-requests, as the clusters of
kuberow test do. Code that did not run needs permissions that the role lacks.`,
		Example: `  kuberow role system:serviceaccount:default:shop
  kuberow role operator --cluster-wide --data-dir kept/clean`,
		Args: argCount(1, 1, "expected one user, as in: kuberow role system:serviceaccount:default:shop"),
		RunE: withDatabase(&dir, func(c *cobra.Command, db *sqlx.DB, args []string) error {
			text, err := traffic.SmallestRole(c.Context(), db, args[0], name, clusterWide)
			if err == nil {
				_, err = fmt.Fprint(c.OutOrStdout(), text)
			}
			return err
		}),
	}
	dataDir(c, &dir)
	c.Flags().StringVar(&name, "name", "smallest", "Name of the printed roles")
	c.Flags().BoolVar(&clusterWide, "cluster-wide", false, "Print one ClusterRole, which applies in any namespace")
	return cleansUpOnBrokenPipe(c)
}
