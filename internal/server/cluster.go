package server

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/jmoiron/sqlx"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/rand"
	"k8s.io/apimachinery/pkg/util/uuid"

	"kuberow/api"
	"kuberow/api/aggregation"
	"kuberow/api/auth"
	"kuberow/api/kinds"
	"kuberow/api/rest"
	"kuberow/controllers"
	"kuberow/controllers/kubelet"
	"kuberow/docker"
	"kuberow/raftlog"
	"kuberow/sqlstore"
	"kuberow/tables"
)

// Version is what /version and kuberow version say: the Kubernetes that is
// spoken, and who speaks.
const Version = "v1.37.2+kuberow"

// minorVersion is the Kubernetes that the OpenAPI documents describe.
const minorVersion = "1.37"

// Cluster is a running kuberow.
type Cluster struct {
	config Config
	log    *slog.Logger
	clock  controllers.Clock
	moving *steppedClock // the same; nil where time stands still
	random func(n int) string
	uid    func() types.UID
	fixed  fixed
	turns  *turns // nil where everybody may write at any time

	views    chan struct{} // closed when the views are there
	settings *kinds.Cluster
	pki      *auth.PKI
	store    *sqlstore.Store
	node     *raftlog.Node // nil in the past
	peers    *peers        // nil for a server that is alone
	proposer rest.Proposer // node, or what refuses every write
	registry *kinds.Registry
	api      *api.Server
	others   *aggregation.Aggregator // API servers beside this one
	accounts *auth.ServiceAccounts
	audit    *api.Audit // nil for none

	doors   doors
	runtime kubelet.Runtime
	chosen  string                          // which runtime, and why
	kubelet atomic.Pointer[kubelet.Kubelet] // nil while another member leads
	docker  *docker.Runtime                 // nil when pods are simulated
	proxy   *docker.ServiceProxy
	runner  atomic.Pointer[controllers.Runner] // likewise, and until startRunner; the kubelet runs before

	switches switches // of the controllers

	cancel   context.CancelFunc // ends what runs in the background
	work     sync.WaitGroup
	reigning sync.WaitGroup // what ends when this member leads no more
	failed   chan struct{}
	once     sync.Once
}

// step is a part of a start. ctx bounds the start, background ends with the cluster.
type step func(c *Cluster, ctx, background context.Context) error

// Start brings a cluster up, step by step in the order of dependency, and
// returns when it is ready to be asked. ctx bounds only the start: Stop ends it.
func Start(ctx context.Context, config Config) (*Cluster, error) {
	if config.Deterministic != "" {
		return startDeterministic(ctx, config)
	}
	return start(ctx, config,
		(*Cluster).openStore,       // the data directory, its lock, cluster.db: nobody else is at it from here on
		(*Cluster).setClock,        // where it was, or where --clock says
		(*Cluster).meetMembers,     // a new member of several gets the keys of all
		(*Cluster).openKeys,        // keys and certificates
		(*Cluster).startLog,        // Raft: from here on commands are applied
		(*Cluster).followClock,     // that several members have in common
		(*Cluster).openLab,         // and members are cut off, if that is wanted
		(*Cluster).bindPort,        // the port of the API, not yet answered
		(*Cluster).openAPI,         // the registry of kinds and the pipeline of a request
		(*Cluster).bootstrap,       // the objects of a new cluster
		(*Cluster).chooseRuntime,   // Docker or simulated
		(*Cluster).openDoors,       // listeners: from here on clients are answered,
		(*Cluster).openEtcdDoor,    // etcd's clients too, if they may come,
		(*Cluster).writeKubeconfig, // and find us
		(*Cluster).installViews,    // the tables of kubectl; whoever asks for one this early waits
		(*Cluster).lead,            // the kubelet and the controllers: with several members those of the leader
		(*Cluster).watchSwitches,   // which of the controllers shall run
		(*Cluster).takeProposals,   // what other processes wrote into the table proposal
		(*Cluster).moveClock,       // likewise, into clock_step
	)
}

func start(ctx context.Context, config Config, steps ...step) (*Cluster, error) {
	if err := config.validate(); err != nil {
		return nil, err
	}
	if config.Ephemeral {
		dir, err := os.MkdirTemp("", "kuberow-")
		if err != nil {
			return nil, fmt.Errorf("make a directory for the cluster: %w", err)
		}
		config.DataDir, config.UnsafeNoFsync = dir, true
	}
	c := &Cluster{config: config, log: config.Logger, random: rand.String, uid: uuid.NewUUID, views: make(chan struct{}), failed: make(chan struct{})}
	if c.log == nil {
		c.log = slog.Default()
	}
	c.log = slog.New(withoutRepeats(c.log.Handler()))
	quietLibraries(c.log)
	background, cancel := context.WithCancel(context.WithoutCancel(ctx))
	c.cancel = cancel
	for _, step := range steps {
		if err := step(c, ctx, background); err != nil {
			c.Stop()
			return nil, err
		}
	}
	return c, nil
}

// openKeys makes the keys that are missing, and certificates that do not fit the flags.
func (c *Cluster) openKeys(context.Context, context.Context) error {
	first, last, err := c.config.nodePorts()
	if err != nil {
		return err
	}
	if c.config.AdvertiseAddress == "" {
		c.config.AdvertiseAddress = c.config.ClusterGateway
	}
	c.pki, err = auth.OpenPKI(auth.PKIOptions{
		Dir: filepath.Join(c.config.DataDir, "pki"), ServiceIP: c.config.serviceIP(1), ClusterDomain: c.config.ClusterDomain,
		Names: []string{c.config.BindAddress, c.config.AdvertiseAddress}, Now: c.clock.Now, Random: c.fixed.keys, Until: c.fixed.until,
		Files: c.config.Keys,
	})
	if err != nil {
		return err
	}
	delegation, err := c.pki.Delegation(c.config.RequestHeaders)
	if err != nil {
		return err
	}
	c.settings = &kinds.Cluster{
		ServiceCIDRs: []string{c.config.ServiceClusterIPRange}, NodePortFirst: first, NodePortLast: last,
		EventTTL: c.config.EventTTL, Issuer: c.config.ServiceAccountIssuer,
		ClusterDNS: c.config.serviceIP(10), ClusterDomain: c.config.ClusterDomain,
		CertificateCA: c.pki.ServerCA(), Delegation: delegation, AdvertiseAddress: c.config.AdvertiseAddress, SecurePort: c.config.SecurePort,
	}
	return nil
}

func (c *Cluster) openStore(ctx, _ context.Context) (err error) {
	c.store, err = sqlstore.Open(ctx, sqlstore.Options{Path: c.config.database(), Logger: c.log, ClusterID: c.config.clusterID(), NoSync: c.config.UnsafeNoFsync,
		OnFailure: func(err error) { c.fail("the database cannot be written any more", err) }})
	if err != nil {
		return err
	}
	return c.sameSeed(ctx)
}

// installViews makes the views of a new file, or of a new version of kuberow.
// SQLite reads the text of each twice, so it comes after the listeners.
func (c *Cluster) installViews(ctx, _ context.Context) error {
	err := c.store.WithWriter(ctx, func(ctx context.Context, db *sqlx.Conn) error { return tables.Install(ctx, db) })
	if err == nil {
		close(c.views)
	}
	return err
}

func (c *Cluster) startLog(ctx, background context.Context) (err error) {
	options := raftlog.Options{Logger: c.log, Clock: c.clock, RetainRevisions: c.config.RetainRevisions, NoCheckQuorum: c.config.Lab}
	if c.turns != nil { // which keep the house, and know of no sleep
		options.HouseInterval, options.Asleep = -1, func() time.Duration { return 0 }
	}
	if err := c.openPeers(ctx); err != nil {
		return err
	}
	if c.peers != nil {
		options.Transport = c.peers
	}
	if c.node, err = raftlog.Start(background, c.store, options); err != nil {
		return err
	}
	c.proposer = c.node
	if c.peers != nil {
		c.proposer = termed{c.node}
		c.peers.Serve(c.node)
		c.work.Go(func() { c.tellAddress(background) })
	}
	return nil
}

// Settled returns when nothing is left to do that the command line of a revision began, except for timers.
func (c *Cluster) Settled(ctx context.Context, revision int64) error {
	if c.turns != nil {
		return c.turns.settled()
	}
	if r := c.runner.Load(); r != nil {
		return r.Settled(ctx, revision)
	}
	return nil
}

// Store is for reading what the running cluster writes.
func (c *Cluster) Store() *sqlstore.Store { return c.store }

// Database is for reading the file of the running cluster.
func (c *Cluster) Database() *sqlx.DB { return c.store.Reader() }

// Ready is the line that says where everything is, in the words of the system's shell: on Windows that is PowerShell.
func (c *Cluster) Ready() string {
	config := c.config.kubeconfig()
	if whole, err := filepath.Abs(config); err == nil { // it is typed in another terminal, and people go to other directories
		config = whole
	}
	variable := "export KUBECONFIG=" + config
	if strings.Contains(config, " ") {
		variable = `export KUBECONFIG="` + config + `"`
	}
	if runtime.GOOS == "windows" {
		variable = `$env:KUBECONFIG="` + config + `"`
	}
	door := ""
	if c.doors.etcd != nil {
		door = ", etcdctl --endpoints " + strings.Join(c.doors.etcd.urls, ",")
	}
	return fmt.Sprintf("kuberow: ready; %s, sqlite3 %s%s; pods are %s", variable, c.config.database(), door, c.chosen)
}

// DataDir is the directory of the cluster.
func (c *Cluster) DataDir() string { return c.config.DataDir }

// Kubeconfig is the path of its admin's.
func (c *Cluster) Kubeconfig() string { return c.config.kubeconfig() }

// Failed is closed when the cluster cannot go on: a listener ended, the disk is gone.
func (c *Cluster) Failed() <-chan struct{} { return c.failed }

func (c *Cluster) fail(what string, err error) {
	c.log.Error(what, "error", err)
	c.once.Do(func() { close(c.failed) })
}

// Stop ends everything, from the top down. Containers go on running.
func (c *Cluster) Stop() error {
	c.doors.close(c.api)
	if c.peers != nil && c.node != nil {
		c.node.HandOver() // writes need not wait for an election
	}
	c.cancel()
	c.work.Wait()
	c.reigning.Wait()
	if k := c.kubelet.Load(); k != nil {
		k.Stop()
	}
	if c.docker != nil {
		c.docker.Close()
	}
	c.audit.Close()
	var err error
	if c.node != nil {
		err = c.node.Stop()
	}
	if c.peers != nil {
		c.peers.Close()
	}
	if c.store != nil {
		if closed := c.store.Close(); err == nil {
			err = closed
		}
	}
	if c.config.Ephemeral {
		err = errors.Join(err, os.RemoveAll(c.config.DataDir))
	}
	return err
}
