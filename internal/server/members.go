package server

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"kuberow/api/rest"
	"kuberow/internal/datadir"
	"kuberow/internal/nodeos"
	"kuberow/raftlog"
	"kuberow/raftlog/peer"
	"kuberow/sqlstore"
)

// A cluster of several members: each is a whole server with a file of its own, and their log is one. The flags are etcd's. As there, those that
// begin with initial- are read at the first start only; from then on raft_member knows where everybody listens, this member too.
//
// All members sign for users and nodes and know each other's tokens, so they need the same CA and the same service account key. One that
// joins with a token gets them with it. Members that found a cluster together find them in DATA-DIR/pki: `kuberow cluster up` puts them there.

// Membership is what the flags say of the members; the zero value is a server that has always been alone and has no others.
type Membership struct {
	Name                string
	ListenPeerURL       string
	AdvertisePeerURL    string // ListenPeerURL when ""
	InitialCluster      string // name=url,name=url
	InitialClusterState string // new, existing
	Join                string // a token
	ForceNewCluster     bool   // of this member alone

	PeerListener net.Listener // open at ListenPeerURL; nil: the start opens one
}

// validate says what is wrong with the flags.
func (m *Membership) validate() error {
	for flag, text := range map[string]string{"--listen-peer-urls": m.ListenPeerURL, "--initial-advertise-peer-urls": m.AdvertisePeerURL} {
		if u, err := url.Parse(text); text != "" && (err != nil || u.Scheme != "https" || u.Port() == "") {
			return wrongFlag("%s=%s: must have the form https://ADDRESS:PORT", flag, text)
		}
	}
	switch {
	case m.InitialClusterState != "" && m.InitialClusterState != "new" && m.InitialClusterState != "existing":
		return wrongFlag("--initial-cluster-state=%s: must be new or existing", m.InitialClusterState)
	case (m.InitialCluster != "" || m.Join != "") && m.ListenPeerURL == "":
		return wrongFlag("--initial-cluster and --join require --listen-peer-urls")
	case m.InitialCluster != "" && m.Join != "":
		return wrongFlag("--join=%s cannot be combined with --initial-cluster", "...")
	}
	_, err := m.founders()
	return err
}

// founders reads --initial-cluster. Numbers follow the names, so that all members count alike.
func (m *Membership) founders() (all []sqlstore.Member, err error) {
	if m.InitialCluster == "" {
		return nil, nil
	}
	for _, part := range strings.Split(m.InitialCluster, ",") {
		name, at, _ := strings.Cut(part, "=")
		if u, err := url.Parse(at); err != nil || name == "" || u.Scheme != "https" || u.Port() == "" {
			return nil, wrongFlag("--initial-cluster: %q is not NAME=https://ADDRESS:PORT", part)
		}
		all = append(all, sqlstore.Member{Name: name, PeerURL: at})
	}
	slices.SortFunc(all, func(a, b sqlstore.Member) int { return cmp.Compare(a.Name, b.Name) })
	self := false
	for i := range all {
		all[i].ID = uint64(i + 1)
		self = self || all[i].Name == m.Name
	}
	if !self {
		return nil, wrongFlag("--initial-cluster has no member %q; set --name to one of its members", m.Name)
	}
	return all, nil
}

// clusterID is the same for all who found a cluster together: it follows from the flag and from the CA.
func (c *Config) clusterID() int64 {
	if c.Membership.InitialCluster == "" {
		return c.seededID()
	}
	founders, _ := c.Membership.founders()
	ca, _ := os.ReadFile(filepath.Join(c.DataDir, "pki", "ca.crt"))
	sum := sha256.Sum256(fmt.Appendf(ca, "%v", founders))
	return int64(binary.BigEndian.Uint64(sum[:])>>1) | 1
}

// member is this server's Raft membership.
type member struct {
	*shared
	keys     *credentials
	node     *raftlog.Node  // unset in historical mode
	moment   datadir.Moment // set in historical mode
	proposer rest.Proposer

	// Set in replicated mode.
	peers     *peer.Transport
	id        uint64
	advertise string
	listener  net.Listener
	welcome   *peer.Welcome // only in the start that joins
}

func (m *member) startRaft(ctx context.Context) (err error) {
	o := raftlog.Options{
		Logger: m.plane.Logger(nodeos.Etcd, m.log), Clock: m.clock, RetainRevisions: m.config.RetainRevisions,
		NoCheckQuorum: m.config.Lab, SpareChanges: m.realNodes,
	}
	switch m.mode {
	case deterministic: // housekeeping is part of each turn
		o.HouseInterval, o.Asleep = -1, func() time.Duration { return 0 }
	case replicated:
		o.Transport = m.peers
	}
	if m.node, err = raftlog.Start(context.WithoutCancel(ctx), m.store, o); err != nil {
		return err
	}
	m.onStop(m.node.Stop)
	m.proposer = m.node
	if m.mode == replicated {
		m.proposer = termed{m.node}
		m.peers.Serve(m.node)
		m.onStop(m.transferLeadership)
		m.spawn(m.tellAddress)
	}
	return nil
}

// transferLeadership spares the other members an election timeout. It waits only briefly: they may be stopping too.
func (m *member) transferLeadership() error {
	m.node.HandOver()
	for i := 0; i < 20 && m.node.Leader() && len(m.node.Status().Voters) > 1; i++ {
		time.Sleep(10 * time.Millisecond)
	}
	return nil
}

// CreateDatabase creates, at path, the database of a founder whose keys are in dataDir.
func (m *Membership) CreateDatabase(ctx context.Context, dataDir, path string) error {
	id := (&Config{DataDir: dataDir, Membership: *m}).clusterID()
	store, err := sqlstore.Open(ctx, sqlstore.Options{Path: path, ClusterID: id, Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		return err
	}
	return errors.Join(m.found(ctx, store), store.Close())
}

// found makes a new store that of one of the founders.
func (m *Membership) found(ctx context.Context, s *sqlstore.Store) error {
	founders, err := m.founders()
	if err != nil {
		return err
	}
	self := slices.IndexFunc(founders, func(f sqlstore.Member) bool { return f.Name == m.Name })
	return raftlog.Found(ctx, s, founders[self].ID, founders)
}

// tellAddress has raft_member say where this member listens, if that is new.
func (m *member) tellAddress(ctx context.Context) {
	for ctx.Err() == nil {
		err := m.node.MoveMember(ctx, m.id, m.config.Membership.Name, m.advertise)
		if err == nil {
			return
		}
		m.log.Debug("failed to publish this member's peer URL; retrying", "error", err)
		select {
		case <-time.After(time.Second):
		case <-ctx.Done():
		}
	}
}

// errRemoved is how a member ends that somebody has removed.
var errRemoved = errors.New(
	"this member was removed from the cluster; delete its directory and rejoin with kuberow member add")

// removed says that this member belongs to the cluster no more, as far as it knows or has been told.
func (m *member) removed() bool {
	s := m.node.Status()
	return s.Removed() || m.mode == replicated && m.peers.Removed()
}

// termKey is for the term of the leader that writes in a context.
type termKey struct{}

// withTerm marks what only the leader of a term may write: its controllers, its kubelet.
func withTerm(ctx context.Context, term uint64) context.Context {
	return context.WithValue(ctx, termKey{}, term)
}

// termed is the log for those who may write for a leader. After its term they are refused, whichever member hears them.
type termed struct{ *raftlog.Node }

// Propose implements rest.Proposer.
func (t termed) Propose(ctx context.Context, cmd *sqlstore.Command) (*sqlstore.Result, error) {
	cmd.Term, _ = ctx.Value(termKey{}).(uint64)
	return t.Node.Propose(ctx, cmd)
}
