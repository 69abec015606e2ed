package cli

import (
	"errors"
	"strings"
	"time"

	"github.com/jmoiron/sqlx"
	"github.com/spf13/cobra"

	"kuberow/internal/base/prepared"
	"kuberow/internal/base/screen"
	"kuberow/internal/model/importgaps"
	"kuberow/server/datadir"
	"kuberow/walkthrough/inspect/ripple"
)

func history() *cobra.Command {
	var dir, namespace, kind string
	var since time.Duration
	var diff, follow bool
	f := ripple.Filter{}
	c := &cobra.Command{
		Use: "history [KIND/NAME]", Short: "List changes, with their time, author and cause",
		Example: "  kuberow history deployment/web --diff\n  kuberow history --by scheduler --since 5m\n  kuberow history --by you -f",
		Args: func(c *cobra.Command, args []string) error {
			if len(args) == 0 {
				return nil
			}
			return oneObject(c, args)
		},
		RunE: followingDatabase(&dir, &follow, func(c *cobra.Command, db *sqlx.DB, args []string) (err error) {
			if len(args) > 0 {
				if f.Key, err = datadir.KeyOf(c.Context(), db, namespace, objectOf(args)); err != nil {
					return err
				}
			}
			if f.Resource, err = resourceOf(c.Context(), db, kind); err != nil {
				return err
			}
			if since != 0 {
				now, err := datadir.Now(c.Context(), dir) // requests carry the cluster's time, not the host's
				if err != nil {
					return err
				}
				f.Since = now.Add(-since)
			}
			scope := importgaps.All
			if len(args) > 0 {
				kind, _, _ = strings.Cut(objectOf(args), "/")
				scope = namespace
			}
			notices, err := historyNotices(c.Context(), db, kind, scope, f.Since)
			if err != nil {
				return err
			}
			printNotices(c, notices)
			return printHistory(c, db, f, diff, follow)
		}),
	}
	dataDir(c, &dir)
	namespaced(c, &namespace)
	c.Flags().StringVar(&f.By, "by", "", "Show only changes by this author: you, a user name or a controller")
	c.Flags().StringVar(&kind, "kind", "", "Show only this kind (default: all except Events and Leases)")
	c.Flags().DurationVar(&since, "since", 0, "Show only changes newer than this, such as 5m")
	c.Flags().IntVar(&f.Limit, "limit", 100, "Number of recent changes to show; -1 shows all")
	c.Flags().BoolVar(&diff, "diff", false, "Show old and new field values; only a terminal shortens them")
	c.Flags().BoolVarP(&follow, "follow", "f", false, "Keep printing new changes")
	return cleansUpOnBrokenPipe(c)
}

func printHistory(c *cobra.Command, db *sqlx.DB, f ripple.Filter, diff, follow bool) error {
	form := ripple.Form{Fields: diff, One: f.Key != "", Width: screen.Of(c.OutOrStdout()).Width}
	statements := prepared.On(db)
	defer statements.Close()
	// One more row than the default shows that there are earlier ones.
	hasDefaultLimit := !c.Flags().Changed("limit")
	if hasDefaultLimit {
		f.Limit++
	}
	for first := true; ; first = false {
		rows, err := ripple.Changes(c.Context(), db, f)
		if err != nil {
			return err
		}
		if hasDefaultLimit && len(rows) == f.Limit {
			rows = rows[1:]
			printNotices(c, []string{"earlier changes are not shown; add --limit -1, or a filter such as --by you"})
		}
		if first && len(rows) == 0 && !follow {
			return errors.New("no matching changes in the retained history; try kuberow history without filters")
		}
		if err := ripple.PrintChanges(c.Context(), statements, rows, form, c.OutOrStdout()); err != nil || !follow {
			return err
		}
		if len(rows) > 0 {
			f.After = rows[len(rows)-1].ID
		}
		f.Limit = -1
		select {
		case <-c.Context().Done():
			return nil
		case <-time.After(look):
		}
	}
}
