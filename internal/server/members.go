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

	"kuberow/api/auth/bootstrap"
	"kuberow/internal/datadir"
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
			return wrongFlag("%s=%s: give https://ADDRESS:PORT; members speak TLS only", flag, text)
		}
	}
	switch {
	case m.InitialClusterState != "" && m.InitialClusterState != "new" && m.InitialClusterState != "existing":
		return wrongFlag("--initial-cluster-state=%s: choose new or existing", m.InitialClusterState)
	case (m.InitialCluster != "" || m.Join != "") && m.ListenPeerURL == "":
		return wrongFlag("--initial-cluster and --join need --listen-peer-urls: where the other members reach this one")
	case m.InitialCluster != "" && m.Join != "":
		return wrongFlag("--join=%s: the token knows the cluster; leave out --initial-cluster", "...")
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
		return nil, wrongFlag("--initial-cluster names no member %q: --name says which one this is", m.Name)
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

// meetMembers makes an empty directory that of one of several members, when the flags say so.
func (c *Cluster) meetMembers(ctx, _ context.Context) error {
	m := &c.config.Membership
	switch {
	case c.store.Applied() != 0:
		return nil // it is one already, or alone
	case m.Join != "":
		return c.join(ctx)
	case m.InitialCluster == "":
		return nil
	case m.InitialClusterState == "existing":
		return wrongFlag("--initial-cluster-state=existing: a new member needs the token that `kuberow member add` prints; give it with --join")
	}
	founders, err := m.founders()
	if err != nil {
		return err
	}
	for _, name := range datadir.SharedKeys {
		if _, err := os.Stat(filepath.Join(c.config.DataDir, "pki", name)); err != nil && len(founders) > 1 {
			return fmt.Errorf("found cluster: all members need the same %s, and there is none in %s: copy those of one member to all; "+
				"or start one alone, and let the others --join", strings.Join(datadir.SharedKeys, ", "), filepath.Join(c.config.DataDir, "pki"))
		}
	}
	return m.found(ctx, c.store)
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

// join gets the keys and a copy of the file from the member that the token names.
func (c *Cluster) join(ctx context.Context) error {
	w, err := peer.Join(ctx, c.config.Membership.Join)
	if err != nil {
		return err
	}
	defer w.Close()
	dir := filepath.Join(c.config.DataDir, "pki")
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return fmt.Errorf("join cluster: %w", err)
	}
	for _, name := range datadir.SharedKeys { // and no other that somebody sends
		if err := os.WriteFile(filepath.Join(dir, name), w.Keys[name], 0o600); err != nil {
			return fmt.Errorf("join cluster: %w", err)
		}
	}
	return raftlog.Join(ctx, c.store, w.Member, w.Snapshot)
}

// peers are this member's way to the others; nil when it listens for none.
type peers struct {
	*peer.Transport
	member    uint64
	advertise string
}

// openPeers listens for other members when there are any, or when the flags say that there may be.
func (c *Cluster) openPeers(ctx context.Context) error {
	var id uint64
	if err := c.store.Reader().GetContext(ctx, &id, `SELECT member_id FROM raft_state`); err != nil {
		return fmt.Errorf("read member id: %w", err)
	}
	all, err := c.store.Members(ctx)
	if err != nil {
		return err
	}
	m, known := &c.config.Membership, ""
	if m.Join != "" && !peer.Invites(m.Join, c.pki.CA.Cert) { // who starts a member again may give the token again
		return fmt.Errorf("join cluster: there is another cluster in %s; choose another --data-dir", c.config.DataDir)
	}
	if i := slices.IndexFunc(all, func(m sqlstore.Member) bool { return m.ID == id }); i >= 0 {
		known = all[i].PeerURL
	} else { // it has no others, and would wait for them
		return errRemoved
	}
	listenAt := cmp.Or(m.ListenPeerURL, known)
	if listenAt == "" {
		return nil
	}
	u, err := url.Parse(listenAt)
	if err != nil {
		return fmt.Errorf("listen for members on %s: %w", listenAt, err)
	}
	cluster, err := c.store.ClusterID(ctx)
	if err != nil {
		return err
	}
	self := peer.Identity{Cluster: cluster, Member: id, CA: c.pki.CA.Cert, Key: c.pki.CA.Key}
	if m.ForceNewCluster {
		if err := c.forceNewCluster(ctx, self, all); err != nil {
			return err
		}
	}
	advertise := m.AdvertisePeerURL
	if ip := net.ParseIP(u.Hostname()); advertise == "" && ip != nil && ip.IsUnspecified() { // where it listens, but nobody reaches it
		if advertise = known; advertise == "" {
			return wrongFlag("--listen-peer-urls=%s: say with --initial-advertise-peer-urls https://ADDRESS:PORT where the other members reach this one", m.ListenPeerURL)
		}
	}
	transport, err := peer.New(self, c.sharedKeys, c.log)
	if err != nil {
		return err
	}
	listener := m.PeerListener
	if listener == nil {
		if listener, err = openAt(ctx, u.Host); err != nil {
			return fmt.Errorf("listen for members on %s: %w; choose another address with --listen-peer-urls", u.Host, err)
		}
	}
	u.Host = net.JoinHostPort(u.Hostname(), fmt.Sprint(listener.Addr().(*net.TCPAddr).Port)) // port 0 is any free one
	transport.Listen(listener)
	c.peers = &peers{Transport: transport, member: id, advertise: cmp.Or(advertise, u.String())}
	return nil
}

// forceNewCluster removes all other members. One that answers would go on without this one, and there would be two clusters.
func (c *Cluster) forceNewCluster(ctx context.Context, self peer.Identity, all []sqlstore.Member) error {
	for _, m := range all {
		if m.ID != self.Member && m.PeerURL != "" && self.Reaches(ctx, m.PeerURL) {
			return fmt.Errorf("member %s answers at %s: leave out --force-new-cluster while a majority can be had; if it cannot, stop that member for ever first", m.Name, m.PeerURL)
		}
	}
	return raftlog.ForceNewCluster(ctx, c.store)
}

// tellAddress has raft_member say where this member listens, if that is new.
func (c *Cluster) tellAddress(ctx context.Context) {
	for ctx.Err() == nil {
		err := c.node.MoveMember(ctx, c.peers.member, c.config.Membership.Name, c.peers.advertise)
		if err == nil {
			return
		}
		c.log.Debug("the members do not know this one's address yet", "error", err)
		select {
		case <-time.After(time.Second):
		case <-ctx.Done():
		}
	}
}

// sharedKeys reads what a new member needs.
func (c *Cluster) sharedKeys() (map[string][]byte, error) {
	keys := map[string][]byte{}
	for _, name := range datadir.SharedKeys {
		data, err := os.ReadFile(filepath.Join(c.config.DataDir, "pki", name))
		if err != nil {
			return nil, fmt.Errorf("read the cluster's keys: %w", err)
		}
		keys[name] = data
	}
	return keys, nil
}

// errRemoved is how a member ends that somebody has removed.
var errRemoved = errors.New("this member was removed from the cluster: delete its directory; kuberow member add makes a new one")

// removed says that this member belongs to the cluster no more, as far as it knows or has been told.
func (c *Cluster) removed() bool {
	s := c.node.Status()
	return s.Removed() || c.peers != nil && c.peers.Removed()
}

// awaitCluster returns when the members agree and the objects of a new cluster are there. One of them makes these.
func (c *Cluster) awaitCluster(ctx context.Context) error {
	look := time.NewTicker(50 * time.Millisecond)
	defer look.Stop()
	said := time.Now().Add(3 * time.Second)
	for {
		if c.removed() {
			return errRemoved
		}
		if term, leads := c.node.Leads(); leads {
			err := c.ensureObjects(withTerm(ctx, term))
			if err == nil || ctx.Err() != nil {
				return err
			}
			c.log.Warn("the first objects of the cluster are not there yet", "error", err)
		} else if c.node.Status().Leader != 0 {
			short, cancel := context.WithTimeout(ctx, time.Second)
			err := c.node.ReadIndex(short)
			cancel()
			if _, found, getErr := c.store.Get(ctx, "/registry/namespaces/default", 0); err == nil && getErr == nil && found {
				return nil
			}
		}
		if !said.IsZero() && time.Now().After(said) {
			said = time.Time{}
			if c.log.Enabled(ctx, slog.LevelError) { // else the terminal is a learner's
				fmt.Fprintln(os.Stderr, "kuberow: waiting for a majority of the members")
			}
		}
		select {
		case <-look.C:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

func (c *Cluster) ensureObjects(ctx context.Context) error {
	return bootstrap.Ensure(ctx, bootstrap.Options{
		Settings: bootstrap.Settings{Cluster: c.settings, HostName: c.hostName(), Now: c.clock.Now()},
		Store:    c.store, Proposer: c.proposer, Registry: c.registry, UID: c.uid,
	})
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

// lead has the kubelet and the controllers work: from now on when nobody else can lead, else whenever this member does.
func (c *Cluster) lead(ctx, background context.Context) error {
	if c.peers == nil {
		return c.reign(ctx, background)
	}
	c.work.Go(func() {
		look := time.NewTicker(100 * time.Millisecond)
		defer look.Stop()
		for background.Err() == nil {
			if c.removed() {
				c.fail("this server ends", errRemoved)
				return
			}
			if term, leads := c.node.Leads(); leads {
				if err := c.leadFor(withTerm(background, term), term, look.C); err != nil && background.Err() == nil {
					c.log.Error("this member leads, but its controllers do not work", "error", err)
				}
			}
			select {
			case <-look.C:
			case <-background.Done():
			}
		}
	})
	return nil
}

// leadFor is one reign. When it is over, nothing of it is left running; containers are, and the next leader adopts them.
func (c *Cluster) leadFor(ctx context.Context, term uint64, look <-chan time.Time) error {
	ctx, cancel := context.WithCancel(ctx)
	defer func() {
		cancel()
		c.reigning.Wait()
		if k := c.kubelet.Swap(nil); k != nil {
			k.Stop()
		}
		c.runner.Store(nil)
	}()
	if err := errors.Join(c.ensureObjects(ctx), c.freshRuntime(), c.reign(ctx, ctx)); err != nil {
		return err
	}
	for ctx.Err() == nil {
		if now, leads := c.node.Leads(); !leads || now != term {
			return nil
		}
		select {
		case <-look:
		case <-ctx.Done():
		}
	}
	return nil
}

// reign starts what a leader does.
func (c *Cluster) reign(ctx, background context.Context) error {
	for _, step := range []step{
		(*Cluster).startNodes,   // the kubelet, adopting what runs
		(*Cluster).makeRunner,   // the controllers
		(*Cluster).listSwitches, // which of them run
		(*Cluster).startRunner,  // they work from here on
	} {
		if err := step(c, ctx, background); err != nil {
			return err
		}
	}
	return nil
}
