package cli

import (
	"strconv"

	"github.com/spf13/cobra"

	"kuberow/server/datadir"
)

func compact() *cobra.Command {
	var dir string
	var revision int64
	c := &cobra.Command{
		Use:   "compact [REVISION]",
		Short: "Discard the history before a revision",
		Long: `Discard the history before a revision (default: the newest). Current objects, and the requests
that caused them, are kept. A watch or list at an earlier revision then fails with 410 Gone, and
the client must list again.

kuberow serve --retain-revisions sets how much is kept otherwise.`,
		Example: `  kuberow compact
  kuberow compact 300
  kuberow kubectl get --raw '/api/v1/pods?watch=1&resourceVersion=299'`,
		Args: func(_ *cobra.Command, args []string) (err error) {
			if len(args) == 0 {
				return nil
			}
			if revision, err = strconv.ParseInt(args[0], 10, 64); err != nil || revision < 1 || len(args) > 1 {
				return Usage("compact accepts one positive revision number, got %q", args)
			}
			return nil
		},
		RunE: func(c *cobra.Command, _ []string) error {
			return datadir.Compact(c.Context(), dir, revision, c.OutOrStdout())
		},
	}
	serverDir(c.Flags(), &dir)
	return c
}
