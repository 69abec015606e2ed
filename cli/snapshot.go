package cli

import (
	"fmt"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"kuberow/internal/base/screen"
	"kuberow/server/datadir"
	"kuberow/server/nodes"
)

// Snapshots, with the verbs and flags of etcdctl and etcdutl.

func snapshotCommand() *cobra.Command {
	c := &cobra.Command{
		Use: "snapshot", Short: "Save, inspect or restore a snapshot of the cluster",
		Long: `Save, inspect or restore a snapshot. Use snapshot save to copy a running cluster: a plain copy of
cluster.db can be incomplete or damaged.

A snapshot is a SQLite database with every object and its history, including Secrets as they are stored,
so store it securely. It does not include the keys in pki/; back those up separately.

On Docker, it also has the files of claims and of nodes' disks. Their containers are paused during the copy.`,
		Example: "  kuberow snapshot save monday.db\n  kuberow snapshot status monday.db\n  kuberow snapshot restore monday.db --data-dir again --pki .kuberow/pki",
		Args:    onlySubcommands("unknown subcommand %q; use save FILE, status FILE or restore FILE"),
		RunE:    func(c *cobra.Command, _ []string) error { return c.Help() },
	}
	c.AddCommand(snapshotSave(), &cobra.Command{
		Use: "status FILE", Short: "Verify a snapshot and print its revision and size", Args: oneFile,
		RunE: func(c *cobra.Command, args []string) error {
			return datadir.PrintSnapshot(c.Context(), args[0], c.OutOrStdout())
		},
	}, snapshotRestore(), snapshotPause())
	return c
}

func oneFile(c *cobra.Command, args []string) error {
	if len(args) != 1 {
		return Usage("snapshot %s requires one file, got %q", c.Name(), args)
	}
	return nil
}

func snapshotSave() *cobra.Command {
	var dir string
	c := &cobra.Command{
		Use: "save FILE", Short: "Save a snapshot of a running or stopped cluster", Args: oneFile,
		RunE: func(c *cobra.Command, args []string) error {
			saved, unsaved, notices, err := nodes.SaveSnapshot(c.Context(), dir, args[0], pauseInChild)
			if err != nil {
				return err
			}
			printNotices(c, notices)
			if err := datadir.PrintSummary(saved, c.OutOrStdout()); err != nil || len(unsaved) == 0 {
				return err
			}
			return fmt.Errorf("%s was saved without the files of these volumes:\n  %s",
				args[0], strings.Join(unsaved, "\n  "))
		},
	}
	dataDir(c, &dir)
	return c
}

func snapshotRestore() *cobra.Command {
	var o datadir.RestoreOptions
	var mark bool
	c := &cobra.Command{
		Use: "restore FILE --data-dir DIR", Short: "Restore a snapshot into a new data directory",
		Long: `Restore a snapshot, including its history, as a new single-member cluster. You can add members
afterward. With --pki, existing kubeconfigs and tokens stay valid; otherwise the cluster generates
new keys when it first starts.

Running clients may have seen revisions that are newer than the snapshot. With --pki, revisions
therefore continue beyond those, so that such clients list again. --bump-revision and
--mark-compacted set the amount, and discard the earlier history.`,
		Example: "  kuberow snapshot restore monday.db --data-dir again --pki .kuberow/pki\n  kuberow serve --data-dir again",
		Args:    oneFile,
		RunE: func(c *cobra.Command, args []string) error {
			if o.DataDir == "" {
				return Usage("snapshot restore requires a new directory: --data-dir DIR")
			}
			if o.BumpRevision < 0 || mark != (o.BumpRevision > 0) {
				return Usage("--bump-revision=%d: a positive value and --mark-compacted must be used together", o.BumpRevision)
			}
			if err := datadir.RestoreSnapshot(c.Context(), args[0], o); err != nil {
				return err
			}
			keys := "will have new keys, so existing kubeconfigs and tokens will not work"
			if o.PKI != "" {
				keys = "accepts existing kubeconfigs and tokens"
			}
			fmt.Fprintf(c.OutOrStdout(), "Restored the cluster in %s. It %s. Start it with: kuberow serve --data-dir %s\n",
				o.DataDir, keys, screen.QuotePath(filepath.Clean(o.DataDir)))
			return nil
		},
	}
	f := c.Flags()
	f.StringVar(&o.DataDir, "data-dir", "", "Data directory to create; must be new or empty")
	f.StringVar(&o.PKI, "pki", "", "The original cluster's pki directory, to keep its credentials valid")
	f.BoolVar(&o.SkipHashCheck, "skip-hash-check", false, "Accept a file without a checksum, such as a copy of cluster.db")
	f.Int64Var(&o.BumpRevision, "bump-revision", 0, "Amount to add to the snapshot's revision (requires --mark-compacted)")
	f.BoolVar(&mark, "mark-compacted", false, "Mark all earlier revisions as compacted (requires --bump-revision)")
	return c
}
