package cli

import (
	"context"
	"time"

	"github.com/jmoiron/sqlx"
	"github.com/spf13/cobra"

	"kuberow/server/datadir"
)

// followingDatabase is withDatabase for a command with --follow, which starts over if the database is replaced.
func followingDatabase(dir *string, follow *bool, run func(*cobra.Command, *sqlx.DB, []string) error) handler {
	return func(c *cobra.Command, args []string) error {
		if !*follow {
			return withDatabase(dir, run)(c, args)
		}
		ctx := c.Context()
		defer c.SetContext(ctx)
		viewer, err := datadir.OpenDirViewer(ctx, *dir)
		if err != nil {
			return err
		}
		for viewer != nil {
			reading, stop := context.WithCancel(ctx)
			go stopWhenReplaced(reading, viewer, stop)
			c.SetContext(reading)
			err := run(c, viewer.DB, args)
			stop()
			replaced := viewer.Check(ctx)
			if replaced == nil || ctx.Err() != nil {
				_ = viewer.Close() // it has only read
				return err
			}
			viewer = viewer.Reopen(ctx, replaced, c.ErrOrStderr())
		}
		return nil
	}
}

func stopWhenReplaced(ctx context.Context, viewer *datadir.Viewer, stop context.CancelFunc) {
	defer stop()
	for viewer.Check(ctx) == nil {
		select {
		case <-ctx.Done():
			return
		case <-time.After(look):
		}
	}
}
