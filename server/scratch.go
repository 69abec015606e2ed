package server

import (
	"context"
	"fmt"
	"log/slog"

	"kuberow/server/settings"
)

// ScratchConfig is a cluster that a tool starts for its own use. It has simulated pods and a free port, logs nothing,
// and does not sync its files. An empty dataDir is a temporary directory, which Stop removes.
//
// It opens no host ports, because concurrent clusters would compete for them, and a busy port would add events.
func ScratchConfig(dataDir string) Config {
	c := DefaultConfig()
	c.DataDir = dataDir
	c.Ephemeral = dataDir == ""
	c.UnsafeNoFsync = true
	c.SecurePort = 0
	c.ContainerRuntime = settings.Simulated
	c.Controllers = append(c.Controllers, "-host-ports")
	c.Logger = slog.New(slog.DiscardHandler)
	return c
}

// Settle waits until the controllers and nodes have reacted to every write after the revision since, and to their own
// writes. It does not wait for timers. It returns the revision up to which all writes have settled, even with an error.
func (c *Cluster) Settle(ctx context.Context, since int64) (int64, error) {
	for {
		// Revision 0 has no effects, so this waits only for controllers that were started again.
		if err := c.Settled(ctx, 0); err != nil {
			return since, fmt.Errorf("wait for the controllers to catch up: %w", err)
		}
		if err := c.nodesSettled(ctx); err != nil {
			return since, err
		}
		newest := c.store.Revision()
		if newest <= since {
			return since, nil
		}
		if err := c.settleOrigins(ctx, since, newest); err != nil {
			return since, err
		}
		since = newest
	}
}

// settleOrigins waits once for each origin of the writes in (since, last], which covers all writes that it caused.
// The newest write is not enough: it may be a heartbeat, which has no connection to the others.
func (c *Cluster) settleOrigins(ctx context.Context, since, last int64) error {
	const query = `SELECT max(revision) FROM request WHERE revision > ? AND revision <= ? GROUP BY origin ORDER BY 1`
	var revisions []int64
	if err := c.store.TableReader().SelectContext(ctx, &revisions, query, since, last); err != nil {
		return fmt.Errorf("find pending changes: %w", err)
	}
	for _, revision := range revisions {
		if err := c.Settled(ctx, revision); err != nil {
			return err
		}
	}
	return nil
}
