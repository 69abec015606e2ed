package cli

import (
	"github.com/spf13/cobra"

	"kuberow/internal/datadir"
	"kuberow/walkthrough/ripple"
)

func diff() *cobra.Command {
	var dir, kind string
	c := &cobra.Command{
		Use:   "diff MOMENT [MOMENT]",
		Short: "print what differs between two moments, or between one and now",
		Long: `Print the objects that differ between two moments, or between one and now, with every field that does. Events and heartbeats are left out.

A moment is ` + moments + `.`,
		Example: "  kuberow diff -5m\n  kuberow diff 37 52 --kind pods",
		Args: func(_ *cobra.Command, args []string) error {
			if len(args) < 1 || len(args) > 2 {
				return Usage("diff wants one moment or two: kuberow diff -5m")
			}
			return nil
		},
		RunE: func(c *cobra.Command, args []string) error {
			db, err := datadir.OpenToRead(dir)
			if err != nil {
				return err
			}
			defer db.Close()
			resource, err := resourceOf(c.Context(), db, kind)
			if err != nil {
				return err
			}
			if len(args) == 1 {
				args = append(args, "0s")
			}
			var between [2]int64
			for i, text := range args {
				m, err := datadir.MomentOf(c.Context(), db, text)
				if err != nil {
					return err
				}
				between[i] = m.Revision
			}
			return ripple.PrintDiff(c.Context(), db, between[0], between[1], resource, c.OutOrStdout())
		},
	}
	dataDir(c, &dir)
	c.Flags().StringVar(&kind, "kind", "", "only objects of this kind")
	return takesMoments(c)
}
