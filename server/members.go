package server

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"time"

	"kuberow/api/rest"
	"kuberow/controllers"
	"kuberow/internal/base/dbwatch"
	"kuberow/raftlog"
	"kuberow/raftlog/peer"
	"kuberow/server/settings"
	"kuberow/sqlstore"
)

// A cluster of several members: each is a whole server with a file of its own, and their log is one. The flags are etcd's. As there, those that
// begin with initial- are read at the first start only; from then on raft_member knows where everybody listens, this member too.
//
// All members sign for users and nodes and know each other's tokens, so they need the same CA and the same service account key. One that
// joins with a token gets them with it. Members that found a cluster together find them in DATA-DIR/pki: `kuberow cluster up` puts them there.

// clusterID is the same for all who found a cluster together: it follows from the flag and from the CA.
func clusterID(flags *settings.Flags) int64 {
	if flags.InitialCluster == "" {
		return flags.SeededID()
	}
	founders, _ := flags.Founders()
	ca, _ := os.ReadFile(filepath.Join(flags.PKIDir(), "ca.crt"))
	sum := sha256.Sum256(fmt.Appendf(ca, "%v", founders))
	return int64(binary.BigEndian.Uint64(sum[:])>>1) | 1
}

// member is this server's Raft membership.
type member struct {
	*lifecycle
	config   *settings.Settings
	store    *sqlstore.Store
	clock    controllers.Clock
	node     *raftlog.Node    // unset in historical mode
	commits  *dbwatch.Watcher // of other processes; unset in historical mode
	proposer rest.Proposer    // rejects every write in a read-only cluster

	// Set in replicated mode.
	peers     *peer.Transport
	id        uint64
	advertise string
}

// startRaft starts the log. For one of several members, openPeers comes first.
func (m *member) startRaft(ctx context.Context, log *slog.Logger) (err error) {
	o := raftlog.Options{
		Logger: log, Clock: m.clock, RetainRevisions: m.config.RetainRevisions,
		NoCheckQuorum: m.config.Lab,
	}
	switch m.config.Mode {
	case settings.Deterministic: // housekeeping is part of each turn
		o.HouseInterval = -1
		o.Asleep = func() time.Duration { return 0 }
	case settings.Single: // it has no heartbeats or elections, and each tick wakes an idle process
		o.Tick = time.Second
	case settings.Replicated:
		o.Transport = m.peers
	}
	if m.node, err = raftlog.Start(context.WithoutCancel(ctx), m.store, o); err != nil {
		return err
	}
	m.onStop(m.node.Stop)
	m.commits = dbwatch.New(m.store)
	m.spawn(m.commits.Run)
	switch m.config.Mode {
	case settings.Imported:
		m.proposer = readOnlyImport{}
	case settings.Replicated:
		m.proposer = termed{m.node}
		m.peers.Serve(m.node)
		m.onStop(m.transferLeadership)
		if m.config.Runtime == settings.Simulated {
			m.onStop(m.awaitLeadersStop)
		}
		m.spawn(m.tellAddress)
	default:
		m.proposer = m.node
	}
	return nil
}

// awaitLeadersStop keeps a follower in the quorum for up to a second. If all members are stopping, the leader needs it
// to save the volumes of simulated pods, and hands over the leadership once it has.
func (m *member) awaitLeadersStop() error {
	leader := m.node.Status().Leader
	if leader == 0 || leader == m.id || m.removed() {
		return nil
	}
	for i := 0; i < 100 && m.node.Status().Leader == leader; i++ {
		time.Sleep(10 * time.Millisecond)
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
func CreateDatabase(ctx context.Context, m settings.Membership, dataDir, path string) error {
	flags := settings.Flags{DataDir: dataDir, Membership: m}
	id := clusterID(&flags)
	store, err := sqlstore.Open(ctx, sqlstore.Options{Path: path, ClusterID: id, Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		return err
	}
	return errors.Join(found(ctx, flags.Membership, store), store.Close())
}

// found makes a new store that of one of the founders.
func found(ctx context.Context, m settings.Membership, s *sqlstore.Store) error {
	founders, err := m.Founders()
	if err != nil {
		return err
	}
	self := slices.IndexFunc(founders, func(f sqlstore.Member) bool { return f.Name == m.Name })
	return raftlog.Found(ctx, s, founders[self].ID, founders)
}

// tellAddress has raft_member say where this member listens, if that is new.
func (m *member) tellAddress(ctx context.Context) {
	for ctx.Err() == nil {
		err := m.node.MoveMember(ctx, m.id, m.config.Name, m.advertise)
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
	return s.Removed() || m.config.Mode == settings.Replicated && m.peers.Removed()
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
