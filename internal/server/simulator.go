package server

import (
	"cmp"
	"context"
	"fmt"
	"sync/atomic"
	"time"

	"kuberow/controllers/kubelet"
	"kuberow/controllers/kubelet/simulated"
	"kuberow/internal/podstore"
	"kuberow/raftlog"
	"kuberow/sqlstore"
)

// openRuntime returns the runtime for a new kubelet. A simulator starts without pods, because another leader may have
// changed them since; the kubelet restores them from the store.
func (c *controllerManager) openRuntime(ctx context.Context) (_ kubelet.Runtime, err error) {
	if c.onDocker, err = c.selectRuntime(ctx); err != nil {
		return nil, err
	}
	store := c.member.podStore()
	mode, err := c.simulationMode(ctx, store)
	if err != nil || c.onDocker {
		return c.pods.docker, err
	}
	config := simulated.Config{
		Clock: c.clock, PodCIDR: c.config.ClusterCIDR, KeepReady: mode == SimulateReady, Cluster: c.api.settings,
		Reader: c.api.server.Reader(), Tokens: c.issueToken, API: c.api.server, Store: store, Logger: c.log,
	}
	config.Inert = config.KeepReady && c.config.InertPods
	config.Imported = c.stored.importedFrom != ""
	if c.mode == deterministic {
		config.Turn = c.listeners.turns.take
	}
	simulator, err := simulated.Open(ctx, config)
	c.leader.simulator.Store(simulator)
	return simulator, err
}

// simulationMode returns the value of --pod-simulation, the stored mode or the default, and stores it.
func (c *controllerManager) simulationMode(ctx context.Context, store *podstore.Store) (string, error) {
	stored, err := store.Mode(ctx)
	if err != nil {
		return "", err
	}
	mode := cmp.Or(c.config.PodSimulation, stored)
	if mode == "" && c.config.Ephemeral {
		mode = SimulateReady
	}
	if mode != stored {
		if err := store.SetMode(ctx, mode); err != nil {
			c.log.Warn("failed to store --pod-simulation; pass it again at the next start", "error", err)
		}
	}
	return cmp.Or(mode, SimulateFull), nil
}

func (c *controllerManager) closeSimulator() {
	simulator := c.leader.simulator.Swap(nil)
	if simulator == nil {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), drainTimeout)
	defer cancel()
	if err := simulator.Close(ctx); err != nil {
		c.log.Warn("the latest changes to the volumes and logs of simulated pods were not stored", "error", err)
	}
}

// announceJump tells the simulator how many seconds of a clock move are left.
func (l *leadership) announceJump(seconds int64) {
	if simulator := l.simulator.Load(); simulator != nil {
		simulator.Jump(time.Duration(seconds) * time.Second)
	}
}

// take gives a turn to an exec or attach session.
func (t *turns) take(f func(pass func(time.Duration))) {
	t.lock("")
	defer t.mu.Unlock()
	t.draws.from(t.store.Revision())
	f(func(d time.Duration) {
		if t.ctx.Err() == nil {
			t.draws.from(t.store.Revision())
			t.pass(d)
		}
	})
}

// setTime moves the standing clock. The simulator catches up before any controller runs.
func (t *turns) setTime(now time.Time) {
	t.fake.SetTime(now)
	if simulator := t.leader.simulator.Load(); simulator != nil {
		simulator.Advance()
	}
}

// podStore returns the simulator's storage for the current leader term. Raft rejects its writes in later terms.
func (m *member) podStore() *podstore.Store {
	term, _ := m.node.Leads()
	var upgraded atomic.Bool
	return &podstore.Store{DB: m.store.Reader(), Propose: func(ctx context.Context, data *sqlstore.PodData) error {
		if !upgraded.Load() {
			if err := m.checkPeersStorePodData(ctx); err != nil {
				return err
			}
			upgraded.Store(true)
		}
		_, err := m.node.Propose(ctx, &sqlstore.Command{Term: term, PodData: data})
		return err
	}}
}

// checkPeersStorePodData protects a rolling upgrade: an older member exits when it reads a PodData entry.
func (m *member) checkPeersStorePodData(ctx context.Context) error {
	if m.mode != replicated {
		return nil
	}
	members, err := m.store.Members(ctx)
	if err != nil {
		return err
	}
	return checkPeerVersions(ctx, m.id, members, m.peers.Excerpt)
}

type excerptFunc func(ctx context.Context, member uint64) (*raftlog.Excerpt, error)

// checkPeerVersions fails if a peer is too old for PodData entries. A member that is down does not block writes, and
// has to be upgraded before it returns. A slow member looks the same, so a quorum must confirm its version.
func checkPeerVersions(ctx context.Context, self uint64, members []sqlstore.Member, fetch excerptFunc) error {
	upgraded, unknown := 1, 0 // voters
	for _, peer := range members {
		if peer.ID == self {
			continue
		}
		ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
		excerpt, err := fetch(ctx, peer.ID)
		cancel()
		switch {
		case err == nil && excerpt.Schema < 4:
			return fmt.Errorf("member %s runs an older kuberow; volumes and logs are saved once it is upgraded", peer.Name)
		case peer.Learner:
		case err == nil:
			upgraded++
		default:
			unknown++
		}
	}
	if upgraded <= unknown {
		return fmt.Errorf("%d of %d voting members did not report their version", unknown, upgraded+unknown)
	}
	return nil
}
