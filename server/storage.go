package server

import (
	"context"

	"kuberow/internal/model/nodeos"
	"kuberow/raftlog/peer"
	"kuberow/server/datadir"
	"kuberow/server/imported"
	"kuberow/server/internal/plane"
	"kuberow/server/nodes"
	"kuberow/server/settings"
	"kuberow/sqlstore"
)

// storage is the database with the Raft log on top of it: all that the API server needs in order to read and write.
type storage struct {
	*database
	member   *member
	leader   *nodes.Leader
	plane    *plane.Components  // nil without system pods; it comes first, because it collects the others' logs
	baseline *imported.Baseline // set in a running fork of an import

	leftovers string // what the nodes left behind, once the cluster has stopped
}

// openStorage makes the first changes of a start. It completes p with what only an open store can tell: the data of
// the cluster that a new member joins, and the network that Docker gives the cluster.
func openStorage(ctx context.Context, p *prepared, moment *datadir.Moment) (*storage, error) {
	s := &storage{leader: &nodes.Leader{}}
	s.plane = newControlPlane(p.plan, p.sources, s.leader, func() int64 { return s.store.Revision() })
	etcdLog := s.plane.Logger(nodeos.Etcd, p.life.log)
	welcome, err := redeemToken(ctx, p.life, p.config)
	if err != nil {
		return nil, err
	}
	if s.database, err = openDatabase(ctx, p.life, p.config.Flags, etcdLog); err != nil {
		return nil, err
	}
	if p.config.Mode == settings.Replicated && p.config.Stored.Applied == 0 {
		if err := p.becomeMember(ctx, s.store, welcome); err != nil {
			return nil, err
		}
	}
	if err := s.connectNodes(ctx, p); err != nil {
		return nil, err
	}
	if err := p.keys.pki.Save(); err != nil {
		return nil, err
	}
	if err := p.sources.saveClock(ctx, s.store); err != nil {
		return nil, err
	}
	s.member = &member{lifecycle: p.life, config: p.config, store: s.store, clock: p.sources.clock}
	if p.config.Mode == settings.Historical {
		return s, s.member.rejectWrites(ctx, *moment)
	}
	if p.config.Mode == settings.Replicated {
		if err := s.member.openPeers(ctx, p.ports.peer, p.keys.pki); err != nil {
			return nil, err
		}
	}
	if err := s.member.startRaft(ctx, etcdLog); err != nil {
		return nil, err
	}
	if p.config.HasImportedObjects() && p.config.Mode.Writable() {
		s.baseline, err = imported.LoadBaseline(ctx, s.store)
	}
	return s, err
}

// becomeMember joins or founds a cluster, and resolves the flags again. A snapshot brings the cluster's CA, its kind
// of node and its remembered flags.
func (p *prepared) becomeMember(ctx context.Context, store *sqlstore.Store, welcome *peer.Welcome) error {
	if err := initializeMember(ctx, p.config, store, welcome); err != nil {
		return err
	}
	stored, err := settings.Read(ctx, store.Reader())
	if err != nil {
		return err
	}
	resolved, err := settings.Resolve(p.flags, stored, settings.ThisHost{})
	if err != nil {
		return err
	}
	if p.plan, err = makePlan(ctx, p.life, resolved, p.sources); err != nil {
		return err
	}
	return p.ports.bindSecure(ctx, p.config)
}

func (s *storage) connectNodes(ctx context.Context, p *prepared) error {
	provider := p.nodes
	p.life.onStop(func() (err error) {
		s.leftovers, err = provider.Close()
		return err
	})
	connected, err := provider.Connect(ctx, s.store, p.sources.moving)
	if err != nil || connected == p.config {
		return err
	}
	p.config = connected
	p.keys, err = loadCredentials(connected, p.sources, p.life.log) // the serving certificate names the new addresses
	return err
}
