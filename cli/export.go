package cli

import (
	"fmt"

	"github.com/spf13/cobra"

	"kuberow/server/datadir"
	"kuberow/walkthrough/inspect/gitexport"
)

// What is in the file, for other programs: its history for Git, its objects for a control plane of upstream's.

func export() *cobra.Command {
	var dir, repository string
	var into datadir.EtcdClient
	var options gitexport.Options
	c := &cobra.Command{
		Use:   "export --git DIR | --etcd URL",
		Short: "Export history to a Git repository, or objects to etcd",
		Long: `With --git, write the retained history to a Git repository, with one commit per
request and one file per object. Running it again adds the new revisions. The
directory must be new, empty or an earlier export of the same cluster. Files
that you added or changed there are kept. Secrets are always omitted; Events
and Leases are omitted unless --include-events is given.

With --etcd, copy all objects, including Secrets, to an empty etcd in the format
that kube-apiserver uses. Stop the server first: later writes are not copied.
If the cluster has virtual nodes, add --drop-virtual. Their pods and the claims
of the built-in storage class then become pending; volume contents are not copied.`,
		Example: `  kuberow export --git history
  git -C history log -p -- default/deployments.apps/web.yaml
  git -C history log --grep '^Revision: 37$'
  kuberow export --etcd http://127.0.0.1:2379`,
		Args: NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			if (repository == "") == (len(into.Endpoints) == 0) {
				return Usage("specify exactly one of --git DIR and --etcd URL")
			}
			if repository == "" {
				if c.Flags().Changed("include-events") {
					return Usage("--include-events requires --git; --etcd always exports every object")
				}
				return exportEtcd(c, dir, into)
			}
			if into.DropVirtual {
				return Usage("--drop-virtual requires --etcd")
			}
			db, err := datadir.OpenToRead(dir)
			if err != nil {
				return err
			}
			defer db.Close()
			defer allowGarbage()()
			result, err := gitexport.Export(c.Context(), db, repository, options)
			for _, name := range result.Kept {
				fmt.Fprintf(c.ErrOrStderr(), "kuberow: %q has local changes and was not updated\n", name)
			}
			if err == nil {
				fmt.Fprintf(c.OutOrStdout(), "commits written to %s: %d\n", repository, result.Commits)
			}
			return err
		},
	}
	dataDir(c, &dir)
	f := c.Flags()
	f.StringVar(&repository, "git", "", "Repository directory: new, empty or an earlier export")
	f.BoolVar(&options.IncludeEvents, "include-events", false, "With --git, also export Events and Leases")
	f.StringSliceVar(&into.Endpoints, "etcd", nil, "Endpoints of the target etcd")
	f.StringVar(&into.CACert, "cacert", "", "CA bundle used to verify the etcd server")
	f.StringVar(&into.Cert, "cert", "", "Client certificate for etcd")
	f.StringVar(&into.CertKey, "key", "", "Private key for --cert")
	f.BoolVar(&into.DropVirtual, "drop-virtual", false,
		"With --etcd, omit virtual nodes and the built-in storage, load balancer and Ingress class")
	return c
}

func exportEtcd(c *cobra.Command, dir string, into datadir.EtcdClient) error {
	n, err := datadir.ExportEtcd(c.Context(), dir, into)
	if err != nil {
		return err
	}
	if !into.DropVirtual && datadir.HasVirtualObjects(c.Context(), dir) {
		c.PrintErrln("kuberow: warning: the export has virtual nodes or volumes, which real nodes cannot use; " +
			"see --drop-virtual")
	}
	_, err = fmt.Fprintf(c.OutOrStdout(), "%d objects written\n", n)
	return err
}
