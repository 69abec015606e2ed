package server

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"net/url"
	"strconv"
	"strings"

	"kuberow/internal/datadir"
	"kuberow/raftlog"
	"kuberow/raftlog/peer"
)

// selectMode makes the member replicated if the flags or an earlier start gave it a peer URL.
func (m *member) selectMode(context.Context) error {
	if self, _ := m.stored.self(); m.config.ListenPeerURL != "" || self.PeerURL != "" {
		m.mode = replicated
	}
	return nil
}

// check compares the membership flags with the data directory.
func (m *member) check(context.Context) error {
	if _, found := m.stored.self(); !found && m.stored.clusterID != 0 {
		return errRemoved
	}
	flags, isNew := &m.config.Membership, m.stored.applied == 0
	switch {
	case m.config.Lab && m.mode == single:
		return wrongFlag("--lab requires a multi-member cluster; start one with kuberow cluster up 3 --lab")
	case flags.Join != "":
		ca := m.keys.storedCA()
		if ca == nil && isNew {
			return datadir.CheckSharedKeys(m.config.pkiDir(), nil)
		}
		if ca == nil || !peer.Invites(flags.Join, ca) { // a restart may repeat the token
			return fmt.Errorf("join cluster: there is another cluster in %s; choose another --data-dir",
				m.config.DataDir)
		}
	case flags.InitialCluster == "" || !isNew:
	case flags.InitialClusterState == "existing":
		return wrongFlag("--initial-cluster-state=existing requires --join with the token from kuberow member add")
	case strings.Contains(flags.InitialCluster, ","):
		if _, err := datadir.ReadSharedKeys(m.config.pkiDir()); err != nil {
			return fmt.Errorf("%w; copy the same %s to every member, or start one member and add the rest with --join",
				err, strings.Join(datadir.SharedKeys, ", "))
		}
	}
	return nil
}

// bindPeers reserves the peer port.
func (m *member) bindPeers(ctx context.Context) error {
	flags := &m.config.Membership
	self, _ := m.stored.self()
	u, err := url.Parse(cmp.Or(flags.ListenPeerURL, self.PeerURL))
	if err != nil {
		return fmt.Errorf("listen for peers: %w", err)
	}
	wildcard := net.ParseIP(u.Hostname()).IsUnspecified()
	willGetURL := m.stored.applied == 0 && (flags.Join != "" || flags.InitialCluster != "")
	if wildcard && flags.AdvertisePeerURL == "" && self.PeerURL == "" && !willGetURL {
		return wrongFlag("--listen-peer-urls=%s: a wildcard address requires --initial-advertise-peer-urls", u)
	}
	if flags.ForceNewCluster {
		if err := m.checkPeersAreDown(ctx); err != nil {
			return err
		}
	}
	if m.listener = flags.PeerListener; m.listener == nil {
		if m.listener, err = Listen(ctx, u.Host); err != nil {
			return fmt.Errorf("listen for peers on %s: %w; choose another address with --listen-peer-urls", u.Host, err)
		}
	}
	m.onStop(func() error { m.listener.Close(); return nil })
	if m.advertise = flags.AdvertisePeerURL; m.advertise == "" && !wildcard {
		u.Host = net.JoinHostPort(u.Hostname(), strconv.Itoa(m.listener.Addr().(*net.TCPAddr).Port))
		m.advertise = u.String()
	}
	return nil
}

// checkPeersAreDown keeps --force-new-cluster from splitting a cluster in two.
func (m *member) checkPeersAreDown(ctx context.Context) error {
	if m.stored.applied == 0 && (m.config.Join != "" || strings.Contains(m.config.InitialCluster, ",")) {
		return wrongFlag("--force-new-cluster requires the data directory of an existing member")
	}
	self := m.identity()
	for _, other := range m.stored.members {
		if other.ID != self.Member && other.PeerURL != "" && self.Reaches(ctx, other.PeerURL) {
			return fmt.Errorf("member %s is reachable at %s; omit --force-new-cluster, "+
				"or stop that member permanently if the quorum cannot be restored", other.Name, other.PeerURL)
		}
	}
	return nil
}

func (m *member) identity() peer.Identity {
	ca := m.keys.pki.CA
	return peer.Identity{Cluster: m.stored.clusterID, Member: m.stored.memberID, CA: ca.Cert, Key: ca.Key}
}

// redeemToken requests the keys and a snapshot. A token works only once, so this follows all checks; it may be
// rejected, so this precedes the first write.
func (m *member) redeemToken(ctx context.Context) (err error) {
	if m.config.Join == "" || m.stored.applied != 0 {
		return nil
	}
	if m.welcome, err = peer.Join(ctx, m.config.Join); err == nil {
		m.onStop(func() error { m.welcome.Close(); return nil })
	}
	return err
}

// initialize stores the membership of a new member.
func (m *member) initialize(ctx context.Context) (err error) {
	switch {
	case m.stored.applied != 0:
		return nil
	case m.config.Join != "":
		if err = datadir.WriteSharedKeys(m.config.pkiDir(), m.welcome.Keys); err == nil {
			err = raftlog.Join(ctx, m.store, m.welcome.Member, m.welcome.Snapshot)
		}
	case m.config.InitialCluster != "":
		err = m.config.found(ctx, m.store)
	}
	if err != nil {
		return err
	}
	if m.stored, err = readStored(ctx, m.store.Reader()); err != nil || m.config.Join == "" {
		return err
	}
	m.keepServiceRange()
	return m.keys.load(ctx) // again, now with the cluster's CA
}

// openPeers starts the Raft transport.
func (m *member) openPeers(ctx context.Context) (err error) {
	self, found := m.stored.self()
	if !found {
		return errRemoved
	}
	m.id, m.advertise = self.ID, cmp.Or(m.advertise, self.PeerURL)
	if m.config.ForceNewCluster {
		if err := raftlog.ForceNewCluster(ctx, m.store); err != nil {
			return err
		}
	}
	keys := func() (map[string][]byte, error) { return datadir.ReadSharedKeys(m.config.pkiDir()) }
	if m.peers, err = peer.New(m.identity(), keys, m.log); err != nil {
		return err
	}
	m.peers.Listen(m.listener)
	m.onStop(func() error { m.peers.Close(); return nil })
	return nil
}
