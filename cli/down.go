package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"kuberow/docker"
	"kuberow/docker/dockerhost"
	"kuberow/internal/base/screen"
)

type downOptions struct {
	clusterChoice
	list bool
}

func downCommand() *cobra.Command {
	o := downOptions{clusterChoice: clusterChoice{command: "down", done: "removed"}}
	c := &cobra.Command{
		Use:   "down",
		Short: "Remove a stopped cluster's containers and network from Docker",
		Long: `Remove a stopped cluster's containers and network from Docker. This also works after the data directory
has been deleted, and covers earlier clusters in the same directory.

Each container first gets its stop signal, and is killed if it outlasts its pod's grace period, at most 2 minutes.
Ctrl-C stops waiting and kills nothing.

The data directory is not changed, so kuberow serve starts the pods again. The contents of PersistentVolumes are
kept, and so are exit codes, so that a Job that has finished does not run again. --volumes deletes both. A cluster
that is no longer in its directory may only have been moved, so deleting its data also requires --cluster. In a copy
of a data directory, down removes nothing.

Container logs and emptyDir volumes are removed. To keep them, use kuberow stop.`,
		Example: `  kuberow down
  kuberow down --volumes
  kuberow down --list`,
		Args: NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			given := c.Flags().Changed
			otherFlags := given("cluster") || given("data-dir") || o.volumes
			if o.list && otherFlags {
				return misuse(c, "--list cannot be combined with other flags")
			}
			if err := o.checkFlags(c); err != nil {
				return err
			}
			if !o.list && o.cluster == "" && hasRealNodes(c.Context(), o.dir) {
				return errors.New("this cluster has real nodes; to remove its pods, run kubeadm reset on each machine")
			}
			return o.run(c.Context(), c.OutOrStdout())
		},
	}
	o.addFlags(c)
	c.Flags().BoolVar(&o.volumes, "volumes", false, "Also delete the contents of PersistentVolumes, and exit codes")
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
	if err := checkNoServer(ctx, engine, chosen...); err != nil {
		return err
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

func (o *downOptions) remove(ctx context.Context, e *dockerhost.Engine, c *dockerhost.Cluster, out io.Writer) error {
	// A moved data directory looks like a deleted one, so a former location is not enough to select data.
	withData := o.volumes && (o.cluster != "" || o.current == c.ID)
	volumes := len(c.PodVolumes)
	if withData {
		volumes += len(c.Data())
	}
	fmt.Fprintf(out, "Removing cluster %s (containers: %d, networks: %d, volumes: %d)\n",
		c.ID, len(c.Containers), len(c.Networks), volumes)
	if !withData {
		if err := keepResults(ctx, e, c, out); err != nil {
			return o.explainInterrupt(ctx, err)
		}
	}
	if err := e.Remove(ctx, c.Owner, withData, dockerhost.PrintStops(out)); err != nil {
		return o.explainInterrupt(ctx, err)
	}
	left, err := e.Cluster(ctx, c.ID)
	if err != nil {
		return err
	}
	if n := len(left.Containers); n > 0 {
		fmt.Fprintf(out, "Docker could not remove every stopped container (left: %d). They do not affect the cluster.\n"+
			"To remove them, restart Docker and run kuberow down --cluster %s\n", n, c.ID)
	}
	o.printKept(out, left)
	return nil
}

// keepResults stops a cluster and records its exit codes, so that no pod that has finished runs again.
func keepResults(ctx context.Context, e *dockerhost.Engine, c *dockerhost.Cluster, out io.Writer) error {
	if err := stopCluster(ctx, e, c, out); err != nil {
		return err
	}
	if err := docker.KeepExits(ctx, e.Client, c.ID); err != nil {
		return fmt.Errorf("%w; the containers were stopped, but not removed", err)
	}
	return nil
}

func (o *downOptions) printKept(out io.Writer, c *dockerhost.Cluster) {
	var kept []string
	if n := len(c.DataVolumes); n > 0 {
		kept = append(kept, fmt.Sprint("persistent volumes: ", n))
	}
	if n := len(c.ExitVolumes); n > 0 {
		kept = append(kept, fmt.Sprint("exit codes: ", n))
	}
	if kept == nil {
		return
	}
	if o.volumes {
		fmt.Fprintf(out, "This cluster is no longer in %s. If it was moved, it still needs its data.\n", o.dir)
	}
	fmt.Fprintf(out, "Kept %s. To delete them, run kuberow down --cluster %s --volumes\n",
		strings.Join(kept, ", "), c.ID)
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
