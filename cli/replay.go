package cli

import (
	"context"
	"fmt"
	"io"
	"math"
	"os"
	"strings"

	"github.com/spf13/cobra"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"

	"kuberow/api/oldest"
	"kuberow/golden/replay"
	"kuberow/server"
)

func replayCommand() *cobra.Command {
	var kubeconfig, server, seed, version string
	var update bool
	var suite replaySuite
	c := &cobra.Command{
		Use:   "replay FILE|DIR...",
		Short: "Rerun recorded commands and report differences",
		Long: `Run the commands in a file, and compare their API requests and output with the recorded ones. To make such a file,
write each command after "$ " and run it with --update, or use kuberow wire --record.

One shell runs all commands, as in a terminal, starting in the file's directory. The cluster is new and simulated,
unless the file asks for real containers, or you pass --kubeconfig or --server.

The exit status is 1 if anything differs. Everything is compared except what the cluster chose, readings of the clock,
and what differed between runs. To find that, --update runs the commands three to six times, or once on a server of
your own. It leaves a file that passes unchanged, except to convert an older format.

A command that ends in &, such as a controller, runs until the end of the file.

To compare less, add a line such as "ignore field metadata.annotations.build" below a command.
kuberow docs wire-reference has the other rules.`,
		Example: `  kuberow replay --update chart.txt
  kuberow replay --case ha-values.yaml chart.txt
  kuberow replay --parallel 4 --junit junit.xml recordings`,
		Args: argCount(1, math.MaxInt, "expected at least one recording, as in: kuberow replay pods.txt"),
		RunE: func(c *cobra.Command, args []string) error {
			if seed != "" && (kubeconfig != "" || server != "") {
				return Usage("--deterministic starts a new cluster, so it cannot be combined with --kubeconfig or --server")
			}
			if version != "" && (kubeconfig != "" || server != "") {
				return Usage("--oldest-version needs a new cluster, so it cannot be combined with --kubeconfig or --server")
			}
			if _, err := oldest.Parse(version); err != nil && version != "" {
				return UsageError{err}
			}
			if strings.Join(strings.Fields(seed), " ") != seed {
				return Usage("--deterministic: a recording cannot store this seed; use one without tabs, line breaks or extra spaces")
			}
			if suite.parallel > 1 && (kubeconfig != "" || server != "") {
				return Usage("--parallel needs a new cluster for each file, so it cannot be combined with --kubeconfig or --server")
			}
			suite.update = update
			suite.replay = func(e *suiteEntry, out io.Writer, confirm func(string) bool) (bool, error) {
				p := replay.Replay{Env: os.Environ(), Update: update, Out: out, Seed: seed, Confirm: confirm}
				return replayFile(c.Context(), p, kubeconfig, server, version, e)
			}
			return suite.run(c, args)
		},
	}
	c.Flags().StringVar(&kubeconfig, "kubeconfig", "", "Path to the kubeconfig of the cluster to replay against (default: a new simulated cluster)")
	c.Flags().StringVar(&server, "server", "", "URL of the API server; credentials come from --kubeconfig or KUBECONFIG")
	c.Flags().StringVar(&seed, "deterministic", "",
		"Replay on a deterministic cluster with this seed, which --update stores (default: the recording's seed, if any)")
	c.Flags().StringVar(&version, "oldest-version", "", oldest.FlagHelp)
	c.Flags().BoolVar(&update, "update", false, "Record the current results, keeping comments, assertions and ignore rules")
	suite.addFlags(c)
	return c
}

// replayFile replays one recording or case, on clusters of its own unless the user chose a server.
// A use of what the oldest version lacks fails it too.
func replayFile(ctx context.Context, p replay.Replay, kubeconfig, address, version string, e *suiteEntry) (same bool, err error) {
	var tooNew oldest.Collector
	restoreHeapTarget := raiseHeapTarget()
	defer restoreHeapTarget()
	if kubeconfig != "" || address != "" {
		if p.Config, err = chosenCluster(kubeconfig, address); err != nil {
			return false, err
		}
	}
	p.Configure = func(config *server.Config) {
		config.OldestVersion = version
		config.TooNew = tooNew.Add
	}
	if e.cases != nil {
		same, err = p.Case(ctx, e.cases, e.caseName)
	} else {
		same, err = p.File(ctx, e.path)
	}
	lines := tooNew.Summarize(func(string) bool { return false })
	printTooNew(p.Out, "", version, lines)
	return same && len(lines) == 0, err
}

func chosenCluster(kubeconfig, address string) (*clientcmdapi.Config, error) {
	config, _, err := anyKubeconfig(kubeconfig)
	if err != nil {
		return nil, err
	}
	if address != "" {
		current := config.Contexts[config.CurrentContext]
		if current == nil || config.Clusters[current.Cluster] == nil {
			return nil, fmt.Errorf("--server=%s: no current context provides credentials and a CA; pass --kubeconfig", address)
		}
		config.Clusters[current.Cluster].Server = address
	}
	return config, nil
}
