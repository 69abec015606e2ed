package cli

import (
	"fmt"
	"path/filepath"

	"github.com/spf13/cobra"

	"kuberow/internal/datadir"
)

// Snapshots, with the verbs and flags of etcdctl and etcdutl.

func snapshotCommand() *cobra.Command {
	c := &cobra.Command{
		Use: "snapshot", Short: "save the cluster to a file, look what one holds, or begin a cluster with it",
		Long: `Save the cluster to a file, look what one holds, or begin a cluster with it. A snapshot is a SQLite database: it has every object with its history, Secrets too,
so keep it as you keep the cluster. The keys in pki/ are not in it: keep them as well.`,
		Example: "  kuberow snapshot save monday.db\n  kuberow snapshot status monday.db\n  kuberow snapshot restore monday.db --data-dir again --pki .kuberow/pki",
		Args: func(_ *cobra.Command, args []string) error {
			if len(args) > 0 {
				return Usage("snapshot can save FILE, status FILE and restore FILE, and got %q", args[0])
			}
			return nil
		},
		RunE: func(c *cobra.Command, _ []string) error { return c.Help() },
	}
	c.AddCommand(snapshotSave(), &cobra.Command{
		Use: "status FILE", Short: "check a snapshot, and say up to which revision it reaches", Args: oneFile,
		RunE: func(c *cobra.Command, args []string) error {
			return datadir.PrintSnapshot(c.Context(), args[0], c.OutOrStdout())
		},
	}, snapshotRestore())
	return c
}

func oneFile(c *cobra.Command, args []string) error {
	if len(args) != 1 {
		return Usage("snapshot %s wants one file, and got %q", c.Name(), args)
	}
	return nil
}

func snapshotSave() *cobra.Command {
	var dir string
	c := &cobra.Command{
		Use: "save FILE", Short: "save the cluster as it is now; a server may be at work", Args: oneFile,
		RunE: func(c *cobra.Command, args []string) error {
			if err := datadir.SaveSnapshot(c.Context(), dir, args[0]); err != nil {
				return err
			}
			return datadir.PrintSnapshot(c.Context(), args[0], c.OutOrStdout())
		},
	}
	dataDir(c, &dir)
	return c
}

func snapshotRestore() *cobra.Command {
	var o datadir.RestoreOptions
	var mark bool
	c := &cobra.Command{
		Use: "restore FILE --data-dir DIR", Short: "make a new directory in which a cluster goes on from a snapshot",
		Long: `Make a new directory in which a cluster goes on from a snapshot, with one member; others can be added as ever. It has the objects and their history up to
there. With --pki, kubeconfigs and tokens of the old cluster are good for it. Without, it makes keys of its own at its first start.

Clients that still run may have seen revisions which the snapshot does not have, and would wait for them. With --bump-revision and --mark-compacted
they are told to list anew; the history before counts as compacted then.`,
		Example: "  kuberow snapshot restore monday.db --data-dir again --pki .kuberow/pki\n  kuberow serve --data-dir again",
		Args:    oneFile,
		RunE: func(c *cobra.Command, args []string) error {
			if o.DataDir == "" {
				return Usage("snapshot restore wants a new directory: --data-dir DIR")
			}
			if o.BumpRevision < 0 || mark != (o.BumpRevision > 0) {
				return Usage("--bump-revision=%d: it goes with --mark-compacted, and neither without the other", o.BumpRevision)
			}
			if err := datadir.RestoreSnapshot(c.Context(), args[0], o); err != nil {
				return err
			}
			keys := "has new keys, so that kubeconfigs and tokens of the old cluster are not good for it"
			if o.PKI != "" {
				keys = "knows the kubeconfigs and tokens of the old cluster"
			}
			fmt.Fprintf(c.OutOrStdout(), "%s is a cluster of its own now, and %s: kuberow serve --data-dir %s\n", o.DataDir, keys, filepath.Clean(o.DataDir))
			return nil
		},
	}
	f := c.Flags()
	f.StringVar(&o.DataDir, "data-dir", "", "the new directory")
	f.StringVar(&o.PKI, "pki", "", "directory with the keys of the old cluster, its pki/")
	f.BoolVar(&o.SkipHashCheck, "skip-hash-check", false, "take a copy of a cluster.db that has no digest at its end")
	f.Int64Var(&o.BumpRevision, "bump-revision", 0, "how much higher than the snapshot's the revisions go on")
	f.BoolVar(&mark, "mark-compacted", false, "with --bump-revision: what is before counts as compacted")
	return c
}
