package server

import (
	"context"
	"errors"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"

	"kuberow/api/admission/dynamic"
	"kuberow/api/auth/bootstrap"
	"kuberow/api/openapi"
	"kuberow/controllers"
	"kuberow/controllers/metricsclient"
	"kuberow/server/imported"
	"kuberow/server/nodes"
	"kuberow/server/settings"
)

// leaderInterval is how often a member checks whether it leads.
const leaderInterval = 100 * time.Millisecond

// controllerManager runs the kubelet, the scheduler and the controllers while this member leads.
type controllerManager struct {
	*lifecycle
	config    *settings.Settings
	api       *apiServer
	leader    *nodes.Leader
	nodes     nodes.Provider
	baseline  *imported.Baseline // set in a fork of an import
	switches  *switches
	listeners *listeners
	turns     *turns // set in deterministic mode

	work    sync.WaitGroup // of the current term
	stopErr error          // from a term that the member's own stop has ended
}

// start is for a member that always leads.
func (c *controllerManager) start(ctx context.Context) error {
	ctx, cancel := context.WithCancel(context.WithoutCancel(ctx))
	c.onStop(func() error { return c.endTerm(cancel) })
	return c.beginTerm(ctx)
}

// followLeadership runs the controllers during each term in which this member leads.
func (c *controllerManager) followLeadership() {
	c.onStop(func() error { return c.stopErr })
	c.poll(leaderInterval, func(ctx context.Context) {
		if c.api.member.removed() {
			c.fail("shutting down", errRemoved)
		} else if term, leads := c.api.member.node.Leads(); leads {
			if err := c.lead(ctx, term); err != nil && ctx.Err() == nil {
				c.log.Error("failed to start the controllers on the leader", "error", err)
			}
		}
	})
}

// lead returns when the term is over.
func (c *controllerManager) lead(running context.Context, term uint64) error {
	ctx, cancel := context.WithCancel(withTerm(running, term))
	defer c.leader.Runner.Store(nil)
	defer func() {
		err := c.endTerm(cancel)
		if running.Err() != nil {
			c.stopErr = err
		} else if err != nil {
			c.log.Warn("no longer the leader", "error", err)
		}
	}()
	if err := errors.Join(c.api.ensureObjects(ctx), c.beginTerm(ctx)); err != nil {
		return err
	}
	return wait.PollUntilContextCancel(ctx, leaderInterval, true, func(context.Context) (bool, error) {
		now, leads := c.api.member.node.Leads()
		return !leads || now != term, nil
	})
}

func (c *controllerManager) beginTerm(ctx context.Context) error {
	running, err := c.nodes.Lead(ctx, c.newTerm(), c.controllerOptions())
	if err != nil {
		return err
	}
	if err := c.makeRunner(running.Controllers); err != nil {
		return err
	}
	if err := c.switches.listSwitches(ctx); err != nil {
		return err
	}
	if c.turns != nil { // each turn runs the controllers itself
		return nil
	}
	if c.config.Mode == settings.Replicated && c.api.address().IsValid() && !running.OnlyLeader {
		c.work.Go(func() { c.followMembers(ctx, running.MembersChanged) })
	}
	c.work.Go(func() {
		if c.config.Ephemeral { // its roles have just been created
			return
		}
		err := bootstrap.Reconcile(ctx, c.api.registry, c.api.server.Reader(), c.api.server.Client())
		if err != nil && ctx.Err() == nil {
			c.log.Warn("failed to reconcile the default RBAC roles", "error", err)
		}
	})
	c.work.Go(func() {
		if err := c.leader.Runner.Load().Run(ctx); err != nil && ctx.Err() == nil {
			c.fail("the controllers stopped", err)
		}
	})
	return nil
}

// endTerm stops what beginTerm started. Containers keep running, and the next leader adopts them.
func (c *controllerManager) endTerm(cancel context.CancelFunc) error {
	cancel()
	c.work.Wait()
	return c.leader.StopPods(c.config, c.log)
}

func (c *controllerManager) newTerm() *nodes.Term {
	a := c.api
	t := &nodes.Term{
		Config: c.config, Version: Version, Log: c.log, Clock: a.sources.clock, Leader: c.leader,
		Store: a.store, Raft: a.member.node, Pods: a.member.podStore(),
		API: a.server, Handler: a.gated(a.server), Registry: a.registry, Cluster: a.cluster,
		Port: a.port, ServeAPI: c.listeners.serveToPods,
		Baseline: c.baseline, Plane: a.plane, KeySeed: a.sources.fixed.podKeys,
		Admin: a.keys.pki.Admin, CA: a.keys.pki.CA, Authenticator: a.keys.authn,
		Go: c.work.Go, Fail: c.fail,
	}
	if c.turns != nil {
		t.Turn = c.turns.take
	}
	return t
}

// controllerOptions returns the options that do not depend on the kind of node.
func (c *controllerManager) controllerOptions() controllers.Options {
	a := c.api
	options := controllers.Options{
		Sign: a.keys.pki.SignRequest, SignToken: a.keys.accounts.IssueForSecret,
		Others: a.aggregator, CheckTypes: dynamic.TypeCheck(a.registry, openapi.Schema),
	}
	options.Autoscaler.Metrics = metricsclient.Client{Builtin: a.metrics, Aggregated: a.aggregator}
	if c.turns == nil {
		options.Autoscaler.Wake = c.leader.Wake
		options.NamespaceDelay = 5 * time.Second // as in kube-controller-manager; see openTurn for deterministic mode
	}
	return options
}

// makeRunner prepares those of the controllers that --controllers names, and the API server's own.
func (c *controllerManager) makeRunner(all []controllers.Controller) error {
	a := c.api
	chosen, err := controllers.Select(all, c.config.Controllers)
	if err != nil {
		return err
	}
	own, err := a.serverOwn()
	if err != nil {
		return err
	}
	chosen = append(chosen, own...)
	if c.baseline != nil {
		c.baseline.Restrain(chosen)
	}
	runner, err := controllers.NewRunner(controllers.Config{
		Store: withoutViews{a.store}, Client: a.server.Client(), Registry: a.registry, Cluster: a.cluster,
		Controllers: chosen, Objects: a.server.Objects(), Clock: a.sources.clock, Random: a.sources.random,
		Logger: a.plane.Logger("", c.log), Parallel: a.sources.fixed.writes,
	})
	if err == nil {
		c.leader.Runner.Store(runner)
	}
	return err
}
