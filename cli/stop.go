package cli

import (
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"kuberow/docker/dockerhost"
	"kuberow/server/datadir"
	"kuberow/server/settings"
)

type stopOptions struct{ clusterChoice }

func stopCommand() *cobra.Command {
	o := stopOptions{clusterChoice{command: "stop", done: "stopped"}}
	c := &cobra.Command{
		Use:   "stop",
		Short: "Stop the Docker containers of pods (to stop the server, press Ctrl-C)",
		Long: `Stop a cluster's containers on Docker, and keep their logs and files. Stop the server first, with Ctrl-C.

Each container gets its stop signal, and is killed if it outlasts its pod's grace period, at most 2 minutes.
Ctrl-C stops waiting and kills nothing.

kuberow serve restarts the pods as their restartPolicy allows, with the contents of their volumes, including emptyDir
volumes on disk. A Job that has finished does not run again. To remove the containers, use kuberow down.`,
		Example: `  kuberow stop
  kuberow stop --cluster 3f9c01ab`,
		Args: NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			if err := o.checkFlags(c); err != nil {
				return err
			}
			return o.run(c.Context(), c.OutOrStdout())
		},
	}
	o.addFlags(c)
	return c
}

func (o *stopOptions) run(ctx context.Context, out io.Writer) error {
	if o.cluster == "" && hasRealNodes(ctx, o.dir) {
		return errors.New("this cluster has real nodes; to stop its pods, shut down each machine")
	}
	if o.cluster == "" && isOnlySimulated(ctx, o.dir) {
		fmt.Fprintf(out, "Nothing to stop: the pods of %s are simulated, and stop with their server.\n", o.dir)
		return nil
	}
	engine, err := dockerhost.Connect(ctx)
	if err != nil {
		return err
	}
	defer engine.Close()
	all, err := engine.Clusters(ctx)
	if err != nil {
		return err
	}
	chosen, err := o.choose(ctx, all)
	if err != nil {
		return err
	}
	if len(chosen) == 0 {
		fmt.Fprintf(out, "Nothing to stop for %s on this engine. To see its clusters, run kuberow down --list\n", o.dir)
	}
	if err := checkNoServer(ctx, engine, chosen...); err != nil {
		return err
	}
	for _, c := range chosen {
		if err := stopCluster(ctx, engine, c, out); err != nil {
			return o.explainInterrupt(ctx, err)
		}
		fmt.Fprintf(out, "Cluster %s is stopped. Its pods restart with its server.\n", c.ID)
	}
	return nil
}

// isOnlySimulated reports whether the cluster in dir is known to have no containers on any engine.
func isOnlySimulated(ctx context.Context, dir string) bool {
	db, err := datadir.OpenToRead(dir)
	if err != nil {
		return false
	}
	defer db.Close()
	stored, err := settings.Read(ctx, db)
	return err == nil && stored.Runtime.Name == settings.Simulated && stored.Runtime.Cluster == ""
}

// stopCluster returns once no container of the cluster runs. It looks again after each round, because the engine may
// finish a start that a killed server had requested, and a new server may start during the wait.
func stopCluster(ctx context.Context, engine *dockerhost.Engine, c *dockerhost.Cluster, out io.Writer) error {
	const rounds = 5
	for range rounds {
		if err := engine.Stop(ctx, c, dockerhost.PrintStops(out)); err != nil {
			return err
		}
		now, err := engine.Cluster(ctx, c.ID)
		if err != nil {
			return err
		}
		c.Containers = now.Containers
		if err := checkNoServer(ctx, engine, c); err != nil {
			return err
		}
		if _, running := c.Running(); running == 0 {
			return nil
		}
	}
	return fmt.Errorf("the containers of cluster %s keep being restarted; stop its server", c.ID)
}

// explainInterrupt replaces an error that Ctrl-C has caused.
func (o *clusterChoice) explainInterrupt(ctx context.Context, err error) error {
	if ctx.Err() == nil {
		return err
	}
	return fmt.Errorf("interrupted; containers that have not stopped keep running. Run %s again to finish", o.command)
}
