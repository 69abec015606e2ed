package cli

import (
	"os"
	"strings"

	"github.com/spf13/cobra"

	"kuberow/internal/datadir"
	"kuberow/walkthrough/screen"
	"kuberow/walkthrough/watch"
)

func watchCommand() *cobra.Command {
	var dir, output string
	var all bool
	w := watch.Watch{}
	c := &cobra.Command{
		Use:   "watch KIND[/NAME]",
		Short: "print the events of a watch, one line each, also those after an old revision",
		Long: `Print the events of a watch, one line each: what a controller or kubectl get -w gets from the server, and what changed.

With --from it begins after an old revision and first catches up with what was missed. That works as far back as history is kept; beyond that
the server answers 410 Gone. Without --from it begins with what there is, as ADDED.

The events are rows, too. These are those of kuberow watch pods --from 37:

  SELECT CASE version WHEN 1 THEN 'ADDED' WHEN 0 THEN 'DELETED' ELSE 'MODIFIED' END AS type, mod_revision, key
  FROM kv WHERE key LIKE '/registry/pods/default/%' AND mod_revision > 37 ORDER BY id`,
		Example: "  kuberow watch pods --from 37\n  kuberow watch pods --from 37 --to-now\n  kuberow watch deployment/web\n  kuberow watch pods -l app=web -o json",
		Args: func(c *cobra.Command, args []string) error {
			if len(args) == 0 || strings.Count(objectOf(args), "/") > 1 {
				return misuse(c, "expected one KIND or KIND/NAME, such as pods or pod/web-1")
			}
			if output != "" && output != "json" {
				return Usage("--output=%s: the events are lines, or json as they come", output)
			}
			return nil
		},
		RunE: func(c *cobra.Command, args []string) (err error) {
			kind, name, _ := strings.Cut(objectOf(args), "/")
			if w.DB, err = datadir.OpenToRead(dir); err != nil {
				return err
			}
			defer w.DB.Close()
			if w.Resource, err = datadir.Kind(c.Context(), w.DB, kind); err != nil {
				return err
			}
			if w.Client, err = clientOf(dir, "kuberow watch"); err != nil {
				return err
			}
			if all || !w.Resource.Namespaced {
				w.Namespace = ""
			}
			w.Name, w.Wire, w.Width = name, output == "json", screen.Of(os.Stdout).Width
			w.Out, w.Notes = c.OutOrStdout(), c.ErrOrStderr()
			return w.Run(c.Context())
		},
	}
	dataDir(c, &dir)
	c.Flags().Lookup("data-dir").Usage = "directory of the running server's cluster.db"
	namespaced(c, &w.Namespace)
	c.Flags().BoolVarP(&all, "all-namespaces", "A", false, "objects of all namespaces")
	c.Flags().StringVarP(&w.Selector, "selector", "l", "", "only objects with these labels: app=web")
	c.Flags().Int64Var(&w.From, "from", 0, "begin after this revision, with all that was missed")
	c.Flags().BoolVar(&w.ToNow, "to-now", false, "end when all is told that has happened so far")
	c.Flags().StringVarP(&output, "output", "o", "", "json: the events as the wire has them")
	return c
}
