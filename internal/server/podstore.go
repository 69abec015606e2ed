package server

import (
	"context"
	"fmt"
	"sync/atomic"
	"time"

	"kuberow/internal/server/settings"
	"kuberow/internal/simulation/podstore"
	"kuberow/raftlog"
	"kuberow/sqlstore"
)

// podStore returns the simulator's storage for the current leader term. Raft rejects its writes in later terms.
func (m *member) podStore() *podstore.Store {
	term, _ := m.node.Leads()
	var upgraded atomic.Bool
	return &podstore.Store{DB: m.store.TableReader(), Propose: func(ctx context.Context, data *sqlstore.PodData) error {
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
	if m.config.Mode != settings.Replicated {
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
	// Both count voters.
	upgraded := 1
	unknown := 0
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
