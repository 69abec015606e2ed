package cli

import (
	"strings"

	"github.com/jmoiron/sqlx"
	"github.com/spf13/cobra"

	"kuberow/internal/base/screen"
	"kuberow/server/datadir"
	"kuberow/walkthrough/inspect/watch"
)

func watchCommand() *cobra.Command {
	var dir, output string
	var all bool
	w := watch.Watch{}
	c := &cobra.Command{
		Use:   "watch KIND[/NAME]",
		Short: "Print watch events, optionally from an earlier revision",
		Long: `Print the watch events that a controller or kubectl get -w would receive, one
per line, with what changed.

By default, the watch starts with an ADDED event for each existing object. With
--from, it replays the events after that revision. If the revision has been
compacted, the server responds with 410 Gone.

Events are rows too. This query returns those of kuberow watch pods --from 37:

  SELECT CASE version WHEN 1 THEN 'ADDED' WHEN 0 THEN 'DELETED' ELSE 'MODIFIED' END AS type, mod_revision, key
  FROM kv WHERE key LIKE '/registry/pods/default/%' AND mod_revision > 37 ORDER BY id`,
		Example: "  kuberow watch pods --from 37\n  kuberow watch pods --from 37 --to-now\n  kuberow watch deployment/web\n  kuberow watch pods -l app=web -o json",
		Args: func(c *cobra.Command, args []string) error {
			if len(args) == 0 || strings.Count(objectOf(args), "/") > 1 {
				return misuse(c, "expected one KIND or KIND/NAME, such as pods or pod/web-1")
			}
			if output != "" && output != "json" {
				return Usage("--output=%s: the only output format is json", output)
			}
			return nil
		},
		RunE: withDatabase(&dir, func(c *cobra.Command, db *sqlx.DB, args []string) (err error) {
			kind, name, _ := strings.Cut(objectOf(args), "/")
			if w.Resource, err = datadir.Kind(c.Context(), db, kind); err != nil {
				return err
			}
			if w.Client, err = clientOf(dir, "kuberow watch"); err != nil {
				return err
			}
			if all || !w.Resource.Namespaced {
				w.Namespace = ""
			}
			w.Name, w.Wire, w.Width = name, output == "json", screen.Of(c.OutOrStdout()).Width
			w.DB, w.Out, w.Notes = db, c.OutOrStdout(), c.ErrOrStderr()
			return w.Run(c.Context())
		}),
	}
	serverDir(c.Flags(), &dir)
	namespaced(c, &w.Namespace)
	c.Flags().BoolVarP(&all, "all-namespaces", "A", false, "Watch all namespaces")
	c.Flags().StringVarP(&w.Selector, "selector", "l", "", "Label selector, such as app=web")
	c.Flags().Int64Var(&w.From, "from", 0, "Replay the events after this revision")
	c.Flags().BoolVar(&w.ToNow, "to-now", false, "Exit after reaching the current revision")
	c.Flags().StringVarP(&output, "output", "o", "", "Output format; json prints events as the server sends them")
	return c
}
