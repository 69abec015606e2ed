package server

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"net/url"
	"strconv"
	"strings"

	"kuberow/api/auth"
	"kuberow/internal/base/freeport"
	"kuberow/raftlog"
	"kuberow/raftlog/peer"
	"kuberow/server/datadir"
	"kuberow/server/settings"
	"kuberow/sqlstore"
)

// checkMember compares the membership flags with the data directory.
func checkMember(config *settings.Settings) error {
	if _, found := config.Stored.Self(); !found && config.Stored.ClusterID != 0 {
		return errRemoved
	}
	isNew := config.Stored.Applied == 0
	switch {
	case config.Join != "":
		ca := storedCA(config)
		if ca == nil && isNew {
			return datadir.CheckSharedKeys(config.PKIDir(), nil)
		}
		if ca == nil || !peer.Invites(config.Join, ca) { // a restart may repeat the token
			return fmt.Errorf("join cluster: there is another cluster in %s; choose another --data-dir", config.DataDir)
		}
	case config.InitialCluster == "" || !isNew:
	case config.InitialClusterState == "existing":
		return settings.WrongFlag(
			"--initial-cluster-state=existing requires --join with the token from kuberow member add")
	case strings.Contains(config.InitialCluster, ","):
		if _, err := datadir.ReadSharedKeys(config.PKIDir()); err != nil {
			return fmt.Errorf("%w; copy the same %s to every member, or start one member and add the rest with --join",
				err, strings.Join(datadir.SharedKeys, ", "))
		}
	}
	return nil
}

// peerPort is where a member listens for the others.
type peerPort struct {
	listener  net.Listener
	advertise string // empty for the stored URL
}

// bindPeers reserves the peer port.
func bindPeers(ctx context.Context, life *lifecycle, config *settings.Settings, pki *auth.PKI) (*peerPort, error) {
	self, _ := config.Stored.Self()
	u, err := url.Parse(cmp.Or(config.ListenPeerURL, self.PeerURL))
	if err != nil {
		return nil, fmt.Errorf("listen for peers: %w", err)
	}
	wildcard := net.ParseIP(u.Hostname()).IsUnspecified()
	willGetURL := config.Stored.Applied == 0 && (config.Join != "" || config.InitialCluster != "")
	if wildcard && config.AdvertisePeerURL == "" && self.PeerURL == "" && !willGetURL {
		return nil, settings.WrongFlag(
			"--listen-peer-urls=%s: a wildcard address requires --initial-advertise-peer-urls", u)
	}
	if config.ForceNewCluster {
		if err := checkPeersAreDown(ctx, config, pki); err != nil {
			return nil, err
		}
	}
	p := &peerPort{listener: config.PeerListener, advertise: config.AdvertisePeerURL}
	if p.listener == nil {
		if p.listener, err = freeport.ForPeers.Listen(ctx, u.Host); err != nil {
			return nil, fmt.Errorf("listen for peers on %s: %w; choose another address with --listen-peer-urls",
				u.Host, err)
		}
	}
	life.onStop(func() error { closeAll(p.listener); return nil })
	if p.advertise == "" && !wildcard {
		u.Host = net.JoinHostPort(u.Hostname(), strconv.Itoa(p.listener.Addr().(*net.TCPAddr).Port))
		p.advertise = u.String()
	}
	return p, nil
}

// checkPeersAreDown keeps --force-new-cluster from splitting a cluster in two.
func checkPeersAreDown(ctx context.Context, config *settings.Settings, pki *auth.PKI) error {
	if config.Stored.Applied == 0 && (config.Join != "" || strings.Contains(config.InitialCluster, ",")) {
		return settings.WrongFlag("--force-new-cluster requires the data directory of an existing member")
	}
	self := peerIdentity(config, pki)
	for _, other := range config.Stored.Members {
		if other.ID != self.Member && other.PeerURL != "" && self.Reaches(ctx, other.PeerURL) {
			return fmt.Errorf("member %s is reachable at %s; omit --force-new-cluster, "+
				"or stop that member permanently if the quorum cannot be restored", other.Name, other.PeerURL)
		}
	}
	return nil
}

func peerIdentity(config *settings.Settings, pki *auth.PKI) peer.Identity {
	return peer.Identity{
		Cluster: config.Stored.ClusterID, Member: config.Stored.MemberID, CA: pki.CA.Cert, Key: pki.CA.Key,
	}
}

// redeemToken requests the keys and a snapshot, or returns nil if this start joins no cluster. A token works only
// once, so this follows all checks; it may be rejected, so this precedes the first write.
func redeemToken(ctx context.Context, life *lifecycle, config *settings.Settings) (*peer.Welcome, error) {
	if config.Join == "" || config.Stored.Applied != 0 {
		return nil, nil
	}
	welcome, err := peer.Join(ctx, config.Join)
	if err == nil {
		life.onStop(func() error { welcome.Close(); return nil })
	}
	return welcome, err
}

// initializeMember stores the membership of a new member. welcome is nil unless it joins.
func initializeMember(ctx context.Context, config *settings.Settings, store *sqlstore.Store, welcome *peer.Welcome) error {
	switch {
	case welcome != nil:
		if err := datadir.WriteSharedKeys(config.PKIDir(), welcome.Keys); err != nil {
			return err
		}
		return raftlog.Join(ctx, store, welcome.Member, welcome.Snapshot)
	case config.InitialCluster != "":
		return found(ctx, config.Membership, store)
	}
	return nil
}

// openPeers starts the Raft transport.
func (m *member) openPeers(ctx context.Context, port *peerPort, pki *auth.PKI) (err error) {
	self, found := m.config.Stored.Self()
	if !found {
		return errRemoved
	}
	m.id = self.ID
	m.advertise = cmp.Or(port.advertise, self.PeerURL)
	if m.config.ForceNewCluster {
		if err := raftlog.ForceNewCluster(ctx, m.store); err != nil {
			return err
		}
	}
	keys := func() (map[string][]byte, error) { return datadir.ReadSharedKeys(m.config.PKIDir()) }
	if m.peers, err = peer.New(peerIdentity(m.config, pki), keys, m.log); err != nil {
		return err
	}
	m.peers.Listen(port.listener)
	m.onStop(func() error { m.peers.Close(); return nil })
	return nil
}
