package server

import (
	"context"
	"errors"
	"net/http"

	"kuberow/internal/base/dbfile"
	"kuberow/server/datadir"
	"kuberow/server/imported"
	"kuberow/server/settings"
	"kuberow/tables"
)

// Start starts a cluster and returns when it serves requests; Run also waits for its nodes. ctx bounds only the start;
// call Stop to shut it down.
func Start(ctx context.Context, config Config) (*Cluster, error) {
	return start(ctx, config, nil)
}

// Check returns the error with which Start would reject the flags in config, and changes nothing.
func Check(ctx context.Context, config Config) error {
	life := newLifecycle(config.Logger)
	_, err := prepare(ctx, life, config, false)
	return errors.Join(err, life.stop())
}

// start serves a historical view if moment is set.
func start(ctx context.Context, config Config, moment *datadir.Moment) (*Cluster, error) {
	life := newLifecycle(config.Logger)
	c, err := assemble(ctx, life, config, moment)
	if err != nil {
		return nil, errors.Join(err, life.stop())
	}
	life.started = true
	return c, nil
}

// assemble is the order of a start. Each step needs the result of the one before, and registers its own cleanup.
func assemble(ctx context.Context, life *lifecycle, config Config, moment *datadir.Moment) (*Cluster, error) {
	life.spawn(func(context.Context) { tables.All() }) // expands the views' files while the database opens
	// This is not in prepare, because an import calls Check before it replaces an unfinished one.
	if err := datadir.CheckFinished(config.DataDir); err != nil && !config.Ephemeral {
		return nil, err
	}
	p, err := prepare(ctx, life, config, moment != nil)
	if err != nil {
		return nil, err
	}
	s, err := openStorage(ctx, p, moment)
	if err != nil {
		return nil, err
	}
	if p.config.LazyViews {
		s.postponeViews()
	}
	for _, w := range p.config.Warnings {
		life.log.Warn(w.Message, w.Attrs...)
	}
	c := &Cluster{lifecycle: life, storage: s, config: p.config, nodes: p.nodes, encryption: p.encryption}
	c.ready = make(chan struct{})
	mover := &clockMover{log: life.log, store: s.store, moving: p.sources.moving, member: s.member, leader: s.leader}
	if err := c.followClockAndFaults(ctx, mover); err != nil {
		return nil, err
	}
	hooks := config.hooks()
	if c.api, err = buildAPI(ctx, p, s, hooks, c.Settled); err != nil {
		return nil, err
	}
	c.switches = &switches{config: p.config, store: s.store, plane: s.plane, member: s.member, leader: s.leader}
	c.listeners = &listeners{lifecycle: life, ports: p.ports, api: c.api}
	switch {
	case p.config.Mode.Live():
		return c, c.serveLive(ctx, mover, hooks)
	case p.config.Mode == settings.Deterministic:
		return c, c.serveDeterministic(ctx, hooks)
	}
	return c, c.serveReadOnly(ctx, hooks)
}

// followClockAndFaults applies what holds for all members, before the API server reads the time.
func (c *Cluster) followClockAndFaults(ctx context.Context, mover *clockMover) error {
	if !c.config.Mode.Live() {
		return nil
	}
	if c.config.Mode == settings.Replicated {
		if err := mover.followClock(ctx); err != nil {
			return err
		}
	}
	faults := &raftFaults{lifecycle: c.lifecycle, store: c.store, member: c.member, lab: c.config.Lab}
	return faults.start(ctx)
}

// serveLive serves requests first, and starts the controllers afterwards.
func (c *Cluster) serveLive(ctx context.Context, mover *clockMover, hooks hooks) error {
	if c.config.Stored.Applied == 0 && c.config.Enables("node-fleet") {
		// A new cluster is ready once its nodes are written. Load what that needs while the views are installed.
		c.spawn(func(context.Context) { c.api.server.Warm() })
	}
	if err := c.bootstrap(ctx); err != nil {
		return err
	}
	if err := c.installViews(ctx); err != nil {
		return err
	}
	if err := c.publish(concurrently); err != nil {
		return err
	}
	if err := c.listeners.serveEtcd(ctx); err != nil {
		return err
	}
	hooks.tellUsable(c)
	if c.config.Mode == settings.Replicated {
		c.newManager().followLeadership()
	} else if err := c.newManager().start(ctx); err != nil {
		return err
	}
	c.switches.watch()
	c.member.onCommit(c.api.server.TakePendingProposals)
	if c.config.ClockMoves {
		mover.watch()
	}
	c.watchEncryption()
	c.spawn(c.becomeReady)
	return nil
}

// serveDeterministic serves requests only once the controllers are idle, and then one at a time.
func (c *Cluster) serveDeterministic(ctx context.Context, hooks hooks) error {
	c.turns = newTurns(c.api, c.leader, c.switches)
	if err := c.bootstrap(ctx); err != nil {
		return err
	}
	if err := c.installViews(ctx); err != nil {
		return err
	}
	if err := c.newManager().start(ctx); err != nil {
		return err
	}
	if err := c.turns.start(ctx); err != nil {
		return err
	}
	c.setReady() // the first turn has created the nodes and ServiceAccounts
	if err := c.publish(c.turns.inTurn); err != nil {
		return err
	}
	c.watchEncryption()
	hooks.tellUsable(c)
	return nil
}

// serveReadOnly serves a historical view or an import. No controller runs.
func (c *Cluster) serveReadOnly(ctx context.Context, hooks hooks) error {
	if c.config.Mode == settings.Imported { // only its objects are read-only
		c.remember(ctx)
		c.member.onCommit(c.api.server.TakePendingProposals) // to reject them
	}
	if err := c.installViews(ctx); err != nil {
		return err
	}
	c.setReady()
	if err := c.publish(concurrently); err != nil {
		return err
	}
	hooks.tellUsable(c)
	return nil
}

func concurrently(handler http.Handler) http.Handler { return handler }

// bootstrap writes what must exist before the first request: the objects of a new cluster, and the settings that the
// next start needs even if this one is killed.
func (c *Cluster) bootstrap(ctx context.Context) error {
	ensure := c.api.ensureObjects
	if c.config.Mode == settings.Replicated {
		ensure = c.api.awaitQuorum
	}
	if err := ensure(ctx); err != nil {
		return err
	}
	c.remember(ctx)
	c.warnOfStrandedWorkers(ctx)
	if c.baseline == nil {
		return nil
	}
	return c.baseline.Adopt(ctx, imported.Cluster{
		API: c.api.server, Registry: c.api.registry, Proposer: c.member.proposer, Pods: c.member.podStore(),
		Now: c.api.sources.clock.Now, UID: c.api.sources.uid, Log: c.log,
		Complete: c.config.Stored.ImportedFrom() == dbfile.RealNodesSource,
	})
}

func (c *Cluster) newManager() *controllerManager {
	return &controllerManager{
		lifecycle: c.lifecycle, config: c.config, api: c.api, leader: c.leader, nodes: c.nodes, baseline: c.baseline,
		switches: c.switches, listeners: c.listeners, turns: c.turns,
	}
}
