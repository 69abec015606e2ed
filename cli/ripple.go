package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strconv"

	"github.com/jmoiron/sqlx"
	"github.com/spf13/cobra"

	"kuberow/internal/base/screen"
	"kuberow/server/datadir"
	"kuberow/walkthrough/inspect/ripple"
)

func rippleCommand() *cobra.Command {
	var dir, namespace string
	var all, follow bool
	c := &cobra.Command{
		Use:   "ripple [REVISION | KIND/NAME]",
		Short: "Draw the writes that one command caused",
		Long: `Draw the writes that one command caused. By default, this is the last command
that changed the cluster. Pass a revision or an object to select the command
that led to it.

Time runs downward, and each writer has a column. Work moves to the right (●)
and status reports move back to the left (○). A line connects each write to its
cause. Similar writes with the same cause are shown together, but all are
counted. Repeated rounds, as in a rolling update, share one line (⋮).
The summary names a write that the API server refused.

With --follow, each later command is drawn once the controllers have finished
reacting to it.`,
		Example: "  kuberow ripple\n  kuberow ripple -f\n  kuberow ripple deployment/web\n  kuberow ripple 37",
		Args: func(c *cobra.Command, args []string) error {
			if len(args) > 1 {
				return oneObject(c, args)
			}
			return nil
		},
		RunE: followingDatabase(&dir, &follow, func(c *cobra.Command, db *sqlx.DB, args []string) error {
			origin, err := whichRipple(c.Context(), db, namespace, args)
			tell := func(rows []ripple.Row) error { return printRipple(c, db, rows, all) }
			if follow && (err == nil || errors.Is(err, ripple.ErrNobody)) {
				if err != nil {
					fmt.Fprintln(c.ErrOrStderr(), err)
				}
				return followRipples(c, dir, db, origin-1, tell)
			}
			if len(args) == 0 && (err == nil || errors.Is(err, ripple.ErrNobody)) {
				err = cmp.Or(noteLaterRefusal(c, db, origin), err)
			}
			if err != nil {
				return err
			}
			rows, err := ripple.Read(c.Context(), db, origin)
			if err != nil {
				return err
			}
			return tell(rows)
		}),
	}
	dataDir(c, &dir)
	namespaced(c, &namespace)
	c.Flags().BoolVar(&all, "all", false, "Print every line, including repeated rounds, and every refused write")
	c.Flags().BoolVarP(&follow, "follow", "f", false, "Keep drawing later commands")
	return cleansUpOnBrokenPipe(c)
}

// noteLaterRefusal keeps the last ripple from passing for that of a later command, which changed nothing.
func noteLaterRefusal(c *cobra.Command, db *sqlx.DB, origin int64) error {
	refusals, err := ripple.RefusedAfter(c.Context(), db, origin)
	for i := range refusals {
		text := fmt.Sprintf("The last %s changed nothing. %s", screen.Plain(refusals[i].Command), refusals[i].Sentence())
		c.PrintErrf("%s\n\n", screen.Wrap(text, "", screen.Of(c.ErrOrStderr()).Width))
	}
	return err
}

// printRipple fits it to a screen, with room for the sentence above, the sum below and the next prompt.
func printRipple(c *cobra.Command, db *sqlx.DB, rows []ripple.Row, all bool) error {
	on := screen.Of(c.OutOrStdout())
	o := ripple.Options{Width: on.Width, Color: on.Color}
	if all {
		r := ripple.Unroll(rows)
		refusals, err := ripple.Refusals(c.Context(), db, r.Origin)
		if err == nil {
			err = ripple.Print(c.Context(), db, r, o, c.OutOrStdout())
		}
		if err != nil {
			return err
		}
		return printRefusals(c.OutOrStdout(), refusals, 0)
	}
	if on.Terminal {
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
	if revision, err := strconv.ParseInt(args[0], 10, 64); err == nil && len(args) == 1 {
		return ripple.OriginOf(ctx, db, revision)
	}
	revision, err := datadir.NewestRevision(ctx, db, namespace, objectOf(args))
	if err != nil {
		return 0, err
	}
	return ripple.OriginOf(ctx, db, revision)
}
