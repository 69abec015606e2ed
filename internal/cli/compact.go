package cli

import (
	"strconv"

	"github.com/spf13/cobra"

	"kuberow/internal/datadir"
)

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
			return datadir.Compact(c.Context(), dir, revision, c.OutOrStdout())
		},
	}
	serverDir(c.Flags(), &dir)
	return c
}
