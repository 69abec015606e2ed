package cli

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strconv"
	"time"

	"github.com/jmoiron/sqlx"
	"github.com/spf13/cobra"

	"kuberow/golden/cluster"
	"kuberow/walkthrough/ripple"
	"kuberow/walkthrough/screen"
)

// The commands that read the file. They work beside a running server and without one.

func rippleCommand() *cobra.Command {
	var dir, namespace string
	var all, follow bool
	c := &cobra.Command{
		Use:   "ripple [REVISION | KIND/NAME]",
		Short: "draw what a command line caused: every row, and which row it answered",
		Long: `Draw what a command line caused. Without an argument it is the last one that wrote; a revision or an object names the one that it belongs to.

Time runs down. Each writer has a column: work runs to the right (●), news comes back to the left (○), and the stroke to a dot begins at
the row that it answers. Rows that did the same for the same reason are one line. All rows are counted.

With -f it goes on with each later command line, once that one has settled: nothing is left to do, but for what only time will bring.`,
		Example: "  kuberow ripple\n  kuberow ripple -f\n  kuberow ripple deployment/web\n  kuberow ripple 37",
		Args: func(c *cobra.Command, args []string) error {
			if len(args) > 1 {
				return Usage("ripple takes one revision or KIND/NAME, and got %d arguments; see kuberow ripple --help", len(args))
			}
			return nil
		},
		RunE: func(c *cobra.Command, args []string) error {
			db, err := cluster.OpenToRead(dir)
			if err != nil {
				return err
			}
			defer db.Close()
			origin, err := whichRipple(c.Context(), db, namespace, args)
			tell := func(rows []ripple.Row) error { return printRipple(c, db, rows, all) }
			if follow && (err == nil || errors.Is(err, ripple.ErrNobody)) {
				if err != nil {
					fmt.Fprintln(c.ErrOrStderr(), err)
				}
				return followRipples(c, dir, db, origin-1, tell)
			}
			if err != nil {
				return err
			}
			rows, err := ripple.Read(c.Context(), db, origin)
			if err != nil {
				return err
			}
			return tell(rows)
		},
	}
	dataDir(c, &dir)
	namespaced(c, &namespace)
	c.Flags().BoolVar(&all, "all", false, "print all lines, not only a screen of them")
	c.Flags().BoolVarP(&follow, "follow", "f", false, "go on with each later command line")
	return c
}

// printRipple fits it to a screen, with room for the sentence above, the sum below and the next prompt.
func printRipple(c *cobra.Command, db *sqlx.DB, rows []ripple.Row, all bool) error {
	on := screen.Of(os.Stdout)
	o := ripple.Options{Width: on.Width, Color: on.Color}
	if on.Terminal && !all {
		o.Lines = max(on.Height-6, 18)
	}
	return ripple.Print(c.Context(), db, ripple.Fold(rows), o, c.OutOrStdout())
}

// followRipples tells of each command line after a revision, with an empty line between two.
func followRipples(c *cobra.Command, dir string, db *sqlx.DB, after int64, tell func([]ripple.Row) error) error {
	first := true
	f := ripple.Follower{
		DB: db, Pause: look,
		Settled: func(ctx context.Context, revision int64) (bool, error) { return hasSettled(ctx, dir, revision) },
		Tell: func(rows []ripple.Row) error {
			if !first {
				fmt.Fprintln(c.OutOrStdout())
			}
			first = false
			return tell(rows)
		},
	}
	return f.Follow(c.Context(), after)
}

// whichRipple finds the origin that the argument means.
func whichRipple(ctx context.Context, db *sqlx.DB, namespace string, args []string) (int64, error) {
	if len(args) == 0 {
		return ripple.Newest(ctx, db)
	}
	if revision, err := strconv.ParseInt(args[0], 10, 64); err == nil {
		return ripple.OriginOf(ctx, db, revision)
	}
	revision, err := cluster.NewestRevision(ctx, db, namespace, args[0])
	if err != nil {
		return 0, err
	}
	return ripple.OriginOf(ctx, db, revision)
}

func check() *cobra.Command {
	var dir string
	c := &cobra.Command{
		Use: "check", Short: "check that cluster.db keeps its invariants", Args: NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			return cluster.Check(c.Context(), dir, c.OutOrStdout())
		},
	}
	dataDir(c, &dir)
	return c
}

func why() *cobra.Command {
	var dir, namespace string
	c := &cobra.Command{
		Use: "why KIND/NAME", Short: "print why an object exists, or why it is gone: the chain of causes, back to the request that began it",
		Example: "  kuberow why pod/web-5d8f7c-x2x4k",
		Args:    oneObject,
		RunE: func(c *cobra.Command, args []string) error {
			db, err := cluster.OpenToRead(dir)
			if err != nil {
				return err
			}
			defer db.Close()
			key, err := cluster.KeyOf(c.Context(), db, namespace, args[0])
			if err != nil {
				return err
			}
			chain, err := ripple.Why(c.Context(), db, key)
			if err == nil && len(chain) == 0 {
				err = fmt.Errorf("there never was a %s, or compaction has removed what is known of it: look with kubectl get, and give its namespace with -n", args[0])
			}
			if err != nil {
				return err
			}
			return ripple.PrintWhy(chain, screen.Of(os.Stdout).Width, c.OutOrStdout())
		},
	}
	dataDir(c, &dir)
	namespaced(c, &namespace)
	return c
}

func history() *cobra.Command {
	var dir, namespace, kind string
	var since time.Duration
	var diff, follow bool
	f := ripple.Filter{}
	c := &cobra.Command{
		Use: "history [KIND/NAME]", Short: "print the changes that are kept, of one object or of all: when, who, what and why",
		Example: "  kuberow history deployment/web --diff\n  kuberow history --by scheduler --since 5m\n  kuberow history --by you -f",
		Args: func(c *cobra.Command, args []string) error {
			if len(args) == 0 {
				return nil
			}
			return oneObject(c, args)
		},
		RunE: func(c *cobra.Command, args []string) error {
			db, err := cluster.OpenToRead(dir)
			if err != nil {
				return err
			}
			defer db.Close()
			if len(args) > 0 {
				if f.Key, err = cluster.KeyOf(c.Context(), db, namespace, args[0]); err != nil {
					return err
				}
			}
			if f.Resource, err = resourceOf(c.Context(), db, kind); err != nil {
				return err
			}
			if since != 0 {
				f.Since = time.Now().Add(-since)
			}
			return printHistory(c, db, f, diff, follow)
		},
	}
	dataDir(c, &dir)
	namespaced(c, &namespace)
	c.Flags().StringVar(&f.By, "by", "", "only what this one wrote: you, a user, scheduler, deployment-controller, ...")
	c.Flags().StringVar(&kind, "kind", "", "only objects of this kind; events and leases are left out unless they are asked for")
	c.Flags().DurationVar(&since, "since", 0, "only the last so long: 5m")
	c.Flags().IntVar(&f.Limit, "limit", 100, "the newest so many; -1 for all")
	c.Flags().BoolVar(&diff, "diff", false, "print every field that changed, with both values; into a pipe they are whole")
	c.Flags().BoolVarP(&follow, "follow", "f", false, "go on with what happens")
	return c
}

func printHistory(c *cobra.Command, db *sqlx.DB, f ripple.Filter, diff, follow bool) error {
	form := ripple.Form{Fields: diff, One: f.Key != "", Width: screen.Of(os.Stdout).Width}
	for first := true; ; first = false {
		rows, err := ripple.Changes(c.Context(), db, f)
		if err != nil {
			return err
		}
		if first && len(rows) == 0 && !follow {
			return errors.New("no change that is kept is such: it never was, or compaction has removed it; kuberow history alone shows the newest")
		}
		if err := ripple.PrintChanges(c.Context(), db, rows, form, c.OutOrStdout()); err != nil || !follow {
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
