package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"kuberow/docker/dockerhost"
	"kuberow/internal/base/screen"
	"kuberow/server"
	"kuberow/server/datadir"
	"kuberow/sqlstore"
)

// clusterChoice selects the clusters on a Docker engine that stop or down acts on.
type clusterChoice struct {
	command, done string // for messages, such as "down" and "removed"
	dir, cluster  string
	volumes       bool // data will be deleted, so the choice must be certain

	current string // the ID of the cluster that is in dir now, if any
}

func (o *clusterChoice) addFlags(c *cobra.Command) {
	c.Flags().StringVar(&o.dir, "data-dir", server.DefaultConfig().DataDir, "Data directory; it does not have to exist")
	c.Flags().StringVar(&o.cluster, "cluster", "", "Select the cluster by its ID, or by the first 8 characters of it")
}

func (o *clusterChoice) checkFlags(c *cobra.Command) error {
	given := c.Flags().Changed
	switch {
	case given("cluster") && given("data-dir"):
		return misuse(c, "use either --cluster or --data-dir")
	case given("cluster") && o.cluster == "" || o.dir == "":
		return misuse(c, "--cluster and --data-dir must not be empty")
	}
	return nil
}

// choose returns the clusters that the flags select.
func (o *clusterChoice) choose(
	ctx context.Context, all []*dockerhost.Cluster,
) (chosen []*dockerhost.Cluster, err error) {
	if o.cluster != "" {
		for _, c := range all {
			if c.ID == o.cluster || c.Name() == "kuberow-"+strings.TrimPrefix(o.cluster, "kuberow-") {
				chosen = append(chosen, c)
			}
		}
		if len(chosen) != 1 {
			return nil, fmt.Errorf("%d clusters have the ID %q; see kuberow down --list", len(chosen), o.cluster)
		}
		return chosen, nil
	}
	dir := dockerhost.CanonicalDir(o.dir)
	o.current, err = clusterIn(o.dir)
	for _, c := range all {
		if c.ID == o.current {
			if err := o.checkOwnership(ctx, dir, c); err != nil {
				return nil, err
			}
		}
		if c.ID == o.current || c.IsAt(dir) {
			chosen = append(chosen, c)
		}
	}
	// Labels can stand in for a damaged database, but they do not distinguish its data from a predecessor's.
	if err != nil && (len(chosen) == 0 || o.volumes) {
		return nil, fmt.Errorf("%w; to select the cluster by ID, see kuberow down --list", err)
	}
	return chosen, nil
}

// checkOwnership keeps a copy of a data directory from changing what belongs to the original.
func (o *clusterChoice) checkOwnership(ctx context.Context, dir string, c *dockerhost.Cluster) error {
	ownership, recorded := datadir.OwnershipOf(ctx, dir, c)
	recorded = screen.QuotePath(screen.Plain(recorded))
	switch {
	case ownership == datadir.Copied:
		return fmt.Errorf("%s is a copy of %s, which owns the cluster's containers and volumes; nothing was %s. "+
			"For the original, run kuberow %s --data-dir %[2]s", o.dir, recorded, o.done, o.command)
	case ownership == datadir.Displaced, ownership == datadir.Unverified && o.volumes:
		return fmt.Errorf("this cluster last ran in %s, and %s may be a copy; nothing was %s. "+
			"If no other directory needs the cluster, select it with --cluster %s", recorded, o.dir, o.done, c.ID)
	case !c.IsAt(dir): // a server may hold the new directory
		c.Locations = append(c.Locations, dockerhost.Location{Dir: dir})
		c.DataDir = cmp.Or(c.DataDir, dir)
	}
	return nil
}

// clusterIn returns the ID of the cluster in dir, or "" if there is none.
func clusterIn(dir string) (string, error) {
	if _, err := os.Stat(filepath.Join(datadir.FirstDir(dir), "cluster.db")); errors.Is(err, fs.ErrNotExist) {
		return "", nil
	}
	label, err := datadir.DockerLabel(dir)
	return strings.TrimPrefix(label, dockerhost.LabelCluster+"="), err
}

// checkNoServer returns an error unless the clusters' servers are known to have stopped.
func checkNoServer(ctx context.Context, engine *dockerhost.Engine, clusters ...*dockerhost.Cluster) error {
	for _, c := range clusters {
		switch err := checkLocks(c); {
		case sqlstore.CodeOf(err) == sqlstore.CodeLocked || engine.HasServer(ctx, c):
			return fmt.Errorf("the server of cluster %s is running and would recreate its pods; stop it first", c.ID)
		case err != nil:
			return fmt.Errorf("the server of cluster %s may be running: %w", c.ID, err)
		}
	}
	return nil
}

// checkLocks returns an error if a server of this cluster, and not of a successor, may hold a data directory.
func checkLocks(c *dockerhost.Cluster) error {
	for _, l := range c.Locations {
		members, _ := datadir.MemberDirs(l.Dir) // HasServer covers a directory that cannot be read
		for _, dir := range members {
			held := sqlstore.CheckUnlocked(filepath.Join(dir, "cluster.db"))
			if held == nil {
				continue
			}
			if id, err := clusterIn(dir); err != nil || id == c.ID {
				return held
			}
		}
	}
	return nil
}
