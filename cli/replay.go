package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/spf13/cobra"

	"kuberow/api/oldest"
	"kuberow/golden/wire"
	"kuberow/internal/base/screen"
	"kuberow/internal/model/nodeos"
	"kuberow/server"
	"kuberow/server/datadir"
	"kuberow/server/metrics"
	"kuberow/walkthrough/inspect/diagnose"
)

func replay() *cobra.Command {
	var kubeconfig, server, seed, version string
	var update, strict bool
	var suite replaySuite
	c := &cobra.Command{
		Use:   "replay FILE|DIR...",
		Short: "Rerun recorded commands and report differences",
		Long: `Run the commands in a file, and compare their API requests and output with the recorded ones. To make such a file,
write one command per line after "$ " and run it with --update, or use kuberow wire --record.

Each line runs with sh, in the file's directory. If a line of a new file ends in cd, export or an assignment, the lines
share their shell, as in a terminal. The cluster is new and simulated, unless you pass --kubeconfig or --server.

The exit status is 1 if anything differs. Everything is compared except what the cluster chose, readings of the clock,
and what differed between runs. To find that, --update runs the commands three to six times, or once on a server of
your own. It leaves a file that passes unchanged. Files of older formats keep their rules; see kuberow docs upgrading.

A command that ends in &, such as a controller, runs until the end of the file. After each command, replay waits until
it stops writing, and compares its last write to each object. A hot loop fails the replay.

To exclude something, add one of these lines directly below its "$" command, or above the first command for the whole
file. * matches any text, and --update keeps the lines.

  ignore request POST */events
  ignore response GET /api/v1/namespaces/*/pods
  ignore field metadata.annotations.build
  ignore field status in PUT */deployments/web
  ignore output Retrying*
  ignore order
  ignore from shared.rules`,
		Example: `  kuberow replay --update chart.txt
  kuberow replay --parallel 4 --junit junit.xml recordings
  kuberow replay --update --deterministic one operator.txt
  kuberow replay --kubeconfig test.kubeconfig pods.txt`,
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
			suite.replay = func(path string, out io.Writer, confirm func(string) bool) (bool, error) {
				p := wire.Replay{Env: os.Environ(), Update: update, Strict: strict, Out: out, Seed: seed, Confirm: confirm}
				return replayFile(c.Context(), p, kubeconfig, server, version, path)
			}
			return suite.run(c, args)
		},
	}
	c.Flags().StringVar(&kubeconfig, "kubeconfig", "", "Path to the kubeconfig of the cluster to replay against (default: a new simulated cluster)")
	c.Flags().StringVar(&server, "server", "", "URL of the API server; credentials come from --kubeconfig or KUBECONFIG")
	c.Flags().StringVar(&seed, "deterministic", "",
		"Replay on a deterministic cluster with this seed, which --update stores (default: the recording's seed, if any)")
	c.Flags().StringVar(&version, "oldest-version", "", oldest.FlagHelp)
	c.Flags().BoolVar(&strict, "strict", false, "Fail on unrecorded writes and added fields even in a format 1 recording")
	c.Flags().BoolVar(&update, "update", false, "Record the current results, keeping comments, assertions and ignore rules")
	suite.addFlags(c)
	return c
}

// replayFile replays one recording, on clusters of its own unless the user chose a server.
// A use of what the oldest version lacks fails it too.
func replayFile(ctx context.Context, p wire.Replay, kubeconfig, address, version, path string) (same bool, err error) {
	var tooNew oldest.Collector
	restoreHeapTarget := raiseHeapTarget()
	defer restoreHeapTarget()
	p.Connect = func(ctx context.Context, format int) (*wire.Cluster, error) {
		if kubeconfig != "" || address != "" {
			return chosenCluster(kubeconfig, address)
		}
		config, err := replayConfig(&p, path, format)
		if err != nil {
			return nil, err
		}
		config.OldestVersion = version
		config.TooNew = tooNew.Add
		return disposableCluster(ctx, config, format)
	}
	same, err = p.File(ctx, path)
	lines := tooNew.Summarize(func(string) bool { return false })
	printTooNew(p.Out, "", version, lines)
	return same && len(lines) == 0, err
}

func chosenCluster(kubeconfig, address string) (*wire.Cluster, error) {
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
	return &wire.Cluster{Config: config}, nil
}

// replayConfig returns the cluster that a recording's header asks for.
func replayConfig(p *wire.Replay, path string, format int) (_ server.Config, err error) {
	c := server.ScratchConfig("")
	if !p.Update && format == 1 { // recorded on a cluster without these
		c.Controllers = append(c.Controllers, "-"+metrics.Name, "-service-lb", "-ingress")
		c.InertPods = true
	}
	if c.PodSimulation, err = wire.PodSimulation(path); err != nil {
		return c, err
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
		return c, err
	}
	c.Deterministic = cmp.Or(p.Seed, c.Deterministic)
	if c.Deterministic != "" {
		if c.KeysFromSeed, err = wire.NeedsKeysFromSeed(path, c.Deterministic); err != nil {
			return c, err
		}
	}
	c.NoProbeDelay = format >= 3 && c.PodSimulation == server.SimulateReady // these probes cannot fail

	// A kept database and the snapshots of a simulated etcd are copies of the file, so they need its views.
	c.LazyViews = os.Getenv(datadir.KeepVariable) == "" && !c.SystemPods
	return c, nil
}

// skippedTests collects the containers of test pods that the simulator could not run.
type skippedTests struct {
	mu           sync.Mutex
	descriptions []string
}

func (s *skippedTests) add(description string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.descriptions = append(s.descriptions, description)
}

func (s *skippedTests) list() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Compact(slices.Sorted(slices.Values(s.descriptions)))
}

func diagnosisOf(ctx context.Context, running *server.Cluster) (string, error) {
	report, err := diagnose.Run(ctx, running.Database(), diagnose.Options{Logs: true})
	if err != nil {
		return "", err
	}
	return report.Text(screen.Of(io.Discard)), nil
}

func suspendController(ctx context.Context, running *server.Cluster, name string, suspended bool) error {
	if err := datadir.Switch(ctx, filepath.Dir(running.Kubeconfig()), name, !suspended); err != nil {
		return err
	}
	return running.Settled(ctx, running.Store().Revision()) // which applies the switch
}

func disposableCluster(ctx context.Context, c server.Config, format int) (*wire.Cluster, error) {
	var skipped skippedTests
	if format >= 4 {
		c.SkippedTest = skipped.add
	}
	var watch simulationWatch
	c.Guessed = watch.noteGuess
	running, err := server.Start(ctx, c)
	if err != nil {
		return nil, err
	}
	config, _, err := anyKubeconfig(running.Kubeconfig())
	if err != nil {
		return nil, errors.Join(err, running.Stop())
	}
	var settled atomic.Int64 // a revision up to which all have settled
	settle := func(ctx context.Context) error {
		since := settled.Load()
		latest, err := running.Settle(ctx, since)
		settled.CompareAndSwap(since, latest)
		return err
	}
	keepJobs := func(ctx context.Context, keep bool) error {
		return suspendController(ctx, running, "ttl-after-finished-controller", keep)
	}
	var settledBeforeKeeping atomic.Int64
	keepNamespaces := func(ctx context.Context, keep bool) error {
		if keep {
			settledBeforeKeeping.Store(settled.Load())
		}
		err := suspendController(ctx, running, "namespace-controller", keep)
		settled.Store(settledBeforeKeeping.Load()) // a deletion has not settled while its controller was suspended
		return err
	}
	return &wire.Cluster{
		Config: config, Disposable: true, Settled: settle, BackOff: running.BackOff, KeepJobs: keepJobs, Stop: running.Stop,
		Diagnose:     func(ctx context.Context) (string, error) { return diagnosisOf(ctx, running) },
		Facts:        func(ctx context.Context) (wire.Facts, error) { return watch.facts(ctx, running) },
		SkippedTests: skipped.list,

		KeepNamespaces: keepNamespaces,
	}, nil
}
