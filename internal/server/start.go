package server

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"slices"
	"sync/atomic"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/rand"
	"k8s.io/apimachinery/pkg/util/uuid"

	"kuberow/controllers"
	"kuberow/internal/encryption"
	"kuberow/internal/server/clock"
	"kuberow/internal/server/internal/plane"
	"kuberow/internal/server/logging"
	"kuberow/sqlstore"
)

// A mode is the way a cluster runs. Modes are bits, so that a component can name several.
type mode int

const (
	single        mode = 1 << iota // one member, no peer listener
	replicated                     // one of several members, or a member that others can join
	deterministic                  // --deterministic: seeded IDs, a fake clock, one writer at a time
	historical                     // kuberow at: a read-only fork, without Raft or controllers
	inert                          // kuberow import: a read-only API and no controllers; only the importer writes

	live     = single | replicated
	writable = live | deterministic
	always   = writable | historical | inert
)

// A component is one step of the start. It may use the steps before it, and registers its own cleanup.
type component struct {
	modes mode
	start func(context.Context) error
}

// components lists the steps in start order. Whatever can reject a flag, a file or a port belongs in checks, so that
// a rejected start changes nothing.
func (c *Cluster) components() (checks, steps []component) {
	checks = []component{
		{always, c.database.createEphemeralDir},
		{always, c.database.inspect},
		{live, c.member.selectMode},
		{always, c.restrictImported},
		{always, c.selectSystemPods},
		{writable, c.selectNodes},
		{always, c.member.check},
		{deterministic, c.turns.seed},
		{deterministic, c.turns.loadClock},
		{live | historical | inert, c.mover.load},
		{always, c.member.keys.load},
		{always, c.loadEncryption},
		{always, c.listeners.bind},
		{replicated, c.member.bindPeers},
		{writable, c.manager.pods.choose},
		{always, c.database.createDir}, // this step and the next are undone if a later one fails
		{always, c.api.openAuditLog},
	}
	return checks, []component{
		{writable, c.openControlPlane},
		{replicated, c.member.redeemToken},
		{always, c.database.open},
		{single, c.database.limitReaders},
		{replicated, c.member.initialize},
		{replicated, c.reselectNodes},
		{live, c.manager.pods.connect},
		{always, c.member.keys.save},
		{writable, c.mover.save},
		{replicated, c.member.openPeers},
		{writable | inert, c.member.startRaft},
		{inert, c.member.rejectAPIWrites},
		{single, c.nodes.loadBaseline},
		{historical, c.member.rejectWrites},
		{historical, c.member.checkTrust},
		{replicated, c.mover.followClock},
		{live, c.faults.start},
		{always, c.api.monitorTraffic},
		{always, c.api.build},
		{single | deterministic, c.api.ensureObjects},
		{single, c.api.adoptNodes},
		{replicated, c.api.awaitQuorum},
		{deterministic | historical | inert, c.database.installViews},
		{deterministic, c.manager.start},
		{deterministic, c.turns.start},
		{always, c.listeners.serveAPI},
		{live, c.listeners.serveEtcd},
		{always, c.publish},
		{live, c.database.installViews}, // a request that needs a view waits for this
		{single, c.manager.start},
		{replicated, c.manager.followLeadership},
		{live, c.manager.switches.watch},
		{live | inert, c.api.takeProposals},
		{live, c.mover.watch},
		{writable, c.watchEncryption},
	}
}

// shared is the state that every component may use.
type shared struct {
	lifecycle
	config  Config
	mode    mode
	stored  storedState // read before the store opens, and again after a new member is initialized
	started bool        // all components have started
	store   *sqlstore.Store
	views   chan struct{} // closed once the SQL views exist
	port    int           // of the HTTPS listener
	clock   controllers.Clock
	moving  *clock.Stepped // the same clock; unset in deterministic mode
	random  func(n int) string
	uid     func() types.UID
	fixed   fixed

	encryption encryption.Source

	untrusted bool // set only in historical mode; see checkTrust
	realNodes bool // see realnodes.go

	systemPods atomic.Bool  // see selectSystemPods
	plane      *plane.Plane // nil without system pods
}

// newCluster connects the components without starting them.
func newCluster(config Config) *Cluster {
	s := &shared{config: config, mode: single, random: rand.String, uid: uuid.NewUUID, views: make(chan struct{})}
	s.log = slog.New(logging.WithoutRepeats(cmp.Or(config.Logger, slog.Default()).Handler()))
	s.failed = make(chan struct{})
	s.config.completeRanges()
	if config.Deterministic != "" {
		s.mode = deterministic
	}
	keys, leader, nodes := &credentials{shared: s}, &leadership{}, &virtualNodes{shared: s}
	m, pods := &member{shared: s, keys: keys}, &podRuntime{shared: s, keys: keys}
	switches := &switches{shared: s, member: m, leader: leader}
	c := &Cluster{shared: s, member: m, leader: leader, nodes: nodes, database: &database{shared: s}}
	c.faults = &raftFaults{s, m}
	c.mover = &clockMover{shared: s, member: m, leader: leader}
	c.api = &apiServer{
		shared: s, member: m, leader: leader, keys: keys, nodes: nodes,
		settled: c.Settled, policyError: pods.policyError,
	}
	c.turns = &turns{shared: s, member: m, leader: leader, api: c.api, switches: switches}
	c.listeners = &listeners{shared: s, member: m, keys: keys, api: c.api, turns: c.turns}
	c.manager = &controllerManager{
		shared: s, member: m, leader: leader, keys: keys, nodes: nodes,
		api: c.api, listeners: c.listeners, switches: switches, pods: pods,
	}
	return c
}

// Start starts a cluster and returns when it is ready. ctx bounds only the start; call Stop to shut it down.
func Start(ctx context.Context, config Config) (*Cluster, error) {
	return newCluster(config).start(ctx)
}

// Check returns the error with which Start would reject config, and changes nothing.
func Check(ctx context.Context, config Config) error {
	c := newCluster(config)
	checks, _ := c.components()
	return errors.Join(c.run(ctx, checks), c.stop())
}

func (c *Cluster) start(ctx context.Context) (*Cluster, error) {
	if err := c.run(ctx, slices.Concat(c.components())); err != nil {
		return nil, errors.Join(err, c.stop())
	}
	c.started = true
	return c, nil
}

func (c *Cluster) run(ctx context.Context, components []component) error {
	logging.QuietLibraries(c.log)
	if err := c.config.validate(); err != nil {
		return err
	}
	for _, next := range components {
		if next.modes&c.mode == 0 {
			continue
		}
		if err := next.start(ctx); err != nil {
			return err
		}
	}
	return nil
}
