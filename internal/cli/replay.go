package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"kuberow/internal/base/screen"
	"kuberow/internal/metrics"
	"kuberow/internal/server"
	"kuberow/internal/simulation/nodeos"
	"kuberow/walkthrough/wire"
)

func replay() *cobra.Command {
	var kubeconfig, server, seed string
	var update, strict bool
	c := &cobra.Command{
		Use:   "replay FILE...",
		Short: "Rerun recorded commands and report differences",
		Long: `Run the commands in recordings made by kuberow wire --record, and compare their requests, responses and output.
Commands run in the recording's directory. Each recording gets a new simulated cluster, unless you pass --kubeconfig
or --server. The exit status is 1 if anything differs. Only --update changes a recording.

A write that is not in the recording, or that has an added field, is a difference. Additional reads and output are not.
Of a poll or retry, only the last attempt is compared. A recording without a format line has format 1, which allows
unrecorded writes and added fields unless you pass --strict.

A command that ends in &, such as a controller, runs until the end of the file. After each command, replay waits until
it stops writing, and compares its last write to each object. A hot loop fails the replay.

To exclude something, add one of these lines directly below its "$" command, or above the first command for the whole
file. * matches any text, and --update keeps the lines.

  ignore request POST */events
  ignore response GET /api/v1/namespaces/*/pods
  ignore field metadata.annotations.build
  ignore field status in PUT */deployments/web
  ignore output Retrying*
  ignore order`,
		Example: `  kuberow replay pods.txt
  kuberow replay --strict recordings/*.txt
  kuberow replay --update --deterministic one operator.txt
  kuberow replay --kubeconfig test.kubeconfig pods.txt`,
		Args: argCount(1, math.MaxInt, "expected at least one recording, as in: kuberow replay pods.txt"),
		RunE: func(c *cobra.Command, args []string) error {
			if seed != "" && (kubeconfig != "" || server != "") {
				return Usage("--deterministic starts a new cluster, so it cannot be combined with --kubeconfig or --server")
			}
			if strings.Join(strings.Fields(seed), " ") != seed {
				return Usage("--deterministic: a recording cannot store this seed; use one without tabs, line breaks or extra spaces")
			}
			p := wire.Replay{Env: os.Environ(), Update: update, Strict: strict, Out: c.OutOrStdout(), Seed: seed}
			var failed []string
			for _, path := range args {
				if len(args) > 1 {
					fmt.Fprintf(p.Out, "=== %s\n", screen.Plain(path))
				}
				same, err := replayFile(c.Context(), p, kubeconfig, server, path)
				if c.Context().Err() != nil {
					return ExitStatus(130) // err would only say which step noticed the interrupt
				}
				if err != nil && len(args) == 1 {
					return err
				}
				if err != nil {
					fmt.Fprintf(c.ErrOrStderr(), "kuberow: %s\n", screen.Plain(err.Error()))
				}
				if !same {
					failed = append(failed, screen.Plain(path))
				}
			}
			switch {
			case len(failed) == 0:
				return nil
			case len(args) == 1:
				return ExitStatus(1)
			}
			return fmt.Errorf("%d of %d recordings failed: %s", len(failed), len(args), strings.Join(failed, ", "))
		},
	}
	c.Flags().StringVar(&kubeconfig, "kubeconfig", "", "Path to the kubeconfig of the cluster to replay against (default: a new simulated cluster)")
	c.Flags().StringVar(&server, "server", "", "URL of the API server; credentials come from --kubeconfig or KUBECONFIG")
	c.Flags().StringVar(&seed, "deterministic", "",
		"Replay on a deterministic cluster with this seed, which --update stores (default: the recording's seed, if any)")
	c.Flags().BoolVar(&strict, "strict", false, "Fail on unrecorded writes and added fields even in a format 1 recording")
	c.Flags().BoolVar(&update, "update", false, "Rewrite the recordings with the current results, keeping comments and ignore rules")
	return c
}

// replayFile replays one recording, on a cluster of its own unless the user chose a server.
func replayFile(ctx context.Context, p wire.Replay, kubeconfig, address, path string) (same bool, err error) {
	if kubeconfig != "" || address != "" {
		if p.Config, _, err = anyKubeconfig(kubeconfig); err != nil {
			return false, err
		}
		if address != "" {
			current := p.Config.Contexts[p.Config.CurrentContext]
			if current == nil || p.Config.Clusters[current.Cluster] == nil {
				return false, fmt.Errorf("--server=%s: no current context provides credentials and a CA; pass --kubeconfig", address)
			}
			p.Config.Clusters[current.Cluster].Server = address
		}
		return p.File(ctx, path)
	}
	c := server.DefaultConfig()
	c.Ephemeral = true
	c.SecurePort = 0
	c.ContainerRuntime = "simulated"
	c.Logger = slog.New(slog.DiscardHandler)
	c.Controllers = append(c.Controllers, "-host-ports") // a busy port would add events
	if !p.Update && wire.HasFirstFormat(path) {          // recorded on a cluster without these
		c.Controllers = append(c.Controllers, "-"+metrics.Name, "-service-lb", "-ingress")
		c.InertPods = true
	}
	if c.PodSimulation, err = wire.PodSimulation(path); err != nil {
		return false, err
	}
	if words := strings.Fields(c.PodSimulation); words[0] == nodeos.Setting {
		c.AddOns = len(words) > 1
		if len(words) > 2 {
			c.NodeNames = strings.Split(words[2], ",")
		}
		c.SystemPods = true
		c.PodSimulation = server.SimulateFull
	}
	if c.Deterministic, err = wire.Seed(path); err != nil {
		return false, err
	}
	c.Deterministic = cmp.Or(p.Seed, c.Deterministic)
	running, err := server.Start(ctx, c)
	if err != nil {
		return false, err
	}
	defer func() { err = errors.Join(err, running.Stop()) }()
	settled := int64(0)
	p.Settled = func(ctx context.Context) error {
		if err := running.NodesSettled(ctx); err != nil {
			return err
		}
		for ; settled < running.Store().Revision(); settled++ {
			if err := running.Settled(ctx, settled+1); err != nil {
				return err
			}
		}
		return nil
	}
	if p.Config, _, err = anyKubeconfig(running.Kubeconfig()); err != nil {
		return false, err
	}
	return p.File(ctx, path)
}
