package cli

import (
	"fmt"

	"github.com/spf13/cobra"

	"kuberow/internal/datadir"
	"kuberow/walkthrough/gitexport"
)

// What is in the file, for other programs: its history for Git, its objects for a control plane of upstream's.

func export() *cobra.Command {
	var dir, repository string
	var into datadir.EtcdClient
	var options gitexport.Options
	c := &cobra.Command{
		Use:   "export --git DIR | --etcd URL",
		Short: "write the history into a Git repository, or the objects into an etcd",
		Long: `With --git: write the history that is kept into a Git repository, one commit for each request, by who asked for it and when, and one file for each
object. A directory that has some of it already gets what is new. Secrets are left out.

With --etcd: write all objects into an empty etcd as a kube-apiserver stores them, which then goes on with the cluster. Stop the server before: what it
writes later is not there.`,
		Example: `  kuberow export --git history
  git -C history log -p -- default/deployments.apps/web.yaml
  git -C history log --grep '^Revision: 37$'
  kuberow export --etcd http://127.0.0.1:2379`,
		Args: NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			if (repository == "") == (len(into.Endpoints) == 0) {
				return Usage("export wants to know where to: kuberow export --git DIR, or --etcd URL")
			}
			if repository == "" {
				if c.Flags().Changed("include-events") {
					return Usage("--include-events requires --git; --etcd always exports every object")
				}
				n, err := datadir.ExportEtcd(c.Context(), dir, into)
				if err == nil {
					fmt.Fprintf(c.OutOrStdout(), "%d objects written\n", n)
				}
				return err
			}
			db, err := datadir.OpenToRead(dir)
			if err != nil {
				return err
			}
			defer db.Close()
			result, err := gitexport.ExportWith(c.Context(), db, repository, options)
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
	f.StringVar(&repository, "git", "", "directory of the repository, which is made when it is not there")
	f.BoolVar(&options.IncludeEvents, "include-events", false, "With --git, also export Events and Leases")
	f.StringSliceVar(&into.Endpoints, "etcd", nil, "URLs of the etcd")
	f.StringVar(&into.CACert, "cacert", "", "authorities that sign its certificate, for https; this and the next two are etcdctl's flags")
	f.StringVar(&into.Cert, "cert", "", "certificate to show it")
	f.StringVar(&into.CertKey, "key", "", "key of --cert")
	return c
}
