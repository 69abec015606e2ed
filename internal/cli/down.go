package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"kuberow/internal/base/screen"
	"kuberow/internal/datadir"
	"kuberow/internal/dockerhost"
	"kuberow/internal/server"
	"kuberow/sqlstore"
)

type downOptions struct {
	dir, cluster  string
	volumes, list bool

	current string // the ID of the cluster that is in dir now, if any
}

func downCommand() *cobra.Command {
	var o downOptions
	c := &cobra.Command{
		Use:   "down",
		Short: "Remove a stopped cluster's containers and network from Docker",
		Long: `Remove a stopped cluster's containers and network from Docker. This also works after the data directory
has been deleted, and covers earlier clusters in the same directory.

Each container first gets its stop signal, and is killed if it outlasts its pod's grace period, at most 2 minutes.
Ctrl-C stops waiting and kills nothing.

The data directory is not changed, so kuberow serve starts the pods again. The contents of PersistentVolumes are
kept unless you pass --volumes. A cluster that is no longer in its directory may only have been moved, so deleting
its data also requires --cluster. Container logs and emptyDir volumes are removed. In a copy of a data directory,
down removes nothing.`,
		Example: `  kuberow down                       # the cluster in .kuberow
  kuberow down --volumes             # also delete its persistent data
  kuberow down --list                # show every cluster on the engine
  kuberow down --cluster 3f9c01ab    # select one from that list`,
		Args: NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			given := c.Flags().Changed
			otherFlags := given("cluster") || given("data-dir") || o.volumes
			switch {
			case o.list && otherFlags:
				return misuse(c, "--list cannot be combined with other flags")
			case given("cluster") && given("data-dir"):
				return misuse(c, "use either --cluster or --data-dir")
			case given("cluster") && o.cluster == "" || o.dir == "":
				return misuse(c, "--cluster and --data-dir must not be empty")
			case !o.list && o.cluster == "" && hasRealNodes(c.Context(), o.dir):
				return errors.New("this cluster has real nodes; to remove its pods, run kubeadm reset on each machine")
			}
			return o.run(c.Context(), c.OutOrStdout())
		},
	}
	c.Flags().StringVar(&o.dir, "data-dir", server.DefaultConfig().DataDir, "Data directory; it does not have to exist")
	c.Flags().StringVar(&o.cluster, "cluster", "", "Select the cluster by its ID, or by the first 8 characters of it")
	c.Flags().BoolVar(&o.volumes, "volumes", false, "Also delete the contents of PersistentVolumes")
	c.Flags().BoolVar(&o.list, "list", false, "List the clusters on the engine and remove nothing")
	return c
}

func (o *downOptions) run(ctx context.Context, out io.Writer) error {
	engine, err := dockerhost.Connect(ctx)
	if err != nil {
		return err
	}
	defer engine.Close()
	all, err := engine.Clusters(ctx)
	if err != nil {
		return err
	}
	if o.list {
		return printClusters(out, all)
	}
	chosen, err := o.choose(ctx, all)
	if err != nil {
		return err
	}
	if len(chosen) == 0 {
		fmt.Fprintf(out, "Nothing to remove for %s.\n", o.dir)
		if len(all) == 0 {
			return nil
		}
		fmt.Fprintln(out, "To remove another cluster, run kuberow down --cluster ID:")
		return printClusters(out, all)
	}
	for _, c := range chosen {
		if isLocked(c) || engine.HasServer(ctx, c) {
			return fmt.Errorf("the server of cluster %s is running and would recreate its pods; stop it first", c.ID)
		}
	}
	for _, c := range chosen {
		if err := o.remove(ctx, engine, c, out); err != nil {
			return err
		}
	}
	if err := engine.PruneImages(ctx); err != nil { // another down may be removing the same images
		fmt.Fprintf(out, "Unused agent images may remain: %v\n", err)
	}
	return nil
}

// choose returns the clusters that the flags select.
func (o *downOptions) choose(ctx context.Context, all []*dockerhost.Cluster) (chosen []*dockerhost.Cluster, err error) {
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

// checkOwnership keeps a copy of a data directory from removing what belongs to the original.
func (o *downOptions) checkOwnership(ctx context.Context, dir string, c *dockerhost.Cluster) error {
	ownership, recorded := datadir.OwnershipOf(ctx, dir, c)
	recorded = screen.QuotePath(screen.Plain(recorded))
	switch {
	case ownership == datadir.Copied:
		return fmt.Errorf("%s is a copy of %s, which owns the cluster's containers and volumes; nothing was removed. "+
			"To remove the original's, run kuberow down --data-dir %[2]s", o.dir, recorded)
	case ownership == datadir.Displaced, ownership == datadir.Unverified && o.volumes:
		return fmt.Errorf("this cluster last ran in %s, and %s may be a copy; nothing was removed. "+
			"If no other directory needs the cluster, select it with --cluster %s", recorded, o.dir, c.ID)
	case !c.IsAt(dir): // a server may hold the new directory
		c.Locations = append(c.Locations, dockerhost.Location{Dir: dir})
		c.DataDir = cmp.Or(c.DataDir, dir)
	}
	return nil
}

func (o *downOptions) remove(ctx context.Context, e *dockerhost.Engine, c *dockerhost.Cluster, out io.Writer) error {
	// A moved data directory looks like a deleted one, so a former location is not enough to select data.
	withData := o.volumes && (o.cluster != "" || o.current == c.ID)
	volumes := len(c.PodVolumes)
	if withData {
		volumes += len(c.DataVolumes)
	}
	fmt.Fprintf(out, "Removing cluster %s (containers: %d, networks: %d, volumes: %d)\n",
		c.ID, len(c.Containers), len(c.Networks), volumes)
	if err := e.Remove(ctx, c.Owner, withData, dockerhost.PrintStops(out)); err != nil {
		if ctx.Err() != nil {
			return errors.New("interrupted; containers that have not stopped keep running. Run down again to finish")
		}
		return err
	}
	if !withData && len(c.DataVolumes) > 0 {
		if o.volumes {
			fmt.Fprintf(out, "This cluster is no longer in %s. If it was moved, it still needs its data.\n", o.dir)
		}
		fmt.Fprintf(out, "Kept persistent volumes: %d. To delete them, run kuberow down --cluster %s --volumes\n",
			len(c.DataVolumes), c.ID)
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

// isLocked reports whether a server of this cluster, and not of a successor, holds its data directory.
func isLocked(c *dockerhost.Cluster) bool {
	var members []string
	for _, l := range c.Locations {
		dirs, _ := datadir.MemberDirs(l.Dir) // HasServer covers a directory that cannot be read
		members = append(members, dirs...)
	}
	return slices.ContainsFunc(members, func(dir string) bool {
		if sqlstore.CheckUnlocked(filepath.Join(dir, "cluster.db")) == nil {
			return false
		}
		id, err := clusterIn(dir)
		return err != nil || id == c.ID
	})
}

func printClusters(out io.Writer, all []*dockerhost.Cluster) error {
	w := tabwriter.NewWriter(out, 0, 0, 3, ' ', 0)
	fmt.Fprintln(w, "ID\tRUNNING PODS\tCONTAINERS\tPERSISTENT VOLUMES\tDATA DIRECTORY")
	for _, c := range all {
		dir := screen.Plain(c.DataDir)
		if dir == "" {
			dir = "<unknown>"
		} else if id, err := clusterIn(c.DataDir); err == nil && id != c.ID {
			dir += " (deleted or moved)"
		}
		pods, _ := c.Running()
		fmt.Fprintf(w, "%s\t%d\t%d\t%d\t%s\n", c.ID, pods, len(c.Containers), len(c.DataVolumes), dir)
	}
	return w.Flush()
}
