package replay

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"

	"kuberow/golden/internal/recording"
	"kuberow/golden/wire"
	"kuberow/internal/model/imagemodel"
	"kuberow/internal/model/nodeos"
	"kuberow/server"
	"kuberow/server/datadir"
	"kuberow/server/settings"
	"kuberow/walkthrough/inspect/diagnose"
)

// A cluster is the server for one run of a recording's commands. The user's own has only a config.
type cluster struct {
	config *clientcmdapi.Config
	// disposable means that the cluster was started for this run. Only then may an update run the commands several
	// times, and store the hashes of Secrets.
	disposable bool
	running    *server.Cluster
	diagnose   func(context.Context) (*diagnose.Report, error)

	settled              atomic.Int64 // a revision up to which the controllers have reacted to all writes
	settledBeforeKeeping atomic.Int64

	skippedTests descriptions           // the containers of test pods that succeeded without running
	standIns     descriptions           // all containers, probes and hooks that did not run
	placeholder  atomic.Pointer[string] // the latest image whose placeholder answered or refused a client
	unanswered   atomic.Pointer[string] // what a server lacked for a request from outside the pods
}

type descriptions struct{ set sync.Map }

func (d *descriptions) add(text string) { d.set.Store(text, true) }

func (d *descriptions) list() (all []string) {
	for text := range d.set.Range {
		all = append(all, text.(string))
	}
	slices.Sort(all)
	return all
}

func (p *Replay) connect(ctx context.Context, d *document) (_ *cluster, err error) {
	if p.newCluster != nil {
		return p.newCluster(ctx)
	}
	if p.Config != nil {
		return &cluster{config: p.Config}, nil
	}
	c := &cluster{disposable: true}
	config := clusterConfig(d.file)
	config.Deterministic = cmp.Or(p.Seed, d.file.Seed)
	if !d.file.OnDocker {
		config.AssumeSuccess = func(image string) bool { return p.assumeSuccess(d, image) }
		config.SkippedTest = c.skippedTests.add
		config.StandIn = c.standIns.add
		config.Guessed = c.noteGuess
	}
	if p.Configure != nil {
		p.Configure(&config)
	}
	if c.running, err = server.Start(ctx, config); err != nil {
		if d.file.OnDocker {
			problem := strings.TrimSuffix(err.Error(), ", or use --container-runtime=simulated")
			return nil, fmt.Errorf("the line %q needs a Docker engine: %s", recording.DockerHeader, problem)
		}
		return nil, err
	}
	c.diagnose = func(ctx context.Context) (*diagnose.Report, error) {
		return diagnose.Run(ctx, c.running.Database(), diagnose.Options{Logs: true})
	}
	if c.config, err = wire.LoadKubeconfig(c.running.Kubeconfig()); err != nil {
		return nil, errors.Join(err, c.close())
	}
	return c, nil
}

// clusterConfig returns the cluster that a recording's header asks for.
func clusterConfig(f *recording.File) server.Config {
	c := server.ScratchConfig("")
	if f.OnDocker {
		c.ContainerRuntime = settings.Docker
		return c
	}
	c.PodSimulation = f.Simulation
	if words := strings.Fields(f.Simulation); words[0] == nodeos.Setting {
		c.AddOns = len(words) > 1
		if len(words) > 2 {
			c.NodeNames = strings.Split(words[2], ",")
		}
		c.SystemPods = true
		c.PodSimulation = server.SimulateFull
	}
	c.NoProbeDelay = true
	// A kept database and the snapshots of a simulated etcd are copies of the file, so they need its views.
	c.LazyViews = os.Getenv(datadir.KeepVariable) == "" && !c.SystemPods
	return c
}

func (c *cluster) noteGuess(g imagemodel.Guess) {
	if g.Kind == imagemodel.GuessedResponse && !g.Probe || g.Kind == imagemodel.GuessedClosedPort {
		c.placeholder.Store(&g.Image)
	}
	if g.Outside {
		c.unanswered.Store(&g.What)
	}
}

func (c *cluster) close() error {
	if c.running == nil {
		return nil
	}
	return c.running.Stop()
}

// settle waits until the controllers have reacted to all writes so far. It is safe for concurrent use.
func (c *cluster) settle(ctx context.Context) error {
	if c.running == nil {
		return nil
	}
	since := c.settled.Load()
	latest, err := c.running.Settle(ctx, since)
	c.settled.CompareAndSwap(since, latest)
	return err
}

// settleCommand waits for the effects of a command that has ended, and delays the retries of what is still refused.
func (c *cluster) settleCommand(ctx context.Context) error {
	err := c.settle(ctx)
	if c.running != nil {
		c.running.BackOff()
	}
	return err
}

func (c *cluster) suspend(ctx context.Context, controller string, suspended bool) error {
	if err := datadir.Switch(ctx, filepath.Dir(c.running.Kubeconfig()), controller, !suspended); err != nil {
		return err
	}
	return c.running.Settled(ctx, c.running.Store().Revision()) // which applies the switch
}

// keepJobs suspends or resumes the deletion of finished Jobs.
func (c *cluster) keepJobs(ctx context.Context, keep bool) error {
	return c.suspend(ctx, "ttl-after-finished-controller", keep)
}

// keepNamespaces suspends or resumes the deletion of the objects in deleted Namespaces.
func (c *cluster) keepNamespaces(ctx context.Context, keep bool) error {
	if keep {
		c.settledBeforeKeeping.Store(c.settled.Load())
	}
	err := c.suspend(ctx, "namespace-controller", keep)
	c.settled.Store(c.settledBeforeKeeping.Load()) // a deletion has not settled while its controller was suspended
	return err
}

// hasCustomResources reports whether objects exist that may be waiting for an operator.
func (c *cluster) hasCustomResources(ctx context.Context) (exist bool) {
	const query = `SELECT EXISTS (SELECT * FROM live AS crd JOIN live AS o ON crd.name = o.resource || '.' || o.api_group
		WHERE crd.resource = 'customresourcedefinitions')`
	return c.running != nil && c.running.Database().QueryRowContext(ctx, query).Scan(&exist) == nil && exist
}
