package cli

import (
	"cmp"
	"fmt"
	"strings"
	"time"
	"unicode"

	"github.com/jmoiron/sqlx"
	"github.com/spf13/cobra"

	"kuberow/internal/model/importgaps"
	"kuberow/server/datadir"
	"kuberow/walkthrough/inspect/ripple"
)

func diff() *cobra.Command {
	var dir, namespace, kind string
	c := &cobra.Command{
		Use:   "diff FROM [TO] [KIND[/NAME]]",
		Short: "Show what changed between two revisions",
		Long: `Show the objects and fields that differ between FROM and TO. TO defaults to the
newest revision. Events and Leases are omitted unless you name them.

FROM and TO are each ` + moments + `.`,
		Example: "  kuberow diff -5m\n  kuberow diff 37 52 pods\n  kuberow diff 37 deployment/web",
		RunE: func(c *cobra.Command, args []string) error {
			points, object := splitDiffArgs(args)
			if len(points) < 1 || len(points) > 2 || strings.Count(object, "/") > 1 {
				return misuse(c, "expected one or two revisions or times, and at most one KIND or KIND/NAME")
			}
			if object != "" && kind != "" {
				return misuse(c, "use either --kind or %q, not both", object)
			}
			named := strings.Contains(object, "/")
			if !named && c.Flags().Changed("namespace") {
				return misuse(c, "--namespace applies only to KIND/NAME")
			}
			ctx := c.Context()
			db, err := datadir.OpenToRead(dir)
			if err != nil {
				return err
			}
			defer db.Close()
			between, periods, err := diffRevisions(c, db, points)
			if err != nil {
				return err
			}
			if err := warnOfGaps(c, db, periods...); err != nil {
				return err
			}
			if named {
				key, err := datadir.KeyInHistory(ctx, db, namespace, object)
				if err != nil {
					return err
				}
				return ripple.PrintObjectDiff(ctx, db, between[0], between[1], key, c.OutOrStdout())
			}
			resource, err := resourceOf(ctx, db, cmp.Or(object, kind))
			if err != nil {
				return err
			}
			return ripple.PrintDiff(ctx, db, between[0], between[1], resource, c.OutOrStdout())
		},
	}
	dataDir(c, &dir)
	namespaced(c, &namespace)
	c.Flags().StringVar(&kind, "kind", "", "Show only objects of this kind")
	return takesMoments(cleansUpOnBrokenPipe(c))
}

// splitDiffArgs separates revisions and times from the object after them, whose kind starts with a letter.
func splitDiffArgs(args []string) (points []string, object string) {
	for i, arg := range args {
		if i > 0 && arg != "now" && strings.IndexFunc(arg, unicode.IsLetter) == 0 {
			return args[:i], objectOf(args[i:])
		}
	}
	return args, ""
}

// diffRevisions resolves one or two points in history, as revisions and as times. The second defaults to the newest
// revision, which is read last so that it is never older than the first.
func diffRevisions(
	c *cobra.Command, db *sqlx.DB, points []string,
) (between [2]int64, times []importgaps.Period, err error) {
	for i, text := range points {
		m, err := momentIn(c, db, text)
		if err != nil {
			return between, nil, err
		}
		between[i] = m.Revision
		times = append(times, importgaps.Period{From: m.Wanted, To: m.Wanted})
	}
	if len(points) == 1 {
		if err := db.GetContext(c.Context(), &between[1], `SELECT current_revision FROM store`); err != nil {
			return between, nil, fmt.Errorf("read the newest revision: %w", err)
		}
		now := time.Now()
		times = append(times, importgaps.Period{From: now, To: now})
	}
	return between, times, nil
}
